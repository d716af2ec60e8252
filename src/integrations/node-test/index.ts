// `faultline/node-test`: a scenario as a test of Node's own runner.
import { test } from "node:test";
import { simTestBy } from "../tests/sim-test.ts";
import { simSuiteBy } from "../tests/sim-suite.ts";

/** Declares a test of `node:test` that runs a scenario with one or more seeds, and fails if a rule fails. */
export const simTest = simTestBy("node:test", test);

/** Declares a test of `node:test` for each incident of a scenario. Await it. */
export const simSuite = simSuiteBy(test);

export { assertHolds } from "../tests/assert-holds.ts";
export { ScenarioFailure } from "../tests/scenario-failure.ts";
export type { ScenarioSource } from "../tests/scenario-source.ts";
export type { SimRun, SimTest, SimTestBody, SimTestOptions } from "../tests/sim-test.ts";
export type { SimSuite, SimSuiteOptions } from "../tests/sim-suite.ts";
export { simulate } from "../tests/simulate.ts";
export type { Script, SimScenario, SimulateOptions } from "../tests/simulate.ts";
export type { CommandResult, Duration, FaultHandle, Sim, SimMessage, SimRequestInit } from "../../runner/script/sim.ts";
export { ScriptError } from "../../runner/script/script-error.ts";
