// Compares the cost of a row with its accepted cost: its failures, the metrics of each kind of work, and those of the components.
import { isDamage } from "../results/damage.ts";
import { labelMetric, METRIC_UNITS, nameWork, type MetricDefinition } from "../results/metrics.ts";
import { areSameFaults, areSameLoads, listResizedGroups } from "./conditions.ts";
import { formatLength } from "./incidents/incident.ts";
import { formatAmount, formatCost } from "./incidents/row-words.ts";
import { listKnownFailures } from "./known-failures.ts";
import { exceeds, findLimit, judgeRange, type Subject } from "./ranges.ts";
import { findWorkRenames } from "./renames.ts";
import { findRedefinition, type Revision } from "./revisions.ts";
import type { Change, Cost, Margins, Move, Range, WorkCost } from "./suite.ts";

/** Gaps that differ by less are those of the same work. */
const GAP_TOLERANCE = 0.05;
const UPGRADE_DOUBT =
  "another release of Faultline measured the accepted cost in another way; --base tells whether your change is the cause";

export interface Comparison {
  readonly change: Extract<Change, "worse" | "incomparable" | "better" | "same">;
  readonly differences: readonly string[];
  /** Those of the differences that are for the better. */
  readonly gains: readonly string[];
  /** True if a cost has fallen only to what some accepted timings had too, so that luck may explain that gain. */
  readonly hasNarrowGain: boolean;
  /** The costs that are beyond their margins, from the largest growth. */
  readonly regressions: readonly Move[];
  /** The costs that exceed their limits at too few timings to be worse. */
  readonly rare: readonly Move[];
  /** If only a change of Faultline keeps the row from being worse: the metrics and the known failures that have grown. */
  readonly uncompared: readonly string[];
  /** The ids of the failures that are new, or have spread. */
  readonly worseFailures: readonly string[];
  /** Sentences about what was not compared, or has changed without being better or worse. Other rows may have the same. */
  readonly notices: readonly string[];
}

export interface CompareOptions {
  /** True if a timing has failed, or its outage has not ended. No cost of the row is then called better. */
  readonly isDoubtful?: boolean;
  /** The known failures that go beyond what was accepted. */
  readonly grown?: readonly { readonly id: string; readonly text: string }[];
  /** Sentences about failures that the accepted results may or may not have had. */
  readonly doubts?: readonly string[];
  /** The name of the row, which a release between the two sides may have changed. */
  readonly row?: string;
  /** Default: those of this release. */
  readonly revisions?: readonly Revision[] | undefined;
  /** Of the metrics that packs and rules have added, for their titles. */
  readonly definitions?: ReadonlyMap<string, MetricDefinition> | undefined;
}

/** An accepted range, and the one that has taken its place. */
interface Pair extends Subject {
  readonly work?: string;
  readonly formerWork?: string;
  readonly before: Range;
  readonly after: Range | undefined;
  /** True if the work now comes at another rate, so that a lower count is no gain. */
  readonly isRescaled?: boolean;
  /** What stands for the accepted range, after a change of the scenario that a notice names. Default: `before`. */
  readonly allowed?: Range;
}

export function compareCosts(accepted: Cost, now: Cost, margins: Margins, options: CompareOptions = {}): Comparison {
  const redefinition = findRedefinition(options.row ?? "", [accepted.revision, now.revision], options.revisions);
  const isRedefined = ({ metric }: Pick<Move, "metric">): boolean =>
    redefinition.isRowChanged || redefinition.metrics.includes(metric);
  const fresh = now.fails.filter((id) => !listKnownFailures(accepted).includes(id));
  const { doubts = [] } = options;
  const spread = [...listSpreadFailures(accepted, now), ...(options.grown ?? [])];
  const resolved = accepted.fails.filter((id) => !now.fails.includes(id)).map((id) => `no longer fails: ${id}`);
  const conditions = listChangedConditions(accepted, now);

  const work = pairWork(accepted, now, margins);
  const overall = pairOverall(accepted, now, { margins, hasSameSteps: work.hasSameSteps });
  const pairs = allowForReplicas([...work.pairs, ...overall], accepted, now);
  const list = (hasMoved: (pair: Pair, after: Range) => boolean): Move[] =>
    listMoves(pairs, hasMoved).map((move) => ({ ...move, label: labelMetric(move.metric, options.definitions) }));
  const regressions = list((pair, after) => judgeRange(after, findAllowed(pair), pair) === "worse");
  const rare = list((pair, after) => judgeRange(after, findAllowed(pair), pair) === "rare");
  const lowered = list((pair, after) => !isRedefined(pair) && isGain(pair, after, options));
  const gains = [...resolved, ...lowered.map(describeMove)];
  const hasNarrowGain = lowered.some(({ before, after }) => before.least <= after.most);
  // Work that has stopped for good has no downtime to measure, and its timing may not count its units.
  const isWhole = now.fails.every(isDamage);
  const lacking = !isWhole ? [] : pairs.filter(({ after }) => after === undefined);
  const removed = (isWhole ? work.removed : []).map((name) => `${name} is no longer measured`);
  const missing = [
    ...new Set(lacking.filter(isDemanded).map(({ metric }) => `${metric} is no longer measured`)),
    // A release that runs a row in another way may also measure other work.
    ...(redefinition.isRowChanged ? [] : removed),
  ];

  const hasGrown = regressions.length + spread.length > 0;
  const mayBeOfUpgrade = regressions.every(isRedefined) && (spread.length === 0 || redefinition.isRowChanged);
  const needsBase = hasGrown && mayBeOfUpgrade && fresh.length + conditions.length === 0;
  const grown = [...regressions.map(({ metric }) => metric), ...spread.map(({ id }) => id)];

  const differences = [
    ...fresh.map((id) => `new failure: ${id}`),
    ...spread.map(({ text }) => text),
    ...doubts,
    ...conditions,
    ...regressions.map(describeMove),
    ...(needsBase ? [UPGRADE_DOUBT] : []),
    ...missing,
    ...gains,
  ];
  const decide = (): Comparison["change"] => {
    if (fresh.length > 0) return "worse";
    if (hasGrown) return conditions.length === 0 && !needsBase ? "worse" : "incomparable";
    if (missing.length + doubts.length > 0) return "incomparable";
    return resolved.length > 0 || (lowered.length > 0 && conditions.length === 0) ? "better" : "same";
  };
  const notices = [
    ...conditions.map((text) => `${text.replace(/^t/, "T")}.`),
    ...listChangedSettings(accepted, now),
    ...listResizedGroups(accepted, now).map(
      ({ group, before, after }) => `The replicas of ${group} changed from ${before} to ${after}.`,
    ),
    ...describeUnaccepted(accepted, now),
    ...work.notices,
    ...(redefinition.isRowChanged ? removed.map((text) => `${text}.`) : []),
    ...work.rhythms,
    ...lacking.filter((pair) => !isDemanded(pair)).map(({ metric }) => `No longer measured: ${metric}.`),
  ];
  const worseFailures = [...new Set([...fresh, ...spread.map(({ id }) => id)])];
  const uncompared = needsBase ? [...new Set(grown)] : [];
  return { change: decide(), differences, gains, hasNarrowGain, regressions, rare, uncompared, worseFailures, notices };
}

/** A component may be removed on purpose, so the loss of its metric is only listed, unless a margin names the metric. */
function isDemanded({ metric, work, margins }: Pair): boolean {
  return (
    work !== undefined ||
    margins.own[metric] !== undefined ||
    ["unserved", "lost", "repeated", "delay"].includes(metric)
  );
}

function findAllowed({ before, allowed = before }: Pair): Range {
  return allowed;
}

/** The rule with its sides exchanged. The accepted side may have had more timings, so its highest value says nothing. */
function isGain(pair: Pair, after: Range, { isDoubtful = false }: CompareOptions): boolean {
  if (isDoubtful || pair.isRescaled === true || after.isOpen === true) return false;
  const { before } = pair;
  return exceeds({ ...before, most: before.typical, high: before.typical, unit: after.unit }, after, pair);
}

function listMoves(pairs: readonly Pair[], hasMoved: (pair: Pair, after: Range) => boolean): Move[] {
  const moves = pairs.flatMap((pair): Move[] => {
    const { metric, work, formerWork, before, after } = pair;
    if (after === undefined || !hasMoved(pair, after)) return [];
    const limit = findLimit({ ...findAllowed(pair), unit: after.unit }, pair);
    const isNarrow = after.typical <= limit && pair.margins.neverSeen?.includes(metric) !== true;
    const names = { metric, ...(work !== undefined && { work }), ...(formerWork !== undefined && { formerWork }) };
    return [{ ...names, before: { ...before, unit: after.unit }, after, limit, ...(isNarrow && { isNarrow }) }];
  });
  return moves.sort((a, b) => weighMove(b) - weighMove(a));
}

/** Lost work matters most, then downtime, then any other time, and then a count. */
export function weighMove(move: Move): number {
  const { metric, after } = move;
  const { from, to } = findShownValues(move);
  const change = Math.abs(to - from);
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
  options: { readonly margins: Margins; readonly hasSameSteps: boolean },
): Pair[] {
  const { margins, hasSameSteps } = options;
  const parts = accepted.byWork && now.byWork ? Object.values(accepted.byWork) : [];
  return pairRanges(accepted.metrics, now.metrics, { margins }).filter(({ metric }) => {
    const count = parts.filter(({ metrics }) => metric in metrics).length;
    return count === 0 || (metric === "unserved" && count > 1 && hasSameSteps);
  });
}

/**
 * A further replica changes which replica and which step meet the fault. So the worst accepted time of any step may become the usual
 * one of each. The metric of a component is a sum or a maximum over the nodes, so a third replica may raise it by half, and so may the
 * time in which a balancer tries its replicas. What was zero has no such share, as with a clock's lead that two replicas never showed.
 */
function allowForReplicas(pairs: readonly Pair[], accepted: Cost, now: Cost): readonly Pair[] {
  const growth = Math.max(1, ...listResizedGroups(accepted, now).map(({ before, after }) => after / before));
  if (growth === 1) return pairs;
  const steps = Object.values(accepted.byWork ?? {}).filter(({ metrics }) => "unserved" in metrics);
  const allow = (pair: Pair, most: number): Pair => ({
    ...pair,
    allowed: scale({ ...pair.before, typical: most, most }, growth),
  });
  return pairs.map((pair) => {
    const { metric, before, work, formerWork = work ?? "" } = pair;
    const isTime = pair.after?.unit === "us";
    if (!(metric in METRIC_UNITS)) return allow(pair, before.most === 0 && isTime ? Infinity : before.most);
    if (!isTime || !steps.includes(accepted.byWork?.[formerWork] as WorkCost)) return pair;
    return allow(pair, Math.max(findAllowed(pair).most, ...steps.map(({ metrics }) => metrics[metric]?.most ?? 0)));
  });
}

function pairWork(
  accepted: Cost,
  now: Cost,
  margins: Margins,
): { pairs: Pair[]; notices: string[]; rhythms: string[]; removed: string[]; hasSameSteps: boolean } {
  const { byWork: before } = accepted;
  const { byWork: after } = now;
  if (before === undefined || after === undefined)
    return { pairs: [], notices: [], rhythms: [], removed: [], hasSameSteps: true };
  const renames = findWorkRenames(before, after);
  const kept = Object.entries(before).flatMap(([name, old]) => {
    const work = renames.get(name) ?? name;
    return Object.hasOwn(after, work) ? { work, name, old, own: after[work] as WorkCost } : [];
  });
  // A round with fewer steps sends each of them more often.
  const [step] = kept.filter(({ old }) => "unserved" in old.metrics);
  const isRescaled = step !== undefined && areSameLoads(accepted.load, now.load) && hasNewGap(step.old, step.own);
  const speedUp = isRescaled ? (step.old.gap ?? 1) / (step.own.gap ?? 1) : 1;
  const pairs = kept.flatMap(({ work, name, old, own }) => {
    const subject = { work, ...(name !== work && { formerWork: name }), margins, gap: own.gap };
    const pairs = pairRanges(old.metrics, own.metrics, subject);
    if (!isRescaled) return pairs;
    // The workload shows the start and the end of an outage only at its next request.
    const delay = "unserved" in old.metrics ? Math.max(old.gap ?? 0, own.gap ?? 0) : 0;
    return pairs.map((pair) =>
      pair.before.unit === "us"
        ? { ...pair, allowed: { ...pair.before, typical: pair.before.typical + delay, most: pair.before.most + delay } }
        : { ...pair, before: scale(pair.before, speedUp), isRescaled: true },
    );
  });
  const rhythms = kept.flatMap(({ work, old, own }) => {
    const isStep = "unserved" in old.metrics;
    if (isStep ? !isRescaled : !hasNewGap(old, own) || own.jitter !== undefined) return [];
    const [before, after] = [old, own].map(({ gap = 0 }) => formatAmount(gap, "us"));
    const change = `comes every ${after} instead of every ${before}`;
    return isStep ? `Each step ${change}, so its times may grow by that much.` : `${work} ${change}.`;
  });
  const added = Object.keys(after).filter((work) => !kept.some((pair) => pair.work === work));
  const removed = Object.keys(before).filter((work) => !renames.has(work) && !Object.hasOwn(after, work));
  const notices = [
    ...added.map((work) => `New work, judged by the rules alone: ${work}.`),
    ...[...renames].map(([old, work]) => `${work} is taken to be the renamed ${old}.`),
  ];
  const changed = [...added.map((work) => after[work]), ...removed.map((work) => before[work])];
  const hasSameSteps = changed.every((cost) => cost?.metrics["unserved"] === undefined);
  return { pairs, notices, rhythms: [...new Set(rhythms)], removed, hasSameSteps };
}

export function hasNewGap({ gap: before = 0 }: WorkCost, { gap: after = 0 }: WorkCost): boolean {
  return before > 0 && after > 0 && Math.abs(after - before) > GAP_TOLERANCE * before;
}

/**
 * Raises accepted values in proportion to a faster load or a larger group. It never lowers them: work that a timer
 * drives fails as often under a slower load, and would then look worse.
 */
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
  const { metric, label = labelMetric(metric), work, before, after } = move;
  const subject = work === undefined ? "" : ` for ${nameWork(work, after)}`;
  if (before.isOpen === true || after.isOpen === true)
    return `${label} ${formatTypical(before)} → ${formatTypical(after)}${subject}`;
  const { from, to, isTypical } = findShownValues(move);
  // A multiple of a value near zero says nothing.
  const share =
    from === 0 || to > 100 * from
      ? ""
      : ` (${to > from ? "+" : "−"}${Math.round((100 * Math.abs(to - from)) / from)}%)`;
  const amounts = `${formatCost(metric, from, after.unit)} → ${formatCost(metric, to, after.unit)}`;
  const ending = after.hasGivenUp === true && !isTypical ? ", and then the client gave up" : "";
  return `${label} ${amounts}${share}${isTypical ? " at a typical timing" : ""}${subject}${ending}`;
}

/** The highest values, as in the table. If only the cheaper timings have moved, the typical ones. */
export function findShownValues({ before, after, limit = 0 }: Move): { from: number; to: number; isTypical: boolean } {
  const hasGrown = after.typical >= before.typical || (limit > 0 && after.most > limit);
  const margin = Math.max(0, limit - before.most);
  const isTypical = hasGrown ? after.most <= limit && before.least < before.most : after.most >= before.most - margin;
  const key = isTypical ? "typical" : "most";
  return { from: before[key], to: after[key], isTypical };
}

function formatTypical({ typical, unit, isOpen }: Range): string {
  return isOpen === true ? "without end" : formatAmount(typical, unit);
}

function listChangedConditions(accepted: Cost, now: Cost): string[] {
  const format = (cost: Cost, key: "load" | "faults" | "length"): string => {
    const value = cost[key];
    return typeof value === "number" ? formatLength(value, cost.lengthMax) : `"${value ?? "none"}"`;
  };
  const isSame = {
    load: areSameLoads(accepted.load, now.load),
    faults: areSameFaults(accepted.faults, now.faults),
    length: accepted.length === now.length && accepted.lengthMax === now.lengthMax,
  };
  return (["load", "faults", "length"] as const).flatMap((key) =>
    isSame[key] ? [] : `the ${key} changed from ${format(accepted, key)} to ${format(now, key)}`,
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

function describeUnaccepted(accepted: Cost, now: Cost): string[] {
  const known = [accepted, ...Object.values(accepted.byWork ?? {}), ...Object.values(now.byWork ?? {})];
  const fresh = Object.keys(now.metrics).filter((metric) => !known.some(({ metrics }) => metric in metrics));
  return fresh.map((metric) => `Measured, but not yet accepted, and so not compared: ${metric}.`);
}
