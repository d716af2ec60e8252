// The summary chart of a run with faults: those faults, the leaders, what reacted, and the work that was done, on one axis.
import type { Activity } from "../../explain/service/activity.ts";
import { overlaps } from "../../explain/service/work-series.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import type { ComponentRow } from "../../lab/pack/page.ts";
import { maskKey } from "../../service/leases.ts";
import type { Interval } from "../../trace/annotations.ts";
import {
  findOverlap,
  labelMetric,
  listCostlyWork,
  nameWork,
  omitUsualDelay,
  selectOutageMetrics,
  withoutLabels,
  type Metrics,
} from "../../results/metrics.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import { formatDuration } from "../../text/units.ts";
import { formatCount, formatRounded, plural, shorten } from "../../text/words.ts";
import { describeCosts, describeOverlap } from "../../results/cost-words.ts";
import { WORK_METRICS } from "../../results/work-counts.ts";
import { numberRepeats } from "./distinct-names.ts";
import { foldWorkRows, type GlanceSources, type WorkRow } from "./glance-work.ts";
import type { FaultWindow, NodeLane, ReportModel } from "./model.ts";
import { bandsOf, stepAt } from "./state-at.ts";
import { splitKey } from "./state-looks.ts";
import type { StoryItem, Tone } from "./told-model.ts";
import { INFERRED_LEADER } from "./solo-bands.ts";
import type { Hold } from "../../explain/service/lock-periods.ts";

/** The first screen has no room for more rows of each kind. */
const FAULT_ROWS_MAX = 5;
const LOCK_ROWS_MAX = 2;
const OUTAGE_ROWS_MAX = 2;
const WORK_NAME_MAX = 40;
/** Times that differ by less than this share of the run look the same in the chart. */
const ALIKE_SHARE = 1 / 100;
/** A state that a node enters this often is counted, in place of a label on each band. */
const REPEATS_MIN = 3;

export interface GlanceBand extends Interval {
  /** The subject of its words, such as a node. */
  readonly node: string;
  readonly words: string;
  readonly tone?: Tone | "down";
  readonly record?: number;
}

export interface GlanceRow {
  readonly kind: "fault" | "leader" | "component" | "outage";
  readonly name: string;
  readonly bands: readonly GlanceBand[];
  /** True for faults that nothing shows to be a cause of the failure, beside one that it needs. */
  readonly isContext?: boolean;
  /** Words about all bands, in place of their own. */
  readonly caption?: string;
  /** Words such as `opens 7 times`, in place of those of a node's bands. */
  readonly repeats?: readonly { readonly node: string; readonly words: string }[] | undefined;
  /** The first step of the story about a component. */
  readonly step?: StoryItem | undefined;
}

export interface Glance {
  readonly rows: readonly GlanceRow[];
  readonly work: readonly WorkRow[];
  /** The work that was down for longest, with the metrics of the run, and then the other work that was down. */
  readonly outages: readonly GlanceRow[];
}

/** @returns `undefined` for a run without a fault or a wrong clock. */
export function foldGlance(sources: GlanceSources): Glance | undefined {
  const { result, model, activity, isBare } = sources;
  const causes = model.faults.length > 0 ? faultRows(result, model) : wrongClockRows(model);
  if (causes.length === 0) return undefined;
  const components = findRunCatalog(result).packs.flatMap(({ page }) => page?.components ?? []);
  const reactions = components
    .flatMap((component) => componentRow(component, model) ?? [])
    .sort((a, b) => (a.step?.number ?? model.story.length) - (b.step?.number ?? model.story.length));
  const locks = activity === undefined ? [] : lockRows(activity, reactions, isBare);
  const rows = [
    ...causes,
    ...leaderRows(model),
    ...twoLeaderRows(sources),
    ...processRows(model),
    ...reactions,
    ...locks,
  ];
  return {
    rows: withDistinctNames(rows),
    work: withDistinctNames(foldWorkRows(sources)),
    outages: withDistinctNames(outageRows(sources)),
  };
}

function withDistinctNames<Row extends { readonly name: string }>(rows: readonly Row[]): Row[] {
  const names = numberRepeats(rows.map(({ name }) => name));
  return rows.map((row, i) => ({ ...row, name: names[i] }));
}

/** Kinds of work that were down together are one outage. The first row says what the run has cost, as the console does. */
function outageRows({ result, outage, model, isBare }: GlanceSources): GlanceRow[] {
  const createRow = (name: string, intervals: readonly Interval[], caption: string): GlanceRow => ({
    kind: "outage",
    name,
    bands: toBands(intervals),
    caption,
  });
  const metrics = omitUsualDelay(selectOutageMetrics(result.metrics ?? {}));
  const reason = result.unmeasured?.["downtime"];
  if (Object.keys(metrics).length === 0)
    return reason === undefined ? [] : [createRow("Outage", [], isBare ? "not measured" : `not measured: ${reason}`)];
  const worst = metrics["downtime"]?.value === 0 ? [] : (outage?.downtime ?? []);

  // The names of work in the records have no masks, so they come from the result.
  const down = listCostlyWork(metrics["downtime"] ?? {}).slice(1);
  const others = (outage?.others ?? [])
    .map((intervals, i) => ({ intervals, work: isBare ? undefined : down[i] }))
    .filter(({ intervals }) => !looksAlike(intervals, worst, model.endTime));
  const alone = others.length > OUTAGE_ROWS_MAX ? OUTAGE_ROWS_MAX - 1 : others.length;
  const rows = others.slice(0, alone).map(({ intervals, work }) => {
    const length = intervals.reduce((sum, { from, to }) => sum + to - from, 0);
    const name = work === undefined ? "Outage" : `Outage of ${shorten(nameWork(...work), WORK_NAME_MAX)}`;
    return createRow(name, intervals, `down for ${formatRounded(length)}`);
  });
  const rest = others.slice(alone).map(({ intervals }) => intervals);
  return [
    createRow("Outage", worst, describeOutage(isBare ? withoutLabels(metrics) : metrics)),
    ...rows,
    ...(rest.length === 0 ? [] : [createRow("Other outages", rest.flat(), `${rest.length} more kinds of work`)]),
  ];
}

/** Two leaders have a row of their own. */
function describeOutage({ overlap, ...metrics }: Metrics): string {
  const counts = WORK_METRICS.flatMap((name) => {
    const { value = 0 } = metrics[name] ?? {};
    return value === 0
      ? []
      : `${labelMetric(name).replace(/^./, (letter) => letter.toUpperCase())}: ${formatCount(value)}.`;
  });
  const ofService = overlap?.nodes === undefined ? { overlap } : {};
  return [...describeCosts({ ...metrics, ...ofService }), ...counts].join(" ") || "none";
}

/** True if two rows would show the same bands. */
function looksAlike(some: readonly Interval[], others: readonly Interval[], endTime: Micros): boolean {
  const isNear = (a: Micros, b = Infinity): boolean => Math.abs(a - b) <= endTime * ALIKE_SHARE;
  return (
    some.length === others.length &&
    some.every(({ from, to }, i) => isNear(from, others[i]?.from) && isNear(to, others[i]?.to))
  );
}

function toBands(intervals: readonly Interval[]): GlanceBand[] {
  return intervals.map(({ from, to }) => ({ from, to, node: "", words: "" }));
}

/** The faults that the failure needs stand in front, and the rest of a storm behind them. */
function faultRows(result: RunResult, model: ReportModel): GlanceRow[] {
  const { needed = [], context = [], told = [] } = Object.groupBy(model.faults, ({ role }) => role ?? "told");
  if (context.length === 0) return groupFaults(model.faults, result, model);
  return [
    ...groupFaults(needed, result, model).map((row) => ({ ...row, name: row.name.replace(/^Fault/, "Needed") })),
    ...groupFaults(told, result, model),
    ...groupFaults(context, result, model).map((row) => ({
      ...row,
      name: row.name.replace(/^Fault/, "Context"),
      isContext: true,
    })),
  ];
}

/** Many faults share a row for each kind, and the last row takes the kinds that are left. */
function groupFaults(faults: readonly FaultWindow[], result: RunResult, model: ReportModel): GlanceRow[] {
  const groups = [...Map.groupBy(faults, ({ id, kind }) => (faults.length > FAULT_ROWS_MAX ? kind : id)).values()];
  if (groups.length > FAULT_ROWS_MAX) groups.push(groups.splice(FAULT_ROWS_MAX - 1).flat());
  return groups.map((group) => {
    const kinds = [...new Set(group.map(({ kind }) => kind))];
    const targets = [...new Set(group.map((fault) => describeFault(fault, result, model)))];
    const list = (kinds.length > 1 ? kinds : targets).filter((text) => text !== "").join(", ");
    return {
      kind: "fault",
      name: kinds.length > 1 ? "Other faults" : `Fault: ${kinds.join("")}`,
      bands: toBands(group.flatMap((fault) => fault.cuts ?? [fault])),
      caption: group.length > 1 ? `${plural(group.length, "fault")}${list === "" ? "" : `: ${list}`}` : list,
    };
  });
}

function describeFault(
  { id, kind, from, target, cuts, touched }: FaultWindow,
  result: RunResult,
  { nodes }: ReportModel,
): string {
  if (touched === 0) return `${target} (no effect)`.trim();
  if (cuts !== undefined) return `${target}, ${plural(cuts.length, "time")}`;
  const hit = result.faults.find((fault) => fault.id === id)?.groups.flat() ?? [];
  const lane = hit.length === 1 ? nodes.find((node) => node.id === hit[0]) : undefined;
  if (lane === undefined || (kind !== "skew" && kind !== "step")) return target;
  const shift = stepAt(lane.clock, from, 0) - stepAt(lane.clock, from - 1, 0);
  if (shift === 0) return target;
  return kind === "skew"
    ? describeOffset(lane.id, shift)
    : `${lane.id}: clock steps ${formatDuration(Math.abs(shift))} ${shift < 0 ? "back" : "forward"}`;
}

function describeOffset(node: string, offset: Micros): string {
  return `${node}: clock ${formatDuration(Math.abs(offset))} ${offset < 0 ? "behind" : "ahead"}`;
}

/** Without faults, only the `clock` of a node can make its time wrong, and does so for the whole run. */
function wrongClockRows({ nodes, endTime }: ReportModel): GlanceRow[] {
  const caption = nodes
    .flatMap(({ id, clock }) => (clock.value[0] ? describeOffset(id, clock.value[0]) : []))
    .join(", ");
  return caption === ""
    ? []
    : [{ kind: "fault", name: "Wrong clock", bands: toBands([{ from: 0, to: endTime }]), caption }];
}

/** One row for each cluster of several nodes that had a leader. */
function leaderRows({ nodes }: ReportModel): GlanceRow[] {
  const replicas = nodes.filter((lane) => nodes.some((other) => other !== lane && other.cluster === lane.cluster));
  const terms = replicas.flatMap((lane) =>
    bandsOf(lane).flatMap(({ from, to, tone, words }) =>
      tone === "leader"
        ? {
            from,
            to,
            cluster: lane.cluster,
            node: lane.id,
            words: words === INFERRED_LEADER ? "seems to lead" : "leads",
          }
        : [],
    ),
  );
  const clusters = Map.groupBy(terms, ({ cluster }) => cluster);
  return [...clusters].map(([name, bands]) => ({
    kind: "leader",
    name: clusters.size > 1 ? `Leader of ${name}` : "Leader",
    bands,
  }));
}

function twoLeaderRows({ twoLeaders = [], result }: GlanceSources): GlanceRow[] {
  const overlap = findOverlap(result.metrics);
  if (twoLeaders.length === 0 || overlap === undefined) return [];
  return [{ kind: "outage", name: "Two leaders", bands: toBands(twoLeaders), caption: describeOverlap(overlap) }];
}

/** The absences that the bar of a fault does not show already, such as a crash or the turns of a rolling restart. */
function processRows({ nodes, faults }: ReportModel): GlanceRow[] {
  const since = faults[0]?.from ?? 0;
  const bands = nodes.flatMap(({ id, process }) =>
    process
      .filter(({ from, to }) => from >= since && !faults.some((fault) => fault.from === from && fault.to === to))
      .map(({ from, to, kind }) => ({ from, to, node: id, words: `is ${kind}`, tone: "down" as const })),
  );
  return bands.length === 0 ? [] : [{ kind: "component", name: "Processes", bands }];
}

function componentRow(
  { name, state }: ComponentRow,
  { nodes, story, faults, endTime }: ReportModel,
): GlanceRow | undefined {
  const bands = state ? stateBands(nodes, state) : nodes.flatMap((lane) => clockBands(lane, endTime));
  // A long story leaves out lines, and a bare page has none.
  const trips = new Set(
    bands.flatMap(({ tone, from, record }) =>
      tone === "fence" && from >= (faults[0]?.from ?? Infinity) ? record : [],
    ),
  );
  const step = story.find(({ component }) => component === name) ?? story.find(({ record }) => trips.has(record));
  if (step === undefined && trips.size === 0) return undefined;
  return { kind: "component", name, bands, step, repeats: countRepeats(bands, state) };
}

function countRepeats(bands: readonly GlanceBand[], state: ComponentRow["state"]): GlanceRow["repeats"] {
  const { value = "", verb } = state?.repeated ?? {};
  const entered = bands.filter(({ words }) => verb !== undefined && words === state?.words[value]);
  return [...Map.groupBy(entered, ({ node }) => node)].flatMap(([node, { length }]) =>
    length < REPEATS_MIN ? [] : { node, words: `${verb ?? ""} ${formatCount(length)} times` },
  );
}

/** The instances of a single node, such as the backends of a balancer, go by their own names. */
function stateBands(nodes: readonly NodeLane[], { key, words }: NonNullable<ComponentRow["state"]>): GlanceBand[] {
  const tracks = nodes.flatMap(({ id, states }) =>
    states.flatMap((track) => (splitKey(track.key).kind === key ? { ...track, id } : [])),
  );
  const isByInstance = tracks.length > 1 && tracks.every(({ id }) => id === tracks[0]?.id);
  return tracks.flatMap((track) => {
    const node = isByInstance ? `${track.id}: ${splitKey(track.key).instance}` : track.id;
    return track.bands
      .filter(({ value }) => Object.hasOwn(words, value))
      .map(({ from, to, value, tone, record }) => ({ from, to, tone, record, node, words: words[value] ?? "" }));
  });
}

/** The locks of any library whose holders or servers had a fault, unless a component's row has their grants. */
function lockRows(activity: Activity, shown: readonly GlanceRow[], isBare: boolean): GlanceRow[] {
  const grants = new Set(shown.flatMap(({ bands }) => bands.map(({ record }) => record)));
  const isHit = (hold: Hold): boolean =>
    activity.faults.some((fault) => {
      const targets = fault.groups.flat();
      const { node, server, next } = hold.lease;
      // A fault between two grants may keep the next one from coming.
      const turn = { from: hold.from, to: next?.granted.time ?? activity.endTime };
      return (
        overlaps(turn, fault) &&
        (targets.length === 0 || server === "" || targets.includes(node) || targets.includes(server))
      );
    });
  return [...Map.groupBy(activity.holds, ({ lease }) => lease.family).values()]
    .filter((holds) => holds.some(isHit) && !holds.some(({ lease }) => grants.has(lease.granted.record)))
    .slice(0, LOCK_ROWS_MAX)
    .map((holds) => {
      const [{ lease }] = holds as [Hold];
      return {
        kind: "component",
        name: isBare ? "Lock" : `Lock ${maskKey({ ...lease, key: activity.quote(lease.key, 40) })}`,
        bands: holds.map(({ from, to, lease: { node } }) => ({
          from,
          to,
          node,
          words: "holds the lock",
          tone: "access",
        })),
      };
    });
}

/** The periods in which the wall clock of a node was off. A run with a stamp out of order has no such row. */
function clockBands({ id, clock }: NodeLane, endTime: Micros): GlanceBand[] {
  return Array.from(clock.value).flatMap((offset, i) => {
    return offset === 0
      ? []
      : { from: clock.at[i] ?? 0, to: clock.at[i + 1] ?? endTime, node: id, words: "stays in order" };
  });
}
