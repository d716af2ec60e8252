import { readFile } from "node:fs/promises";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { writeWhole } from "../report/write-whole.ts";
import { writing } from "../output/reports-folder.ts";

type Value = string | readonly string[];

/** The start of `found` in JSON, or in a module such as `shrink` writes. */
const FOUND = /^([ \t]*)"?found"?\s*:\s*\{/gm;

/**
 * Sets one key under `found` in the file of a kept case, and leaves the rest unchanged.
 *
 * @throws {ScenarioError} `CORPUS_EDIT` if the file does not write `found` exactly once.
 */
export async function setFoundKey(
  path: string,
  key: "seed" | "version" | "fixedBy" | "starts",
  value: Value,
): Promise<void> {
  const text = await readFile(path, "utf8");
  const edited = isYaml(path) ? await setInYaml(text, key, value) : setInObject(text, key, value);
  if (edited === undefined) {
    const expected = `one key "found" at the start of a line; set ${key} in it by hand`;
    throw new ScenarioError({ code: "CORPUS_EDIT", file: path, message: "The file cannot be edited.", expected });
  }
  await writing(path, () => writeWhole(path, edited));
}

function isYaml(path: string): boolean {
  return /\.ya?ml$/i.test(path);
}

async function setInYaml(text: string, key: string, value: Value): Promise<string> {
  const { parseDocument } = await import("yaml");
  const document = parseDocument(text);
  document.setIn(["found", key], document.createNode(value, { flow: true }));
  return document.toString({ lineWidth: 0 });
}

function setInObject(text: string, key: string, value: Value): string | undefined {
  const [start, another] = text.matchAll(FOUND);
  if (start === undefined || another !== undefined) return undefined;
  const head = text.slice(0, start.index + start[0].length);
  const rest = text.slice(head.length);
  const written = new RegExp(String.raw`(?<=(?:^|,)\s*"?${key}"?\s*:\s*)(?:"[^"]*"|'[^']*')`);
  const isReplaced = key === "seed" || key === "version";
  if (!isReplaced) return `${head}\n${start[1] ?? ""}  "${key}": ${JSON.stringify(value)},${rest}`;
  return written.test(rest) ? head + rest.replace(written, JSON.stringify(value)) : undefined;
}
