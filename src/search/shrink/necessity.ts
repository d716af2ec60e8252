// The one test of whether a failure needs a fault, for services and for clusters.
import type { FaultInput } from "../../lab/scenario/model.ts";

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
 * A fault is needed if the failure vanished in a trial that lacked it, and had all the other faults that remain. A trial in which the
 * failure stays removes its fault, so for those that remain it has vanished every time.
 *
 * @returns the number of such trials, for each needed fault.
 */
export function countRunsWithout(faults: readonly FaultInput[], trials: readonly LostTrial[]): Record<string, number> {
  const ids = listIds(faults);
  const count = (id: string): number =>
    trials.filter(({ had, lacked }) => lacked.includes(id) && ids.every((other) => other === id || had.includes(other)))
      .length;
  return Object.fromEntries(ids.map((id) => [id, count(id)] as const).filter(([, runs]) => runs > 0));
}

function listIds(faults: readonly FaultInput[]): string[] {
  return faults.flatMap(({ id }) => id ?? []);
}
