// Decides whether a write keeps a multiple of its usual rate for good, as with a second leader, listener or timer.
import type { Violation, ViolationStep } from "../../results/verdict.ts";
import { listWords, sentence } from "../../text/words.ts";
import { canMultiply, listDoing, SHARED_RATE_MAX } from "../regular/normal.ts";
import type { RegularWork } from "../regular/regular-work.ts";
import { measureDoubling, type Doubling } from "./probes.ts";
import { findGapMax, keepAwaited } from "./control.ts";
import type { Conclusion, Suspicion } from "./suspicion.ts";
import { createWorkStep, describeExemption, nameWork, describeMoment, formatRate } from "./words.ts";
import { GAPS, TIMES } from "../times.ts";
import type { Micros } from "../../trace/record.ts";
import type { Tally } from "../regular/tally.ts";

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
  const suspects = keepAwaited(candidates, shared.value).filter(canMultiply);
  if (suspects.length === 0) return undefined;

  const isProvisional = suspicion.isConfirmed("doubled");
  const { lead, length } = isProvisional ? TIMES.sharedControl : TIMES.control;
  // A deposed leader may learn of that only when its lease is due.
  const leaseEnd = endTime + Math.min(TIMES.wait, circumstances.leaseMax);
  const from = lead + Math.max(leaseEnd, ...suspects.map((work) => findBacklogEnd(suspicion, work)));
  const long = await runs.probeLongRun(measureDoubling({ suspects, all }, from, from + length + GAPS * gapMax));
  if (long.problem !== undefined) return { type: "unchecked", reason: long.problem, work: suspects[0] };
  if (long.value.length === 0) return undefined;
  const control = isProvisional ? shared : await suspicion.probeControl();
  if (control.problem !== undefined) return { type: "unchecked", reason: control.problem, work: suspects[0] };

  const confirmed = keepAwaited(suspects, control.value).filter(canMultiply);
  const ratios = long.value.flatMap((doubling) => {
    const usual = confirmed.find(({ id }) => id === doubling.id);
    return usual === undefined ? [] : { doubling, usual, ratio: doubling.rate / usual.rate };
  });
  const certain = ratios.find(({ ratio }) => ratio >= DOUBLED_RATE_MIN);
  // Two leaders that see some of each other's results repeat only a part of the work.
  const found = certain ?? ratios.find(({ ratio }) => ratio > SHARED_RATE_MAX);
  if (found === undefined) return undefined;
  const violation = describeDoubling(suspicion, found.usual, found.doubling);
  if (certain === undefined) return { type: "warning", message: violation.message };
  return {
    type: "failure",
    violation: { ...violation, ...(isProvisional && { facts: { ...violation.facts, isProvisional } }) },
  };
}

/** By this time, work that is fast enough to be suspected has made up for all that it missed. */
function findBacklogEnd({ circumstances, laterStates, endTime }: Suspicion, work: RegularWork): Micros {
  const backAt = laterStates[work.id]?.since ?? endTime;
  const missed = circumstances.measureFaults(work) + Math.max(0, backAt - circumstances.findHealedAt(work));
  return backAt + Math.ceil(missed / (SHARED_RATE_MAX - 1));
}

export function describeDoubling(
  { log, endTime }: Pick<Suspicion, "log" | "endTime">,
  work: RegularWork,
  { nodes, rate, until }: Doubling,
): Violation {
  const isSecondLeader = work.isSolo && nodes.length > 1;
  const observed = `${(rate / work.rate).toFixed(1)} times the usual rate`;
  const subject =
    nodes.length === 1
      ? `${listWords(nodes)} keeps`
      : `${listWords(nodes)} ${nodes.length === 2 ? "both" : "all"} keep`;
  const sending = `${subject} sending ${work.label}`;
  const usual = isSecondLeader ? "one replica does that alone" : `it is sent ${formatRate(work.rate)}`;
  const finding = `${sending}, at ${observed}, and still ${nodes.length === 1 ? "does" : "do"} ${describeMoment(until, endTime)}. Without faults ${usual}`;
  const tallies = listDoing(work, log).flatMap(({ byNode }) =>
    [...byNode].flatMap(([node, tally]) => (nodes.includes(node) ? tally : [])),
  );
  const steps = isSecondLeader ? listLeaderSteps(work, tallies) : listRateSteps(work, tallies);
  const node = nodes[0] as string;
  const label = isSecondLeader ? "work is doubled" : "work is multiplied";
  return {
    record: -1,
    time: endTime,
    since: steps[1]?.time ?? endTime,
    nodes,
    headline: isSecondLeader ? sending : `${sending} too often`,
    message: finding,
    hint: describeExemption(work, log.run, "grow"),
    expected: isSecondLeader ? "one replica at a time, as without faults" : "the rate of the run without faults",
    observed,
    facts: { calls: nameWork(work, log.run), ...(isSecondLeader && { isDoubling: true }) },
    related: steps.map(({ record }) => record),
    steps: [...steps, { record: -1, time: endTime, node, text: sentence(finding), label, isBad: true }],
  };
}

function listLeaderSteps(work: RegularWork, tallies: readonly Tally[]): ViolationStep[] {
  const starts = tallies.flatMap(({ earliest }) => earliest ?? []).sort((a, b) => a.record - b.record);
  const steps = starts
    .slice(0, 2)
    .map((start, i) => createWorkStep(work, start, i === 0 ? ", as the only replica so far" : " too"));
  const again = tallies.find(({ earliest }) => earliest === starts[0])?.latest;
  if (again !== undefined && again.record > (starts[1]?.record ?? Infinity))
    steps.push(createWorkStep(work, again, " as before"));
  return steps;
}

function listRateSteps(work: RegularWork, tallies: readonly Tally[]): ViolationStep[] {
  const steps = tallies.flatMap(({ latest, count }) =>
    latest === undefined || count === 0 ? [] : createWorkStep(work, latest, `, the last of ${count} since the faults`),
  );
  return steps.sort((a, b) => a.record - b.record).slice(-2);
}
