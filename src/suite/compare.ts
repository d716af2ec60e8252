// The rule that says whether a row has become worse.
import { parseMargin } from "../lab/scenario/suite-schema.ts";
import type { MetricUnit } from "../trace/metrics.ts";
import { WORK_METRICS } from "../trace/work-counts.ts";
import { areSameFaults } from "./conditions.ts";
import { formatAmount } from "./incidents/row-words.ts";
import { formatLength } from "./incidents/incident.ts";
import type { Accepted, Change, Conditions, Cost, Margins, Range } from "./suite.ts";

/** A start-up that is 0.7 s slower must not fail a build, and neither must the requests that this costs. */
const FLOOR = { us: 1_000_000, requests: 2 };
const SHARE = 1 / 10;

export interface Comparison {
  readonly change: Extract<Change, "worse" | "incomparable" | "better" | "same">;
  readonly differences: readonly string[];
  /** The metrics that are beyond their margin. */
  readonly worse: readonly string[];
}

export function createRange(values: readonly number[], unit: MetricUnit): Range {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length > 2 ? sorted.slice(1, -1) : sorted;
  const mean = middle.reduce((sum, value) => sum + value, 0) / middle.length;
  const round = (value = 0): number =>
    unit === "us" ? Math.round(value / 10_000) * 10_000 : Math.round(value * 10) / 10;
  return { unit, least: round(sorted[0]), typical: round(mean), most: round(sorted.at(-1)) };
}

export function findFloor(unit: MetricUnit, { requestRate }: Margins): number {
  return unit === "us" ? FLOOR.us : Math.max(FLOOR.requests, requestRate);
}

export function compareCosts(accepted: Cost, now: Cost, margins: Margins): Comparison {
  const fresh = now.fails.filter((id) => !accepted.fails.includes(id)).map((id) => `new failure: ${id}`);
  const resolved = accepted.fails.filter((id) => !now.fails.includes(id)).map((id) => `no longer fails: ${id}`);
  const conditions = listChangedConditions(accepted, now);
  const worse: string[] = [];
  const lines = { worse: [] as string[], better: [] as string[], missing: [] as string[] };
  for (const [metric, old] of Object.entries(accepted.metrics)) {
    const range = now.metrics[metric];
    // Work that has stopped for good has no downtime to measure.
    if (range === undefined || (range.unit === "us") !== (old.unit === "us")) {
      if (now.fails.length === 0) lines.missing.push(`${metric} is no longer measured`);
    } else if (exceeds(range, old, { metric, margins })) {
      worse.push(metric);
      lines.worse.push(describeGrowth(metric, old, range));
    } else if (exceeds(old, range, { metric, margins })) lines.better.push(describeMove(metric, old, range));
  }
  const differences = [...fresh, ...conditions, ...lines.worse, ...lines.missing, ...resolved, ...lines.better];
  const decide = (): Comparison["change"] => {
    if (fresh.length > 0 || (worse.length > 0 && conditions.length === 0)) return "worse";
    if (worse.length + lines.missing.length > 0) return "incomparable";
    return resolved.length > 0 || (lines.better.length > 0 && conditions.length === 0) ? "better" : "same";
  };
  return { change: decide(), differences, worse };
}

/**
 * A kill costs nothing between two jobs, and a whole lease within one. Any commit changes how many timings hit a job, which moves the
 * typical value but neither end of the range. A longer lease moves an end too.
 *
 * The first lost or repeated unit has no floor. But a bug that needs luck moves between the rows, as a failure does. So once any row has
 * accepted such a count, another row is worse only if about half of its timings have one.
 */
function exceeds(
  now: Range,
  old: Range,
  { metric, margins }: { readonly metric: string; readonly margins: Margins },
): boolean {
  const growth = now.typical - old.typical;
  const own = parseMargin(margins.own[metric] ?? "", old.unit);
  if (own !== undefined) return growth > ("share" in own ? own.share * old.typical : own.amount);
  if (WORK_METRICS.includes(metric) && old.most === 0)
    return now.typical >= 1 / 2 || (now.most > 0 && margins.neverSeen?.includes(metric) === true);
  const margin = Math.max(findFloor(old.unit, margins), SHARE * old.typical);
  const hasMoved = now.most - old.most > margin || now.least - old.least > margin;
  return hasMoved && growth > Math.max(margin, (old.most - old.least) / 2);
}

/** The counts of work that no row has accepted. */
export function listNeverSeen(accepted: Accepted | undefined): string[] {
  const rows = [...(accepted?.values() ?? [])];
  return WORK_METRICS.filter((metric) => rows.every(({ metrics }) => (metrics[metric]?.most ?? 0) === 0));
}

function describeGrowth(metric: string, old: Range, now: Range): string {
  return old.typical === now.typical
    ? `${describeMove(metric, { ...old, typical: old.most }, { ...now, typical: now.most })} at its worst timing`
    : describeMove(metric, old, now);
}

function describeMove(metric: string, { typical: before }: Range, { typical: after, unit }: Range): string {
  // A multiple of a value near zero says nothing.
  const share =
    before === 0 || after > 100 * before
      ? ""
      : ` (${after > before ? "+" : "−"}${Math.round((100 * Math.abs(after - before)) / before)}%)`;
  return `${metric} ${formatAmount(before, unit)} → ${formatAmount(after, unit)}${unit === "requests" ? ` ${unit}` : ""}${share}`;
}

function listChangedConditions(accepted: Cost, now: Cost): string[] {
  const format = (value: string | number | undefined): string =>
    typeof value === "number" ? formatLength(value) : `"${value ?? "none"}"`;
  const isSame = (key: keyof Conditions): boolean =>
    key === "faults" ? areSameFaults(accepted.faults, now.faults) : accepted[key] === now[key];
  return (["load", "faults", "length"] as const).flatMap((key) =>
    isSame(key) ? [] : `the ${key} changed from ${format(accepted[key])} to ${format(now[key])}`,
  );
}
