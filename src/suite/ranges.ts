// The values of one metric over the timings of a row, and the rule that says whether they have grown.
import { parseMargin } from "../lab/scenario/suite-schema.ts";
import type { MetricUnit } from "../results/metrics.ts";
import type { Micros } from "../trace/record.ts";
import { WORK_METRICS } from "../results/work-counts.ts";
import type { Accepted, Margins, Range } from "./suite.ts";

/** A start-up that is 0.7 s slower must not fail a build, and neither must the requests that this costs. */
const FLOOR = { us: 1_000_000, count: 2 };
const SHARE = 1 / 10;

export interface Subject {
  readonly metric: string;
  readonly margins: Margins;
  /** For the cost of one kind of work: the usual time between two of its successes. */
  readonly gap?: Micros | undefined;
  /** By how much a time may move only because the work meets the fault at other moments. */
  readonly drift?: Micros;
  /** Multiplies every margin. Default: 1. */
  readonly slack?: number;
}

export function createRange(values: readonly number[], unit: MetricUnit): Range {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length > 2 ? sorted.slice(1, -1) : sorted;
  const mean = middle.reduce((sum, value) => sum + value, 0) / middle.length;
  const round = (value = 0): number =>
    unit === "us" ? Math.round(value / 10_000) * 10_000 : Math.round(value * 10) / 10;
  return { unit, least: round(sorted[0]), typical: round(mean), most: round(sorted.at(-1)) };
}

/** The smallest change of a metric that counts. */
export function findFloor(unit: MetricUnit, { metric, margins, gap, drift = 0 }: Subject): number {
  if (WORK_METRICS.includes(metric)) return 1;
  if (unit === "us") return FLOOR.us + drift;
  if (unit === "count") return FLOOR.count;
  return Math.max(FLOOR.count, gap === undefined || gap === 0 ? margins.requestRate : FLOOR.us / gap);
}

/**
 * A kill costs nothing between two jobs, and a whole lease within one. Any commit changes how many timings hit a job, which moves the
 * typical value but neither end of the range. A longer lease moves an end too.
 *
 * The first lost or repeated unit has no floor. But a bug that needs luck moves between the rows, as a failure does. So once any row has
 * accepted such a count, another row is worse only if about half of its timings have one.
 */
export function exceeds(now: Range, old: Range, subject: Subject): boolean {
  const { metric, margins, slack = 1 } = subject;
  // An outage that never ends has only the length of the run.
  if (old.isOpen === true) return false;
  if (now.isOpen === true && now.typical > old.most) return true;
  const growth = now.typical - old.typical;
  const own = parseMargin(margins.own[metric] ?? "", now.unit);
  if (own !== undefined) return growth > slack * ("share" in own ? own.share * old.typical : own.amount);
  const isCount = WORK_METRICS.includes(metric);
  if (isCount && old.most === 0)
    return now.typical >= 1 / 2 || (now.most > 0 && margins.neverSeen?.includes(metric) === true);
  const margin = slack * Math.max(findFloor(now.unit, subject), SHARE * old.typical);
  // One more lost order is a whole step.
  const isBeyond = (change: number, limit: number): boolean => (isCount ? change >= limit : change > limit);
  const hasMoved = isBeyond(now.most - old.most, margin) || isBeyond(now.least - old.least, margin);
  return hasMoved && isBeyond(growth, Math.max(margin, (slack * (old.most - old.least)) / 2));
}

/** The counts of work that no row has accepted. */
export function listNeverSeen(accepted: Accepted | undefined): string[] {
  const all = [...(accepted?.values() ?? [])].flatMap((cost) => [cost, ...Object.values(cost.byWork ?? {})]);
  return WORK_METRICS.filter((metric) => all.every(({ metrics }) => (metrics[metric]?.most ?? 0) === 0));
}
