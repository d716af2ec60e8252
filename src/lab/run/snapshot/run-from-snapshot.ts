import type { RunResult } from "../../../results/result.ts";
import type { LoadedScenario } from "../../scenario/model.ts";
import type { AssembleOptions } from "../assemble.ts";
import { checkSnapshot } from "./check-snapshot.ts";
import { findSnapshot } from "./find-snapshot.ts";
import type { RunOnceOptions } from "../run-once.ts";

/** A set-up is not repeated if the machine starves it, so it has the real time of a run's last attempt. */
const TIMEOUT_FACTOR = 16;

type Options = Pick<AssembleOptions, "seed" | "snapshot" | "timeoutFactor"> &
  Pick<RunOnceOptions, "signal" | "purpose">;

/** Runs a scenario that has `snapshot: true`. @throws {ScenarioError} if it fails only because of that. */
export async function runFromSnapshot<Finished extends { readonly result: RunResult }>(
  loaded: LoadedScenario,
  options: Options,
  run: (loaded: LoadedScenario, options: Options) => Promise<Finished>,
): Promise<Finished> {
  const interruption = options.signal && { signal: options.signal };
  const timeoutFactor = TIMEOUT_FACTOR * (options.timeoutFactor ?? 1);
  const snapshot = await findSnapshot(loaded.scenario, { ...interruption, timeoutFactor });
  if (typeof snapshot === "string") {
    const plain = await run(loaded, options);
    const { result } = plain;
    const notes = [...(result.notes ?? []), `The run has no snapshot, because ${snapshot}`];
    return { ...plain, result: { ...result, notes } };
  }
  const finished = await run(loaded, { ...options, snapshot });
  await checkSnapshot({ loaded, snapshot, result: finished.result }, async (quiet, seed, from) => {
    const { result } = await run(quiet, { ...interruption, purpose: "snapshot", seed, snapshot: from });
    return result;
  });
  return finished;
}
