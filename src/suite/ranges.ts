// The values of one metric over the timings of a row, and the one rule that says whether they have grown.
//
// The highest accepted value plus the margin is the *limit*. A cost is worse if a quarter of its timings, and at least two, exceed that limit, or if every
// timing exceeds the typical accepted value by the margin. `test/costs/changes` counts the misses and the false alarms of this rule.
import { parseMargin } from "../lab/scenario/suite-schema.ts";
import { EXCLUSION_METRICS } from "../results/damage.ts";
import { findIncidentCount, type MetricUnit } from "../results/metrics.ts";
import { formatRounded } from "../text/words.ts";
import type { Micros } from "../trace/record.ts";
import { WORK_METRICS } from "../results/work-counts.ts";
import type { Accepted, Margins, Range } from "./suite.ts";

/** A start-up that is 0.7 s slower must not fail a build, and neither must the requests that this costs. One more lost order must. */
const FLOOR = { us: 1_000_000, count: 2, units: 1 / 2 };
const SHARE = 1 / 10;
/** A shorter time is stored as no cost, unless the scenario gives its metric a margin. */
export const NOTABLE_US: Micros = 100_000;

export interface Subject {
  readonly metric: string;
  readonly margins: Margins;
  /** For the cost of one kind of work: the usual time between two of its successes. */
  readonly gap?: Micros | undefined;
}

/** `rare`: some timings exceed the limit, but fewer than a quarter. */
export type Excess = "none" | "rare" | "worse";

export function createRange(values: readonly number[], unit: MetricUnit): Range {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length > 2 ? sorted.slice(1, -1) : sorted;
  const mean = middle.reduce((sum, value) => sum + value, 0) / middle.length;
  const round = (value = 0): number => (unit === "us" ? roundTime(value) : Math.round(value * 10) / 10);
  const most = round(sorted.at(-1));
  const high = round(sorted.at(sorted.length > 2 ? -Math.max(2, Math.ceil(sorted.length / 4)) : -1));
  return { unit, least: round(sorted[0]), typical: round(mean), most, ...(high < most && { high }) };
}

/** Rounds to hundredths of a second that are printed as the time itself is: 3.246 s is printed as 3.2 s, so it is stored as 3.24 s. */
function roundTime(time: Micros): Micros {
  const steps = time / 10_000;
  const candidates = [Math.round(steps), Math.floor(steps), Math.ceil(steps)].map((count) => count * 10_000);
  return candidates.find((stored) => formatRounded(stored) === formatRounded(time)) ?? (candidates[0] as Micros);
}

/** The smallest change of a metric that counts. */
export function findFloor(unit: MetricUnit, { metric, margins, gap }: Subject): number {
  if (WORK_METRICS.includes(metric)) return FLOOR.units;
  if (unit !== "requests") return findIncidentCount(metric)?.margin ?? FLOOR[unit];
  return Math.max(FLOOR.count, gap === undefined || gap === 0 ? margins.requestRate : FLOOR.us / gap);
}

function findMargin({ unit, typical, most }: Range, subject: Subject): number {
  const own = parseMargin(subject.margins.own[subject.metric] ?? "", unit);
  if (own === undefined && most === 0 && EXCLUSION_METRICS.includes(subject.metric)) return NOTABLE_US;
  if (own === undefined) return Math.max(findFloor(unit, subject), SHARE * typical);
  return "share" in own ? own.share * typical : own.amount;
}

export function findLimit(old: Range, subject: Subject): number {
  return old.most + findMargin(old, subject);
}

export function judgeRange(now: Range, accepted: Range, subject: Subject): Excess {
  // An outage that never ends has only the length of the run.
  if (accepted.isOpen === true) return "none";
  if (now.isOpen === true && now.typical > accepted.most) return "worse";
  // The file does not say whether a number counts requests.
  const old = { ...accepted, unit: now.unit };
  if (now.least > old.typical + findMargin(old, subject)) return "worse";
  const limit = findLimit(old, subject);
  if (now.most <= limit) return "none";
  // The first unit that a service loses or repeats is a fact, however few timings show it.
  const isFirstUnit = subject.margins.neverSeen?.includes(subject.metric) === true;
  return isFirstUnit || (now.high ?? now.most) > limit ? "worse" : "rare";
}

export function exceeds(now: Range, old: Range, subject: Subject): boolean {
  return judgeRange(now, old, subject) === "worse";
}

/**
 * True if the timings differ by clearly more than the margin, so that luck may decide a comparison. Under a load of one request a
 * second, even a steady service differs by that second and a few milliseconds.
 *
 * @param stretch  The longest fault as a multiple of the shortest. A cost that grows in that proportion owes nothing to luck.
 */
export function varies(range: Range, subject: Subject, stretch = 1): boolean {
  return range.isOpen !== true && range.most - stretch * range.least > (1 + SHARE) * findMargin(range, subject);
}

/** The counts of work that no row has accepted. */
export function listNeverSeen(accepted: Accepted | undefined): string[] {
  const all = [...(accepted?.values() ?? [])].flatMap((cost) => [cost, ...Object.values(cost.byWork ?? {})]);
  return WORK_METRICS.filter((metric) => all.every(({ metrics }) => (metrics[metric]?.most ?? 0) === 0));
}
