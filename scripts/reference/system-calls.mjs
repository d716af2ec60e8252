// Reads from the sources of native/command how it answers each system call.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { table } from "./schema-tables.mjs";

/** The seccomp filter lets these reach Linux. */
const PASSED = ["mprotect", "munmap"];
/** From this number on, the kernel answers every call with ENOSYS. */
const OPTIONAL_CALLS_FROM = 440;

function describeAnswer(macro, result) {
  if (macro === "SYSTEM") return "simulated";
  const error = /^-?(E[A-Z]+)$/.exec(result)?.[1];
  return error === undefined ? "succeeds without an effect" : `fails with \`${error}\``;
}

export function formatSystemCalls(root, nameSystemCall) {
  const folder = join(root, "native/command");
  const sources = readdirSync(folder).filter((name) => name.endsWith(".c"));
  const text = sources.map((name) => readFileSync(join(folder, name), "utf8")).join("\n");
  const answers = new Map(PASSED.map((name) => [name, "simulated"]));
  for (const [, macro, name, result] of text.matchAll(/\b(SYSTEM|CONSTANT|REFUSED)_CALL\(\s*(\w+),\s*([\w-]*)/g))
    answers.set(name, describeAnswer(macro, result));
  const known = Array.from({ length: OPTIONAL_CALLS_FROM }, (_, number) => nameSystemCall(number));
  for (const name of known)
    if (/^\w+$/.test(name) && !/^\d/.test(name) && !answers.has(name))
      answers.set(name, "ends the run as inconclusive");
  const listCalls = (wanted) =>
    [...answers]
      .flatMap(([name, answer]) => (answer === wanted ? name : []))
      .sort()
      .map((name) => `\`${name}\``);
  const kinds = [...new Set(answers.values())].sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1));
  return table(
    ["answer", "system calls"],
    kinds.map((answer) => [answer, listCalls(answer).join(", ")]),
  );
}

function rank(answer) {
  return ["simulated", "succeeds", "fails", "ends"].findIndex((start) => answer.startsWith(start));
}
