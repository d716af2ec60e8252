// One value says which test a run belongs to. Its report folder and its replay command both follow from it.
import { createHash } from "node:crypto";
import vm from "node:vm";
import { findTestGlobal } from "../../sim/node/patches/main-realm.ts";
import { formatJudgingFlags, shellWord } from "../../results/replay-line.ts";
import { isStrictEnv } from "./settings.ts";

/** Test runners, by the names of their packages. */
export type Runner = "vitest" | "jest" | "node:test";

export interface TestIdentity {
  /** Default vitest. `node` is a plain program. */
  readonly runner?: Runner | "node";
  /** Relative to the working directory. */
  readonly file: string;
  /** Empty if it is unknown. */
  readonly name: string;
  /** The names of the suites and tests around it, outermost first. For a script, Jest has them in `name`. */
  readonly parents?: readonly string[];
  /** Tells tests with equal names apart: the runner's own object for this test, or else the place of its call. */
  readonly instance?: unknown;
}

/** A test or a suite of vitest. */
export interface VitestTask {
  readonly name: string;
  readonly suite?: VitestTask | undefined;
}

/** The names around a test, from its task in vitest or from the `fullName` of its context in `node:test`. */
export function listParents(
  { task, fullName = "" }: { readonly task?: VitestTask | undefined; readonly fullName?: string | undefined },
  name = "",
): string[] {
  if (task === undefined)
    return fullName
      .slice(0, fullName.length - name.length)
      .split(" > ")
      .slice(0, -1);
  const { suite } = task;
  return suite === undefined || suite.name === "" ? [] : [...listParents({ task: suite }), suite.name];
}

const HASH_LENGTH = 6;
/** The tests of this process that have written a report, by their file and full name. */
const instances = new Map<string, unknown[]>();

/** The name of a test's report folder, without the seed. No other test has it. @param words  Its readable part. */
export function nameReportFolder({ file, parents = [], name, instance }: TestIdentity, words: string): string {
  const key = JSON.stringify([file.replaceAll("\\", "/"), ...parents, name]);
  const namesakes = instances.getOrInsertComputed(key, () => []);
  if (!namesakes.includes(instance)) namesakes.push(instance);
  const hash = createHash("sha256")
    .update(`${key} ${namesakes.indexOf(instance)}`)
    .digest("hex");
  return `${words}-${hash.slice(0, HASH_LENGTH)}`;
}

/** The command that runs one test again, and judges it in the same way, in any shell. @param variables  Such as `FAULTLINE_SEED=7`. */
export function formatTestCommand(test: TestIdentity, variables: string): string {
  return `npx faultline env ${variables}${isStrictEnv(process.env) ? " FAULTLINE_STRICT=1" : ""} ${formatRunnerCommand(test)}`;
}

/** The command line's own command for the scenario of a test. */
export function formatRunCommand(path: string, seed: string): string {
  return `npx faultline run ${shellWord(path)} --seed ${shellWord(seed)}${formatJudgingFlags({ strict: isStrictEnv(process.env) })}`;
}

/** Without a name, it runs the whole file. */
function formatRunnerCommand({ runner = "vitest", file, name, parents = [] }: TestIdentity): string {
  const patterns = name === "" ? [] : [...parents, name].map(toPattern);
  // Versions of vitest join the names in different ways.
  const filter = patterns.length === 0 ? "" : ` -t ${shellWord(patterns.join(" .*"))}`;
  switch (runner) {
    case "vitest":
      return `npx vitest run ${shellWord(file)}${filter}`;
    case "jest": {
      // Jest takes a path for a regular expression.
      const path = `${/[$*+?()[\]{}|^]/.test(file) ? "--runTestsByPath " : ""}${shellWord(file)}`;
      const needsModules = findTestGlobal() === globalThis || "SourceTextModule" in vm;
      return `${needsModules ? "NODE_OPTIONS=--experimental-vm-modules " : ""}npx jest ${path}${filter}`;
    }
    case "node":
      return `node ${shellWord(file)}`;
    case "node:test": {
      // A subtest runs only if its parents match too.
      const flags = patterns.map((pattern) => `--test-name-pattern=${shellWord(pattern)} `);
      return `node --test ${flags.join("")}${shellWord(file)}`;
    }
  }
}

/** Runners take a name as a regular expression, in which a full stop means itself too. A leading dash would start a flag. */
function toPattern(name: string): string {
  return name
    .replace(/[\\^$*+?()[\]{}|"`!%“”„]/g, escapeCharacter)
    .replace(/^[-/]/, "[$&]")
    .replace(/\r?\n/g, "\\s+");
}

/** A character that some shell reads within double quotes is written as its code. */
function escapeCharacter(character: string): string {
  if ("*+?()[]{}".includes(character)) return `\\${character}`;
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
