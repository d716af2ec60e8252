import { expect, test } from "vitest";
import { matchers } from "./matchers.ts";
import "./matcher-types.ts";
import { simTestBy } from "../tests/sim-test.ts";
import { simSuiteBy } from "../tests/sim-suite.ts";

// Importing this module registers the matchers.
expect.extend(matchers);

/** Declares a test of Vitest that runs a scenario with one or more seeds, and fails if a rule fails. */
export const simTest = simTestBy("vitest", test);

/** Declares a test of Vitest for each incident of a scenario. Await it. */
export const simSuite = simSuiteBy(test);

export { matchers } from "./matchers.ts";
export { assertHolds } from "../tests/assert-holds.ts";
export { explore } from "./explore.ts";
export type { Explore, ExploreOptions } from "./explore.ts";
export type { JudgedRun } from "../tests/judged-run.ts";
export { ScenarioFailure } from "../tests/scenario-failure.ts";
export type { ScenarioSource } from "../tests/scenario-source.ts";
export type { SimRun, SimTest, SimTestBody, SimTestOptions } from "../tests/sim-test.ts";
export type { SimSuite, SimSuiteOptions } from "../tests/sim-suite.ts";
export { simulate } from "../tests/simulate.ts";
export type { Script, SimScenario, SimulateOptions } from "../tests/simulate.ts";
export type { CommandResult, Duration, FaultHandle, Sim, SimMessage, SimRequestInit } from "../../runner/script/sim.ts";
export { ScriptError } from "../../runner/script/script-error.ts";
