import { readFile } from "node:fs/promises";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { writeWhole } from "../report/write-whole.ts";
import { writing } from "../output/reports-folder.ts";

type Value = string | readonly string[];

/** The start of `found` in JSON, or in a module such as `shrink` writes. */
const FOUND = /^([ \t]*)"?found"?\s*:\s*\{/gm;

/**
 * Sets one key under `found` in the file of a kept case, and leaves the rest unchanged. Outside YAML, it can only add a key.
 *
 * @throws {ScenarioError} `CORPUS_EDIT` if the file does not write `found` exactly once.
 */
export async function setFoundKey(path: string, key: "version" | "fixedBy" | "starts", value: Value): Promise<void> {
  const text = await readFile(path, "utf8");
  const edited = isYaml(path) ? await setInYaml(text, key, value) : addToObject(text, key, value);
  if (edited === undefined) {
    const expected = `one key "found" at the start of a line; add ${key} to it by hand`;
    throw new ScenarioError({ code: "CORPUS_EDIT", file: path, message: "The file cannot be edited.", expected });
  }
  await writing(path, () => writeWhole(path, edited));
}

export function isYaml(path: string): boolean {
  return /\.ya?ml$/i.test(path);
}

async function setInYaml(text: string, key: string, value: Value): Promise<string> {
  const { parseDocument } = await import("yaml");
  const document = parseDocument(text);
  document.setIn(["found", key], document.createNode(value, { flow: true }));
  return document.toString({ lineWidth: 0 });
}

function addToObject(text: string, key: string, value: Value): string | undefined {
  if (text.match(FOUND)?.length !== 1) return undefined;
  return text.replace(FOUND, (start, indent: string) => `${start}\n${indent}  "${key}": ${JSON.stringify(value)},`);
}
