// Some tests construct the service themselves, and no file starts it. `record` then writes the draft of such a file.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { SourceLine } from "../../trace/origins.ts";
import { shorten } from "../../text/words.ts";
import { formatPath, readText } from "../init/files.ts";
import { isTestFile, type ServerOrigin } from "./events.ts";
import { HOME } from "./recording-folder.ts";

export const DRAFT = join(HOME, "entry.mjs");
const UNFINISHED = 'throw new Error("Replace this line with the code that starts the service.");';
const QUOTE_MAX = 160;

/** The draft, once the user has replaced its last line. */
export function findFinishedEntry(): string | undefined {
  return readText(DRAFT)?.includes(UNFINISHED) === false ? DRAFT : undefined;
}

/** Quotes the lines by which the tests create their server, and imports the module that they call. An existing draft stays. */
export function writeEntryDraft([origin]: readonly ServerOrigin[]): void {
  if (readText(DRAFT) !== undefined) return;
  const stack = origin?.stack ?? [];
  const called = stack.findLast(({ file }) => !isTestFile(formatPath(".", file)))?.file ?? origin?.exporter;
  const lines = [
    "// Make this file start your service with the settings of your tests, and let it listen on any port.",
    "// Then run: faultline record --replay",
    ...(stack.length === 0
      ? []
      : ["//", "// Your tests create the server like this:", ...stack.toReversed().map(quoteLine)]),
    ...(called === undefined ? [] : [`import * as service from ${JSON.stringify(formatPath(HOME, called))};`]),
    "",
    UNFINISHED,
  ];
  writeFileSync(DRAFT, `${lines.join("\n")}\n`, { mode: 0o600 });
}

function quoteLine({ file, line }: SourceLine): string {
  const text = readText(file)?.split("\n")[line - 1] ?? "";
  return `//   ${formatPath(".", file)}:${line}  ${shorten(text, QUOTE_MAX)}`
    .replace(/[\r\n\u2028\u2029]/g, " ")
    .trimEnd();
}
