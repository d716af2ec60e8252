// Decides whether work that one replica did alone is done by several for good.
import type { Violation } from "../../../trace/verdict.ts";
import { listWords, sentence } from "../../../trace/words.ts";
import { listDoing, SHARED_RATE_MAX } from "../../service/regular/normal.ts";
import type { RegularWork } from "../../service/regular/regular-work.ts";
import { measureDoubling, type Doubling } from "./probes.ts";
import { findGapMax, GAPS, TIMES, type Conclusion, type Suspicion } from "./suspicion.ts";
import { createWorkStep, describeMoment } from "./words.ts";

/** Replicas that have only begun to share the work keep its rate. */
export const DOUBLED_RATE_MIN = 1.6;

/** @returns `undefined` if the suspicion is cleared. */
export async function judgeDoubled(
  suspicion: Suspicion,
  candidates: readonly RegularWork[],
): Promise<Conclusion | undefined> {
  const { runs, all, endTime, circumstances } = suspicion;
  const gapMax = findGapMax(candidates);
  const shared = await suspicion.probeSharedControl(gapMax);
  if (shared.problem !== undefined) return { type: "unchecked", reason: shared.problem, work: candidates[0] };
  const suspects = candidates.filter((work) => findSolo(shared.value, work));
  if (suspects.length === 0) return undefined;

  const isProvisional = suspicion.isConfirmed("doubled");
  const { lead, length } = isProvisional ? TIMES.sharedControl : TIMES.control;
  // A deposed leader may learn of that only when its lease is due.
  const from = endTime + lead + Math.min(TIMES.wait, circumstances.leaseMax);
  const long = await runs.probeLongRun(measureDoubling({ suspects, all }, from, from + length + GAPS * gapMax));
  if (long.problem !== undefined) return { type: "unchecked", reason: long.problem, work: suspects[0] };
  if (long.value.length === 0) return undefined;
  const control = isProvisional ? shared : await suspicion.probeControl();
  if (control.problem !== undefined) return { type: "unchecked", reason: control.problem, work: suspects[0] };

  const ratios = long.value.flatMap((doubling) => {
    const usual = findSolo(control.value, doubling);
    return usual === undefined ? [] : { doubling, usual, ratio: doubling.rate / usual.rate };
  });
  const certain = ratios.find(({ ratio }) => ratio >= DOUBLED_RATE_MIN);
  // Two leaders that see some of each other's results repeat only a part of the work.
  const found = certain ?? ratios.find(({ ratio }) => ratio > SHARED_RATE_MAX);
  if (found === undefined) return undefined;
  const violation = describeDoubling(suspicion, found.usual, found.doubling);
  if (certain === undefined) return { type: "warning", message: violation.message };
  return { type: "failure", violation: { ...violation, ...(isProvisional && { facts: { isProvisional } }) } };
}

function findSolo(control: readonly RegularWork[], { id }: { readonly id: string }): RegularWork | undefined {
  return control.find((work) => work.id === id && work.isSolo);
}

export function describeDoubling(
  { log, endTime }: Pick<Suspicion, "log" | "endTime">,
  work: RegularWork,
  { nodes, rate, until }: Doubling,
): Violation {
  const headline = `${listWords(nodes)} ${nodes.length === 2 ? "both" : "all"} keep sending ${work.label}`;
  const observed = `${(rate / work.rate).toFixed(1)} times the usual rate`;
  const message = `${headline}, at ${observed}, and still do ${describeMoment(until, endTime)}. Without faults one replica does that alone`;
  const tallies = listDoing(work, log).flatMap(({ byNode }) => [...byNode].filter(([node]) => nodes.includes(node)));
  const starts = tallies.flatMap(([, { earliest }]) => earliest ?? []).sort((a, b) => a.record - b.record);
  const steps = starts
    .slice(0, 2)
    .map((start, i) => createWorkStep(work, start, i === 0 ? ", as the only replica so far" : " too"));
  const again = tallies.find(([node]) => node === starts[0]?.node)?.[1].latest;
  if (again !== undefined && again.record > (starts[1]?.record ?? Infinity))
    steps.push(createWorkStep(work, again, " as before"));
  const node = nodes[0] as string;
  return {
    record: -1,
    time: endTime,
    since: starts[1]?.time ?? endTime,
    nodes,
    headline,
    message,
    expected: "one replica at a time, as without faults",
    observed,
    facts: { isDoubling: true },
    related: steps.map(({ record }) => record),
    steps: [
      ...steps,
      { record: -1, time: endTime, node, text: sentence(message), label: "work is doubled", isBad: true },
    ],
  };
}
