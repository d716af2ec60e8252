import { generatePlan } from "../../examine/draw-faults.ts";
import { toLoadedScenario } from "../../examine/run-spec.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import type { ShrinkStep } from "./shrink.ts";
import { shrinkFailure } from "./finding.ts";
import { judgeEveryExit } from "../../runner/failures/judges.ts";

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
 * Reduces a failing scenario for as long as it fails in the same way. It removes faults first, and then reduces
 * everything else.
 *
 * @throws {ScenarioError} `SHRINK` when it passes at this seed.
 */
export async function shrinkScenario(
  scenario: LoadedScenario | ScenarioInput,
  options: ShrinkScenarioOptions,
): Promise<ShrunkScenario> {
  const { seed } = options;
  const loaded = await generatePlan(toLoadedScenario(scenario), seed);
  const finding = await shrinkFailure(loaded, { ...options, judge: judgeEveryExit });
  if (finding === undefined)
    throw new ScenarioError({
      code: "SHRINK",
      message: `The scenario ${loaded.scenario.name} passes at seed ${seed}.`,
      expected: "a seed at which it fails",
    });
  const { input, runs, isMinimal } = finding;
  return { scenario: input, fingerprint: input.found.fingerprint, runs, isMinimal };
}
