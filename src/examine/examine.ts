// The only way from a scenario to a verdict. A command chooses specs, calls `examine`, and formats what comes back.
//
// An example. `faultline run shop.yaml --seed 7` gets a scenario with `plan: {}`:
//
// 1. `discovery.ts` makes one run without faults, to see what the shop's programs do. `draw-faults.ts` then draws faults from the seed,
//    and the scenario is an ordinary one.
// 2. `runs` simulates it. Its rules may consult further runs before their verdicts, such as the baseline.
// 3. `failure` names what has failed. Every command shows, groups and shrinks a run by that one name.
// 4. The command prints that verdict. The drawn faults are then shrunk, and the small run comes back here for its explanation.
// 5. `explain-run.ts` repeats that run for its lines of code. Faults that the user wrote stay, and `needed-faults.ts` marks them.
import type { FinishedRun } from "../lab/run/run-once.ts";
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { assumePromises } from "../plans/assumed-promises.ts";
import { generatePlan } from "./draw-faults.ts";
import { toLoadedScenario, type KnownRun, type RunOptions, type RunSpec } from "./run-spec.ts";
import { startRun } from "./runs/runs.ts";

/**
 * A greater depth adds facts, and never changes the verdict or the failure.
 *
 * - `verdict`: the result.
 * - `identity`: also the records of a run that has not passed, from which its fingerprint is computed.
 * - `explanation`: also the steps, the lines of code and the needed faults, in the account of the result.
 */
export type Depth = "verdict" | "identity" | "explanation";

/** @throws {ScenarioError} as {@link runScenario} does. */
export async function examine(spec: RunSpec, depth?: Depth): Promise<FinishedRun>;
/** Deepens a run whose verdict is known. */
export async function examine<Run extends FinishedRun>(known: KnownRun<Run>, depth: "explanation"): Promise<Run>;
export async function examine(spec: RunSpec | KnownRun<FinishedRun>, depth: Depth = "verdict"): Promise<FinishedRun> {
  if ("run" in spec) return (await import("./explain-run.ts")).explainRun(spec.run, spec);
  const { scenario, ...options } = spec;
  const loaded = toLoadedScenario(scenario);
  // A live run refuses a plan by name.
  const written = options.live ? loaded : await generatePlan(loaded, options.seed);
  const run = await startRun(written, options);
  if (depth === "verdict") return run;
  if (depth === "explanation") return examine({ run, isForPage: options.isForPage, signal: options.signal }, depth);
  if (run.result.exitCode === 0 || run.trace !== undefined || options.signal?.aborted === true) return run;
  // Most runs pass, so it is cheaper to repeat one that fails than to keep the records of all.
  return startRun(written, { ...options, keepTrace: true });
}

/**
 * Runs a scenario once. If it has a `plan`, its faults are generated from the seed first, and the result contains them.
 *
 * @throws {ScenarioError} for an invalid scenario that was not loaded before; or a pattern that never ends on a printed
 * line. Other errors during the run are in the result.
 */
export async function runScenario(
  scenario: LoadedScenario | ScenarioInput,
  options: Omit<RunOptions, "seed"> & { readonly seed: string | number },
): Promise<FinishedRun> {
  const loaded = toLoadedScenario(scenario);
  return examine({
    ...options,
    scenario: loaded === scenario ? loaded : assumePromises(loaded),
    seed: String(options.seed),
  });
}
