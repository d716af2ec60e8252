// The evidence that a failure needs a fault: the trials in which it vanished without that one.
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

/** A kill in place of a power loss has another id, and keeps the evidence of that fault. */
export function followRenames(
  trials: readonly LostTrial[],
  { before, after }: Record<"before" | "after", readonly FaultInput[]>,
): LostTrial[] {
  if (before.length !== after.length) return [...trials];
  const rename = (id: string): string => after[before.findIndex((fault) => fault.id === id)]?.id ?? id;
  return trials.map(({ had, lacked }) => ({ had: had.map(rename), lacked: lacked.map(rename) }));
}

function listIds(faults: readonly FaultInput[]): string[] {
  return faults.flatMap(({ id }) => id ?? []);
}
