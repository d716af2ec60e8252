import { runScenario } from "../../plan/run-scenario.ts";
import { toolVersion } from "../../run/tool-version.ts";
import type { FinishedRun } from "../../run/run-once.ts";
import type { LoadedScenario, ScenarioInput } from "../../scenario/model.ts";
import { ScenarioError } from "../../scenario/problems.ts";
import { checkScenario } from "../../scenario/validate.ts";
import { fingerprintOf, findReason, identifyFailure } from "../failure.ts";
import { shrink, type Attempt, type ShrinkStep } from "./shrink.ts";
import { asFound, shrunkName } from "./shrunk-file.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import type { RunResult } from "../../../trace/result.ts";

export interface ShrinkScenarioOptions {
  /** A seed at which it fails. */
  readonly seed: string;
  /** Runs at most; default 500. */
  readonly runs?: number;
  /** Aborts the search. */
  readonly signal?: AbortSignal;
  /** Called for each candidate that fails as the original did. */
  readonly onStep?: (step: ShrinkStep) => void;
}

/** A scenario that fails on its own. */
export interface ShrunkScenario {
  /** Its `found` has the seed and the fingerprint. */
  readonly scenario: ScenarioInput;
  /** Fingerprint of the failure, equal to that of the original. */
  readonly fingerprint: string;
  readonly runs: number;
  /** True if no fault can be removed; false if the run limit was reached or the user interrupted. */
  readonly isMinimal: boolean;
}

/**
 * Shrinks a failing scenario while its failure signature stays the same: fewer faults, then less of everything else.
 *
 * @throws {ScenarioError} `SHRINK` when it passes at this seed.
 */
export async function shrinkScenario(
  scenario: LoadedScenario | ScenarioInput,
  options: ShrinkScenarioOptions,
): Promise<ShrunkScenario> {
  const { seed } = options;
  const { result, trace } = await runScenario(scenario, { seed, keepTrace: true });
  if (result.exitCode !== 0 && trace !== undefined) return shrinkRun({ result, trace }, options);
  throw new ScenarioError({
    code: "SHRINK",
    message: `The scenario ${result.scenarioName} passes at seed ${seed}.`,
    expected: "a seed at which it fails",
  });
}

/** Shrinks a failed run. @param name  Name of the result; by default derived from the failure. */
export async function shrinkRun(
  { result, trace }: Required<FinishedRun>,
  { runs: runsMax, signal, onStep }: Omit<ShrinkScenarioOptions, "seed">,
  name?: string,
): Promise<ShrunkScenario> {
  const { seed, scenarioName } = result;
  const { what, time } = findReason(result);
  const fingerprint = fingerprintOf(result, trace);
  const { input, runs, isMinimal } = await shrink({
    // With the faults that its plan drew, if it has one.
    input: result.scenario as unknown as ScenarioInput,
    target: { fingerprint: identifyFailure(result, trace), time },
    attempt: (candidate) => attempt(candidate, result, signal),
    ...(runsMax === undefined ? {} : { runsMax }),
    ...(onStep === undefined ? {} : { onStep }),
    ...(signal === undefined ? {} : { signal }),
  });
  const found = { seed, fingerprint, version: toolVersion() };
  const scenario = asFound(input, name ?? shrunkName(scenarioName, seed, what[0] ?? ""), found);
  return { scenario, fingerprint, runs, isMinimal };
}

/** Runs a candidate as it is written, and says how it fails. */
async function attempt(
  input: ScenarioInput,
  original: RunResult,
  signal: AbortSignal | undefined,
): Promise<Attempt | "passes" | "invalid"> {
  const { loaded } = checkScenario(input, findRunCatalog(original));
  if (loaded === undefined) return "invalid";
  const options = { seed: original.seed, keepTrace: true, ...(signal === undefined ? {} : { signal }) };
  const { result, trace } = await runScenario(loaded, options);
  if (result.exitCode === 0 || trace === undefined || signal?.aborted === true) return "passes";
  return { fingerprint: identifyFailure(result, trace), time: findReason(result).time };
}
