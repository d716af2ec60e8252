import { readFileSync } from "node:fs";
import { parseEnv } from "node:util";
import { decodeText } from "./decode-text.ts";
import { ScenarioError } from "./problems.ts";

/** An empty line, a comment, or an assignment, whose quoted value may span lines. */
const ENTRY = /[ \t]*(?:#.*|(?:export[ \t]+)?([\w.-]+)[ \t]*=[ \t]*("[^"]*"|'[^']*'|`[^`]*`|.*).*)?(?:\n|$)/y;

/**
 * Reads a file in the format of `node --env-file`.
 *
 * @throws {ScenarioError} for a missing file, and for a line that Node.js would skip or join with the next one.
 */
export function readEnvFile(path: string): Record<string, string> {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    const problem = { code: "SCENARIO_ENV_FILE", path: [], expected: "a file, relative to the scenario file" };
    const reason = (error as NodeJS.ErrnoException).code === "ENOENT" ? "not found" : "cannot be read";
    throw new ScenarioError([{ ...problem, message: `File ${path} ${reason}.` }]);
  }
  const text = decodeText(bytes, path, "CONFIG").replaceAll("\r\n", "\n");
  const variables: Record<string, string> = {};
  for (let at = 0; at < text.length; at = ENTRY.lastIndex) {
    ENTRY.lastIndex = at;
    const match = ENTRY.exec(text);
    if (match === null) throw invalidLine(path, text.slice(0, at).split("\n").length);
    const [, key, value = ""] = match;
    // One entry at a time: versions of Node.js differ in what lies between entries.
    if (key !== undefined) variables[key] = (parseEnv(`V=${value}\n`) as { V?: string }).V ?? "";
  }
  return variables;
}

/** The line itself stays out of the message, because it may hold a secret. */
function invalidLine(file: string, line: number): ScenarioError {
  const expected = "KEY=VALUE, or a comment that begins with #";
  return new ScenarioError([
    { code: "SCENARIO_ENV_FILE", path: [], file, line, col: 1, message: "Invalid line.", expected },
  ]);
}
