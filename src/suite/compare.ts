// Compares the cost of a row with its accepted cost: its failures, the metrics of each kind of work, and those of the components.
import { METRIC_UNITS, nameWork } from "../results/metrics.ts";
import { listWords } from "../text/words.ts";
import { areSameFaults, areSameLoads, listResizedGroups } from "./conditions.ts";
import { formatLength } from "./incidents/incident.ts";
import { formatAmount } from "./incidents/row-words.ts";
import { exceeds, findFloor, type Subject } from "./ranges.ts";
import { findWorkRenames } from "./renames.ts";
import { listRedefinedMetrics } from "./revisions.ts";
import type { Change, Cost, Margins, Move, Range, WorkCost } from "./suite.ts";
import { WORK_METRICS } from "../results/work-counts.ts";

/** Gaps that differ by less are those of the same work. */
const GAP_TOLERANCE = 0.05;
/** A cost that stays within this multiple of its margin is *narrow*. */
const NARROW_SLACK = 2;

export interface Comparison {
  readonly change: Extract<Change, "worse" | "incomparable" | "better" | "same">;
  readonly differences: readonly string[];
  /** The costs that are beyond their margins, from the largest growth. */
  readonly regressions: readonly Move[];
  /** The ids of the failures that are new, or have spread. */
  readonly worseFailures: readonly string[];
  /** Sentences about what was not compared, or has changed without being better or worse. Other rows may have the same. */
  readonly notices: readonly string[];
}

export interface CompareOptions {
  /** True if a timing has failed, or its outage has not ended. No cost of the row is then called better. */
  readonly isDoubtful?: boolean;
  /** Further metrics that the accepted results have measured in another way. */
  readonly redefined?: readonly string[];
}

/** An accepted range, and the one that has taken its place. */
interface Pair extends Subject {
  readonly work?: string;
  readonly formerWork?: string;
  readonly before: Range;
  readonly after: Range | undefined;
  /** True if the work now comes at another rate, so that a lower count is no gain. */
  readonly isRescaled?: boolean;
  /** The factor by which further replicas may raise the cost. */
  readonly growth?: number;
}

export function compareCosts(accepted: Cost, now: Cost, margins: Margins, options: CompareOptions = {}): Comparison {
  const redefined = [...listRedefinedMetrics(accepted.revision, now.revision), ...(options.redefined ?? [])];
  const fresh = now.fails.filter((id) => !accepted.fails.includes(id));
  const spread = listSpreadFailures(accepted, now);
  const resolved = accepted.fails.filter((id) => !now.fails.includes(id)).map((id) => `no longer fails: ${id}`);
  const conditions = listChangedConditions(accepted, now);

  const work = pairWork(accepted, now, margins);
  const pairs = [...work.pairs, ...pairOverall(accepted, now, { margins, hasSameWork: work.notices.length === 0 })];
  const compared = pairs.filter(({ metric }) => !redefined.includes(metric));
  const regressions = listMoves(
    compared,
    (pair, after) => exceeds(after, scale(pair.before, pair.growth ?? 1), pair) && !isShifted(pair, compared),
  );
  const gains = listMoves(compared, (pair, after) => isGain(pair, after, options));
  // Work that has stopped for good has no downtime to measure.
  const lacking = now.fails.length > 0 ? [] : compared.filter(({ after }) => after === undefined);
  const missing = [
    ...new Set(lacking.filter(isDemanded).map(({ metric }) => `${metric} is no longer measured`)),
    ...(work.hasLostAll && now.fails.length === 0 ? ["none of its accepted work is measured any more"] : []),
  ];

  const differences = [
    ...fresh.map((id) => `new failure: ${id}`),
    ...spread.map(({ text }) => text),
    ...conditions,
    ...regressions.map(describeMove),
    ...missing,
    ...resolved,
    ...gains.map(describeMove),
  ];
  const decide = (): Comparison["change"] => {
    if (fresh.length > 0) return "worse";
    if (regressions.length + spread.length > 0) return conditions.length === 0 ? "worse" : "incomparable";
    if (missing.length > 0) return "incomparable";
    return resolved.length > 0 || (gains.length > 0 && conditions.length === 0) ? "better" : "same";
  };
  const notices = [
    ...conditions.map((text) => `${text.replace(/^t/, "T")}.`),
    ...listChangedSettings(accepted, now),
    ...listResizedGroups(accepted, now).map(
      ({ group, before, after }) => `The replicas of ${group} changed from ${before} to ${after}.`,
    ),
    ...describeUncompared(accepted, now, redefined),
    ...work.notices,
    ...lacking.filter((pair) => !isDemanded(pair)).map(({ metric }) => `No longer measured: ${metric}.`),
  ];
  const worseFailures = [...fresh, ...spread.map(({ id }) => id)];
  return { change: decide(), differences, regressions, worseFailures, notices };
}

/** A component may be removed on purpose, so the loss of its metric is only listed, unless a margin names the metric. */
function isDemanded({ metric, work, margins }: Pair): boolean {
  return (
    work !== undefined ||
    margins.own[metric] !== undefined ||
    ["unserved", "lost", "repeated", "delay"].includes(metric)
  );
}

/**
 * The recovery is the part of the downtime that follows the fault. Under a flapping link, luck decides whether a pause after an error
 * falls before or after the last cut. So a longer recovery counts only if the work is also down for longer than luck explains.
 */
function isShifted({ metric, work, margins }: Pair, all: readonly Pair[]): boolean {
  if (metric !== "recovery" || margins.own[metric] !== undefined) return false;
  const downtime = all.find((other) => other.metric === "downtime" && other.work === work);
  if (work === undefined || downtime?.after === undefined) return false;
  const { least, typical, most } = downtime.before;
  return downtime.after.typical - typical <= Math.max(findFloor("us", downtime), (most - least) / 2);
}

function isGain(pair: Pair, after: Range, { isDoubtful = false }: CompareOptions): boolean {
  if (isDoubtful || pair.isRescaled === true || after.isOpen === true) return false;
  return exceeds({ ...pair.before, unit: after.unit }, after, pair);
}

function listMoves(pairs: readonly Pair[], hasMoved: (pair: Pair, after: Range) => boolean): Move[] {
  const moves = pairs.flatMap((pair): Move[] => {
    const { metric, work, formerWork, before, after, slack = 1 } = pair;
    if (after === undefined || !hasMoved(pair, after)) return [];
    // The first unit that a row loses or repeats is a fact, however few timings show it.
    const isFirstUnit = WORK_METRICS.includes(metric) && before.most === 0;
    const isNarrow = !isFirstUnit && !hasMoved({ ...pair, slack: slack * NARROW_SLACK }, after);
    const names = { metric, ...(work !== undefined && { work }), ...(formerWork !== undefined && { formerWork }) };
    return [{ ...names, before: { ...before, unit: after.unit }, after, ...(isNarrow && { isNarrow }) }];
  });
  return moves.sort((a, b) => weighMove(b) - weighMove(a));
}

/** Lost work matters most, then downtime, then any other time, and then a count. */
export function weighMove({ metric, before, after }: Move): number {
  const change = Math.abs(after.typical - before.typical);
  if (metric === "lost" || metric === "repeated") return 1e9 + change;
  if (after.unit !== "us") return change;
  return (metric === "downtime" ? 2e6 : 1e6) + change / 1e6;
}

function pairRanges(
  before: Cost["metrics"],
  after: Cost["metrics"],
  subject: Omit<Pair, "metric" | "before" | "after">,
): Pair[] {
  return Object.entries(before).map(([metric, range]) => {
    const own = after[metric];
    // A rule may have changed the unit of its metric.
    const isAlike = range.most === 0 || (own?.unit === "us") === (range.unit === "us");
    return { ...subject, metric, before: range, after: isAlike ? own : undefined };
  });
}

/** The metrics that belong to no kind of work. The sum of the unserved requests is compared too, while it is that of the same steps. */
function pairOverall(
  accepted: Cost,
  now: Cost,
  options: { readonly margins: Margins; readonly hasSameWork: boolean },
): Pair[] {
  const { margins, hasSameWork } = options;
  const parts = accepted.byWork && now.byWork ? Object.values(accepted.byWork) : [];
  const pairs = pairRanges(accepted.metrics, now.metrics, { margins }).filter(({ metric }) => {
    const count = parts.filter(({ metrics }) => metric in metrics).length;
    return count === 0 || (metric === "unserved" && count > 1 && hasSameWork);
  });
  // The metric of a component is a sum or a maximum over the nodes, so a third replica may raise it by half. It also changes which
  // replica meets the fault at which moment, and no further timing evens that out.
  const growth = Math.max(1, ...listResizedGroups(accepted, now).map(({ before, after }) => after / before));
  if (growth === 1) return pairs;
  return pairs.map((pair) => (pair.metric in METRIC_UNITS ? pair : { ...pair, growth, slack: NARROW_SLACK }));
}

function pairWork(
  accepted: Cost,
  now: Cost,
  margins: Margins,
): { pairs: Pair[]; notices: string[]; hasLostAll: boolean } {
  const { byWork: before } = accepted;
  const { byWork: after } = now;
  if (before === undefined || after === undefined) return { pairs: [], notices: [], hasLostAll: false };
  const renames = findWorkRenames(before, after);
  const kept = Object.entries(before).flatMap(([name, old]) => {
    const work = renames.get(name) ?? name;
    return Object.hasOwn(after, work) ? { work, name, old, own: after[work] as WorkCost } : [];
  });
  // A round with fewer steps sends each of them more often.
  const [step] = kept.filter(({ old }) => "unserved" in old.metrics);
  const isRescaled =
    step !== undefined && areSameLoads(accepted.load, now.load) && findChangedGap(step.old, step.own) > 0;
  const speedUp = isRescaled ? (step.old.gap ?? 1) / (step.own.gap ?? 1) : 1;
  const pairs = kept.flatMap(({ work, name, old, own }) => {
    const subject = {
      work,
      ...(name !== work && { formerWork: name }),
      margins,
      gap: own.gap,
      drift: findDrift(old, own),
    };
    return pairRanges(old.metrics, own.metrics, subject).map((pair) =>
      pair.before.unit === "us" || speedUp === 1
        ? pair
        : { ...pair, before: scale(pair.before, speedUp), isRescaled: true },
    );
  });
  const added = Object.keys(after).filter((work) => !kept.some((pair) => pair.work === work));
  // A timing that fails may not count its units of work.
  const removed = Object.keys(before).filter((work) => !renames.has(work) && !Object.hasOwn(after, work));
  const notices = [
    ...added.map((work) => `New work, judged by the rules alone: ${work}.`),
    ...[...renames].map(([old, work]) => `${work} is taken to be the renamed ${old}.`),
    ...(now.fails.length > 0 ? [] : removed).map((work) => `No longer measured: ${work}.`),
  ];
  return { pairs, notices, hasLostAll: kept.length === 0 && removed.length > 0 };
}

/** Work with a new rhythm may be a whole gap later, and work that comes at random as much as its gaps vary. */
function findDrift(old: WorkCost, now: WorkCost): number {
  return Math.max(findChangedGap(old, now), Math.min(now.jitter ?? 0, now.gap ?? 0));
}

function findChangedGap({ gap: before = 0 }: WorkCost, { gap: after = 0 }: WorkCost): number {
  return Math.abs(after - before) > GAP_TOLERANCE * before ? Math.max(before, after) : 0;
}

/** A slower load leaves the accepted counts as they are, since a timer may drive the work. */
function scale(range: Range, speedUp: number): Range {
  const raise = (value: number): number => Math.round(10 * value * Math.max(1, speedUp)) / 10;
  return { ...range, least: raise(range.least), typical: raise(range.typical), most: raise(range.most) };
}

/** The known failures that at least half of the timings more than before have. */
function listSpreadFailures(accepted: Cost, now: Cost): { readonly id: string; readonly text: string }[] {
  const { timings: oldTimings = 1 } = accepted;
  const { timings = 1 } = now;
  return Object.entries(accepted.failedTimings ?? {}).flatMap(([id, before]) => {
    const after = now.failedTimings?.[id] ?? 0;
    const hasSpread = 2 * (after * oldTimings - before * timings) >= timings * oldTimings;
    return hasSpread
      ? { id, text: `known failure at ${after} of ${timings} timings, and at ${before} of ${oldTimings} before: ${id}` }
      : [];
  });
}

/** `downtime 3 s → 20 s (+567%) for POST /usage to billing` */
export function describeMove(move: Move): string {
  const { metric, work, before, after } = move;
  const subject = work === undefined ? "" : ` for ${nameWork(work, after)}`;
  if (before.isOpen === true || after.isOpen === true)
    return `${metric} ${formatTypical(before)} → ${formatTypical(after)}${subject}`;
  const { from, to, isAtWorst } = findShownValues(move);
  // A multiple of a value near zero says nothing.
  const share =
    from === 0 || to > 100 * from
      ? ""
      : ` (${to > from ? "+" : "−"}${Math.round((100 * Math.abs(to - from)) / from)}%)`;
  const amounts = `${formatAmount(from, after.unit)} → ${formatAmount(to, after.unit)}`;
  const unit = after.unit === "requests" ? " requests" : "";
  return `${metric} ${amounts}${unit}${share}${isAtWorst ? " at its worst timing" : ""}${subject}`;
}

/** The typical values, unless only the greatest value has moved, or a typical timing has only a fraction of a lost unit. */
export function findShownValues({ before, after }: Move): { from: number; to: number; isAtWorst: boolean } {
  const isFraction =
    after.unit === "count" && Math.max(before.typical, after.typical) < 1 && before.most !== after.most;
  const key = before.typical === after.typical || isFraction ? "most" : "typical";
  return { from: before[key], to: after[key], isAtWorst: key === "most" };
}

function formatTypical({ typical, unit, isOpen }: Range): string {
  return isOpen === true ? "without end" : formatAmount(typical, unit);
}

function listChangedConditions(accepted: Cost, now: Cost): string[] {
  const format = (value: string | number | undefined): string =>
    typeof value === "number" ? formatLength(value) : `"${value ?? "none"}"`;
  const isSame = {
    load: areSameLoads(accepted.load, now.load),
    faults: areSameFaults(accepted.faults, now.faults),
    length: accepted.length === now.length,
  };
  return (["load", "faults", "length"] as const).flatMap((key) =>
    isSame[key] ? [] : `the ${key} changed from ${format(accepted[key])} to ${format(now[key])}`,
  );
}

/** These change what the comparison can find, and not what a fault costs. Version 1 does not store them. */
function listChangedSettings(accepted: Cost, now: Cost): string[] {
  if (accepted.revision === undefined || now.revision === undefined) return [];
  const names = { margin: "The margins", checks: "The checks", timings: "The timings" };
  return (["margin", "checks", "timings"] as const).flatMap((key) =>
    accepted[key] === now[key]
      ? []
      : `${names[key]} changed from ${accepted[key] ?? "the default"} to ${now[key] ?? "the default"}.`,
  );
}

function describeUncompared(accepted: Cost, now: Cost, redefined: readonly string[]): string[] {
  const isOlder = (accepted.revision ?? 0) !== (now.revision ?? 0);
  const lacking = Object.keys(now.metrics).filter((metric) => !(metric in accepted.metrics));
  if (isOlder) {
    const metrics = Object.keys(now.metrics).filter((metric) => redefined.includes(metric) || lacking.includes(metric));
    return metrics.length === 0
      ? []
      : [`Another version of Faultline accepted these results, so not compared: ${listWords(metrics)}.`];
  }
  const parts = [...Object.values(accepted.byWork ?? {}), ...Object.values(now.byWork ?? {})];
  const fresh = lacking.filter((metric) => !parts.some(({ metrics }) => metric in metrics));
  return fresh.map((metric) => `Measured, but not yet accepted, and so not compared: ${metric}.`);
}
