// The shrinker's test of whether a failure needs a fault, for services and for clusters.
import type { FaultInput } from "../../lab/scenario/model.ts";
import { listTestedFaults } from "../../lab/scenario/start-order.ts";

/** A failure that may vanish by chance must do so in so many runs without a fault. */
const RUNS_OF_DOUBT = 3;

/** A trial that lacked some faults, and in which the failure vanished. */
export interface LostTrial {
  /** Ids of faults. */
  readonly had: readonly string[];
  readonly lacked: readonly string[];
}

export function describeLostTrial(before: readonly FaultInput[], tried: readonly FaultInput[]): LostTrial {
  const had = listIds(tried);
  return { had, lacked: listIds(before).filter((id) => !had.includes(id)) };
}

/**
 * Counts the trials that lacked a fault, and had all the other faults that remain. A trial in which the failure stays removes its
 * fault, so for those that remain it has vanished every time.
 *
 * @returns only the faults that have such a trial.
 */
export function countRunsWithout(faults: readonly FaultInput[], trials: readonly LostTrial[]): Record<string, number> {
  const ids = listIds(faults);
  const count = (id: string): number =>
    trials.filter(({ had, lacked }) => lacked.includes(id) && ids.every((other) => other === id || had.includes(other)))
      .length;
  return Object.fromEntries(ids.map((id) => [id, count(id)] as const).filter(([, runs]) => runs > 0));
}

/**
 * Any removal shifts the timing of what follows, which alone may lose a rare race. So one trial is enough only for the last fault, and
 * for a failure that is known to survive such shifts.
 *
 * @param evidence.isSteady  True for such a failure.
 */
export function listNeeded(
  faults: readonly FaultInput[],
  { runsWithout, isSteady }: { readonly runsWithout: Readonly<Record<string, number>>; readonly isSteady: boolean },
): string[] {
  const isOneEnough = isSteady || listTestedFaults({ faults }).length === 1;
  return Object.entries(runsWithout).flatMap(([id, runs]) => (isOneEnough || runs >= RUNS_OF_DOUBT ? id : []));
}

function listIds(faults: readonly FaultInput[]): string[] {
  return faults.flatMap(({ id }) => id ?? []);
}
