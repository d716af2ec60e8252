// What a control run confirms of the regular work of a baseline.
import type { Probe } from "../../lab/checkers/other-runs.ts";
import type { Micros } from "../../trace/record.ts";
import type { RegularWork } from "../regular/regular-work.ts";
import { GAPS, TIMES } from "../times.ts";
import { measureWork } from "./probes.ts";

/** @param all  The regular work of the baseline. */
export function measureSharedControl(all: readonly RegularWork[]): Probe<RegularWork[]> {
  const { lead, length } = TIMES.sharedControl;
  return measureWork({ from: 0, lead, length: length + GAPS * findGapMax(all) });
}

export function findGapMax(all: readonly RegularWork[]): Micros {
  return all.reduce((longest, { gapMax }) => Math.max(longest, gapMax), 0);
}

/** The suspects that are regular in a control too, with no more ids than recur there. */
export function keepRegular(suspects: readonly RegularWork[], control: readonly RegularWork[]): RegularWork[] {
  const byId = new Map(control.map((work) => [work.id, work]));
  return suspects.flatMap((work) => {
    const same = byId.get(work.id);
    if (same === undefined) return [];
    const hasFewer = same.ids !== undefined && same.ids.values.length < (work.ids?.values.length ?? 0);
    return hasFewer ? { ...work, ids: same.ids } : work;
  });
}

/**
 * The work that must be back before a service counts as normal. It must be one replica's only if it is that in the control run too, and
 * it may reach the rate of either run.
 */
export function keepAwaited(work: readonly RegularWork[], control: readonly RegularWork[]): RegularWork[] {
  const byId = new Map(control.map((kind) => [kind.id, kind]));
  return keepRegular(work, control).map((kind) => {
    const { isSolo, rate } = byId.get(kind.id) ?? kind;
    return { ...kind, isSolo: kind.isSolo && isSolo, rate: Math.max(kind.rate, rate) };
  });
}
