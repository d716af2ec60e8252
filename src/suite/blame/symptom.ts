// What "worse" means for a single run. The base must never show it, so a bad run is certain, and only a good run can be luck.
import { createRange, exceeds } from "../ranges.ts";
import type { Margins, Move, RowResult, TimingOutcome } from "../suite.ts";
import { readMove } from "../worst-timing.ts";
import type { Answer } from "./bisect.ts";

export interface Symptom {
  /** `the failure`, or the name of a metric. */
  readonly name: string;
  readonly isBad: (outcome: TimingOutcome) => boolean;
  /** The timings at which only the branch is bad, from the worst. They count from 1. */
  readonly timings: readonly number[];
}

export interface Samples {
  readonly branch: readonly TimingOutcome[];
  readonly base: readonly TimingOutcome[];
  readonly margins: Margins;
}

/** The failures and costs of a worse row in which it is also worse than the base, from the most severe. */
export function listSymptoms({ worseFailures = [], regressions = [] }: RowResult, samples: Samples): Symptom[] {
  return [
    ...worseFailures.flatMap((id) => separateFailure(id, samples) ?? []),
    ...regressions.flatMap((move) => separateCost(move, samples) ?? []),
  ];
}

export function hasFailure({ failures }: TimingOutcome, wanted: string): boolean {
  // The last word is a hash of a line, which a harmless hunk may change.
  const strip = (id: string): string => id.replace(/ #[\da-f]{8}$/, "");
  return failures.some(({ id, known }) => strip(id) === strip(wanted) || known.includes(wanted));
}

function separateFailure(id: string, { branch, base }: Samples): Symptom | undefined {
  const isBad = (outcome: TimingOutcome): boolean => hasFailure(outcome, id);
  const timings = branch.flatMap((outcome, i) => (isBad(outcome) && !(base[i] && isBad(base[i])) ? i + 1 : []));
  const hasSpread = 2 * (branch.filter(isBad).length - base.filter(isBad).length) >= branch.length;
  return timings.length > 0 && (hasSpread || !base.some(isBad)) ? { name: "the failure", isBad, timings } : undefined;
}

function separateCost(move: Move, { branch, base, margins }: Samples): Symptom | undefined {
  const { metric, after } = move;
  const read = (outcome: TimingOutcome): number => readMove(outcome, move) ?? 0;
  const now = branch.map(read);
  const old = base.map(read);
  // The number of requests of one step is only a part of the workloads' rate.
  const subject = { metric, margins: { ...margins, requestRate: 0 } };
  if (!exceeds(createRange(now, after.unit), createRange(old, after.unit), subject)) return undefined;
  // If only the cheap timings have become expensive, the limit lies among those.
  const pick = exceeds(
    createRange([Math.max(...now)], after.unit),
    createRange([Math.max(...old)], after.unit),
    subject,
  )
    ? Math.max
    : Math.min;
  const limit = (pick(...old) + pick(...now)) / 2;
  const bad = now.flatMap((value, i) => (value > limit && (old[i] ?? 0) <= limit ? { value, timing: i + 1 } : []));
  const timings = bad.sort((a, b) => b.value - a.value).map(({ timing }) => timing);
  return timings.length === 0 ? undefined : { name: metric, isBad: (outcome) => read(outcome) > limit, timings };
}

/** The answer of one trial, with the reason if there is none. */
export type Finding =
  | { readonly answer: Exclude<Answer, "unknown"> }
  | { readonly answer: "unknown"; readonly reason: string };

/** A version that breaks another rule than the base and the branch do is broken by its mix of hunks. */
export function judgeTrial(
  outcome: TimingOutcome,
  symptom: Symptom,
  { branch, base }: Omit<Samples, "margins">,
): Finding {
  const { verdict, exitCode, failures, reason = verdict } = outcome;
  const usual = [...branch, ...base];
  const unknown = { answer: "unknown", reason } as const;
  const rules = new Set(usual.flatMap((other) => other.failures.map(({ rule }) => rule)));
  if (exitCode !== undefined || failures.some(({ rule }) => !rules.has(rule))) return unknown;
  const isBad = symptom.isBad(outcome);
  // A severe regression can leave a run too few successes for a verdict. The runs of the branch then have none either.
  const peers = isBad ? branch.filter(symptom.isBad) : [];
  const isDecided = verdict === "passed" || verdict === "warned" || failures.length > 0;
  if (!isDecided && !peers.some((other) => other.verdict === verdict)) return unknown;
  if (isBad) return { answer: "bad" };
  return failures.every(({ id }) => usual.some((other) => hasFailure(other, id))) ? { answer: "good" } : unknown;
}
