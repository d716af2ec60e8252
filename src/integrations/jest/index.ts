// `faultline/jest`: a scenario as a test of Jest, in an ES module or in CommonJS.
import { findTestGlobal } from "../../sim/node/patches/main-realm.ts";
import { FaultlineError } from "../../ports/errors.ts";
import type { Declare } from "../tests/declare-test.ts";
import { simTestBy } from "../tests/sim-test.ts";

/** Jest's own order of arguments. */
type JestTest = (name: string, run: () => Promise<void>, timeout: number) => void;

type JestTests = JestTest & Readonly<Record<"only" | "skip", JestTest>>;

/** Jest puts it into the global scope of each test file; its package need not be where this one finds it. */
function findTest(): JestTests {
  const { test } = findTestGlobal() as { readonly test?: JestTests };
  if (test !== undefined) return test;
  throw new FaultlineError(
    "JEST_GLOBALS",
    'Jest\'s global "test" was not found. Import faultline/jest in a test file of Jest, with injectGlobals enabled.',
    {},
  );
}

// Outside Jest, the import itself fails.
findTest();

/** Jest joins the names of a test and its suites with spaces. This puts them as `node:test` does. */
function findFullName(name: string): string {
  const { expect } = findTestGlobal() as { readonly expect?: { getState(): { readonly currentTestName?: string } } };
  const { currentTestName: whole = "" } = expect?.getState() ?? {};
  return whole.endsWith(` ${name}`) ? `${whole.slice(0, -name.length - 1)} > ${name}` : name;
}

const inOrder =
  (pick: (test: JestTests) => JestTest): Declare =>
  (name, { timeout }, run) => {
    pick(findTest())(name, () => run({ fullName: findFullName(name) }), timeout);
  };

/** Declares a test of Jest that runs a scenario with one or more seeds, and fails if a rule fails. */
export const simTest = simTestBy(
  "jest",
  Object.assign(
    inOrder((test) => test),
    { only: inOrder(({ only }) => only), skip: inOrder(({ skip }) => skip) },
  ),
);

export { assertHolds } from "../tests/assert-holds.ts";
export { ScenarioFailure } from "../tests/scenario-failure.ts";
export type { ScenarioSource } from "../tests/scenario-source.ts";
export type { SimRun, SimTest, SimTestBody, SimTestOptions } from "../tests/sim-test.ts";
export { simulate } from "../tests/simulate.ts";
export type { Script, SimScenario, SimulateOptions } from "../tests/simulate.ts";
export type { CommandResult, Duration, FaultHandle, Sim, SimMessage, SimRequestInit } from "../../runner/script/sim.ts";
export { ScriptError } from "../../runner/script/script-error.ts";
