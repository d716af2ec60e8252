import { readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload } from "node:module";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { FailStopError, type FaultlineError, type ProcessExit } from "../ports/errors.ts";

/** Exit code of a process whose program failed: `EX_SOFTWARE`. */
export const EXIT_UNCAUGHT = 70;
/** Exit code of a process whose program stopped itself for safety: `EX_TEMPFAIL`. */
export const EXIT_FAIL_STOP = 75;

export function exitCodeOf(error: unknown): number {
  if (hasCode(error, "PROCESS_EXIT")) return (error as ProcessExit).exitCode;
  return isFailStop(error) ? EXIT_FAIL_STOP : EXIT_UNCAUGHT;
}

/** True if a program stops itself with this error, also from another copy of this package. */
export function isFailStop(error: unknown): boolean {
  return error instanceof FailStopError || hasCode(error, "FAIL_STOP");
}

/** Why the process of a node ends, for people: a sentence, and the stack. */
export function endText(node: { readonly id: string; readonly program: string }, error: unknown): string {
  const code = exitCodeOf(error);
  const who = `Node ${node.id} (${node.program})`;
  if (hasCode(error, "PROCESS_EXIT")) return `${who} ended itself with exit code ${String(code)}.`;
  const why = isFailStop(error)
    ? `stopped itself, as it was not safe to go on; it may be started again, and checks its data first. Exit code ${String(code)}`
    : `ends because of an error that its program did not catch. Exit code ${String(code)}`;
  return `${who} ${why}.\n${mappedStack(error)}`;
}

function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && (error as Partial<FaultlineError>).code === code;
}

/** File, line and column at the end of a line of a stack: `(/app/dist/till.js:12:9)`, `at file:///app/dist/till.js:12:9`. */
const PLACE = /((?:file:\/\/|\/|[A-Za-z]:[\\/])[^()]*?):(\d+):(\d+)(\)?)$/;
/** The comment by which compiled code names its map. */
const MAP = /^\/\/[#@] ?sourceMappingURL=(\S+)\s*$/gm;
/** An error may name itself as its cause. */
const CAUSES_MAX = 5;

/** An error's stack and those of its causes, with the places in the files that people wrote where compiled code has a source map. */
export function mappedStack(error: unknown): string {
  const parts: string[] = [];
  let one = error;
  for (let i = 0; i < CAUSES_MAX && one instanceof Error; i++) {
    parts.push((one.stack ?? `${one.name}: ${one.message}`).split("\n").map(mappedLine).join("\n"));
    one = one.cause;
  }
  return parts.length === 0 ? String(error) : parts.join("\ncaused by ");
}

function mappedLine(line: string): string {
  const [place, file = "", row, column, end = ""] = PLACE.exec(line) ?? [];
  if (place === undefined) return line;
  try {
    const path = file.startsWith("file:") ? fileURLToPath(file) : file;
    const found = mapOf(path)?.findEntry(Number(row) - 1, Number(column) - 1);
    if (found === undefined || !("originalSource" in found)) return line;
    const { originalSource, originalLine, originalColumn } = found;
    return `${line.slice(0, -place.length)}${originalSource}:${String(originalLine + 1)}:${String(originalColumn + 1)}${end}`;
  } catch {
    // Without a map that can be read the place is the one in the compiled code.
    return line;
  }
}

function mapOf(path: string): SourceMap | undefined {
  const url = [...readFileSync(path, "utf8").matchAll(MAP)].at(-1)?.[1];
  if (url === undefined) return undefined;
  const encoded = /^data:application\/json[^,]*;base64,(.*)$/.exec(url)?.[1];
  const file = encoded === undefined ? resolve(dirname(path), decodeURIComponent(url)) : path;
  const text = encoded === undefined ? readFileSync(file, "utf8") : Buffer.from(encoded, "base64").toString("utf8");
  const payload = JSON.parse(text) as Omit<SourceMapPayload, "sourceRoot"> & { readonly sourceRoot?: string };
  const { sourceRoot = "" } = payload;
  const sources = payload.sources.map((source) =>
    source === null
      ? source
      : source.startsWith("file:")
        ? fileURLToPath(source)
        : resolve(dirname(file), sourceRoot, source),
  );
  return new SourceMap({ ...payload, sourceRoot: "", sources });
}
