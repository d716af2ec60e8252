// The layout of version 2 of the accepted results, between the rows of a suite and the plain values of the YAML file.
//
// Each row knows all that it has measured, and under which settings. Written out, that would bury the costs. So the head of the file has
// what the rows share, and a row has only its costs above 0 and what sets it apart:
//
//   timings: 8
//   work:
//     POST /orders: { step: 1, every: 1s, metrics: [downtime, unserved] }
//   rows:
//     redis is down:
//       work:
//         POST /orders:
//           downtime: [5s, 5.2s, 6s]
//
// This row has also measured `unserved`, as 0. A row that could not measure it would have `unmeasured: [unserved]`.
// A row without any costs, as that of storms, has `unmeasured: all`.
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { durationSchema } from "../sim/faults/units.ts";
import { PROMISES } from "../history/promises/names.ts";
import { listMetricUnits } from "../results/metrics.ts";
import { byCodeUnit } from "../data/plain.ts";
import { formatDuration, parseDuration } from "../text/units.ts";
import { FAULT_CLASSES } from "../examine/failure/fault-needs.ts";
import { ALWAYS_JUDGED, CRASH_RULES } from "../results/findings.ts";
import { ASSERTIONS_HOLD } from "../results/properties.ts";
import { REVISION_OF_SITES } from "./revisions.ts";
import { createRange } from "./ranges.ts";
import type { Accepted, Cost, Range, Settings, WorkCost } from "./suite.ts";

const ENDLESS = "never ends";
const RANGE_TEXT = "three rising counts or durations, such as [1s, 1.5s, 4s]";
const LENGTH_TEXT = "a duration, or two rising ones, such as [30s, 45s]";
const SETTINGS = ["faultline", "revision", "timings", "checks", "margin", "nodes", "promises", "writers"] as const;
/** A row has this in place of a setting that the head has and the row lacks. */
const DEFAULT = "default";

const rangesSchema = z.record(
  z.string(),
  z.unknown().refine((range) => parseRange(range) !== undefined, { error: RANGE_TEXT }),
);
const conditions = { length: durationSchema().optional(), load: z.string().optional(), faults: z.string().optional() };
const lengthSchema = z
  .union([durationSchema(), z.tuple([durationSchema({ min: 1 }), durationSchema()])], { error: LENGTH_TEXT })
  .refine((length) => typeof length === "number" || length[0] <= length[1], { error: LENGTH_TEXT });
const settings = {
  faultline: z.string().optional(),
  revision: z.int().min(0).optional(),
  timings: z.int().min(1).optional(),
  checks: z.string().optional(),
  margin: z.string().optional(),
  nodes: z.record(z.string(), z.int().min(0)).or(z.literal(DEFAULT)).optional(),
  promises: z.array(z.enum(PROMISES)).or(z.literal(DEFAULT)).optional(),
  writers: z.record(z.string(), z.literal("one")).or(z.literal(DEFAULT)).optional(),
};

const failureSchema = z.strictObject({
  id: z.string(),
  timings: z.int().min(1).optional(),
  under: z.array(z.enum(FAULT_CLASSES)).optional(),
  amount: z.number().min(1).optional(),
});

export const version1Schema = z.strictObject({
  version: z.literal(1),
  rows: z.record(
    z.string(),
    z.strictObject({ ...conditions, fails: z.array(z.string()).default([]), metrics: rangesSchema }),
  ),
});

export const version2Schema = z.strictObject({
  version: z.literal(2),
  ...settings,
  metrics: z.array(z.string()).default([]),
  faultless: rangesSchema.optional(),
  reached: z.array(z.string()).optional(),
  work: z
    .record(
      z.string(),
      z.strictObject({
        step: z.int().min(1).optional(),
        every: durationSchema().optional(),
        metrics: z.array(z.string()),
      }),
    )
    .default({}),
  rows: z.record(
    z.string(),
    z.strictObject({
      ...conditions,
      length: lengthSchema.optional(),
      ...settings,
      /** Of a row that an update of other rows has carried over from version 1. */
      version: z.literal(1).optional(),
      fails: z.array(failureSchema).default([]),
      unmeasured: z.union([z.array(z.string()), z.literal("all")]).default([]),
      metrics: rangesSchema.default({}),
      work: z.record(z.string(), rangesSchema).default({}),
    }),
  ),
});

type File = z.output<typeof version2Schema>;

export function readVersion1({ rows }: z.output<typeof version1Schema>): Accepted {
  return new Map(
    Object.entries(rows).map(([name, row]) => [name, upgradeFailures({ ...row, metrics: parseRanges(row.metrics) })]),
  );
}

export function readVersion2(file: File): Accepted {
  return new Map(Object.entries(file.rows).map(([name, row]) => [name, upgradeFailures(readRow(row, file))]));
}

/** A failure saved other rules their further runs, but these need none. */
const EAGER_RULES = [...CRASH_RULES, ASSERTIONS_HOLD, "finally", "expect"];

/** An older row has only the first violation of each rule, often without its site. */
function upgradeFailures(cost: Cost): Cost {
  if (cost.fails.length === 0 || (cost.revision ?? 0) >= REVISION_OF_SITES) return cost;
  const rules = cost.fails.map((id) => id.replace(/: .*/s, ""));
  // The exit of a handler of uncaught errors was no crash.
  const hidden = rules.includes("no-failed-exit") ? [...rules, ALWAYS_JUDGED] : rules;
  return { ...cost, rough: { rules: hidden, eagerRules: EAGER_RULES } };
}

function readRow(row: File["rows"][string], head: File): Cost {
  const { load, faults, unmeasured } = row;
  const [length, lengthMax] = [row.length].flat();
  const common = { ...omitAbsent({ length, lengthMax, load, faults }), fails: row.fails.map(({ id }) => id) };
  if (row.version === 1) return { ...common, metrics: parseRanges(row.metrics) };

  const withZeros = (listed: readonly string[], written: Record<string, unknown>, work?: string): Cost["metrics"] => {
    const isMeasured = (metric: string): boolean =>
      unmeasured !== "all" && !listSpellings(metric, work).some((text) => unmeasured.includes(text));
    const zeros = listed.filter(isMeasured).map((metric): [string, Range] => {
      return [metric, createRange([0], listMetricUnits().get(metric) ?? "count")];
    });
    return { ...Object.fromEntries(zeros), ...parseRanges(written) };
  };
  const byWork = [...new Set([...Object.keys(head.work), ...Object.keys(row.work)])].flatMap(
    (work): [string, WorkCost][] => {
      const metrics = withZeros(head.work[work]?.metrics ?? [], row.work[work] ?? {}, work);
      return Object.keys(metrics).length === 0
        ? []
        : [[work, { ...omitAbsent({ gap: head.work[work]?.every, step: head.work[work]?.step }), metrics }]];
    },
  );
  const own = SETTINGS.map((key) => [key, row[key] === DEFAULT ? undefined : (row[key] ?? head[key])] as const);
  const counts = row.fails.flatMap(({ id, timings }) => (timings === undefined ? [] : [[id, timings] as const]));
  const scopes = row.fails.flatMap(({ id, under, amount }) =>
    (under ?? amount) === undefined ? [] : [[id, { under, amount }] as const],
  );
  return {
    ...common,
    ...(omitAbsent(Object.fromEntries(own)) as Settings),
    metrics: withZeros(head.metrics, row.metrics),
    ...(head.faultless && { faultless: parseRanges(head.faultless) }),
    ...(head.reached && { reached: head.reached }),
    byWork: Object.fromEntries(byWork),
    failedTimings: Object.fromEntries(counts),
    ...(scopes.length > 0 && { failureScopes: Object.fromEntries(scopes) }),
  };
}

/** The ways in which `unmeasured` names a cost, from the widest. */
function listSpellings(metric: string, work: string | undefined): string[] {
  return work === undefined ? [metric] : [metric, work, `${metric} of ${work}`];
}

function parseRanges(written: Record<string, unknown>): Cost["metrics"] {
  return Object.fromEntries(
    Object.entries(written).map(([metric, range]) => [metric, parseRange(range, metric) as Range]),
  );
}

function parseRange(written: unknown, metric = ""): Range | undefined {
  if (written === ENDLESS) return { ...createRange([0], "us"), isOpen: true };
  if (!Array.isArray(written) || written.length !== 3) return undefined;
  const ofNumbers = metric === "unserved" ? "requests" : "count";
  const unit = written.every((value) => typeof value === "number") ? ofNumbers : "us";
  const read = (value: unknown): number => (typeof value === "string" ? (parseDuration(value) ?? NaN) : NaN);
  const [least = NaN, typical = NaN, most = NaN] = unit === "us" ? written.map(read) : (written as number[]);
  return least >= 0 && typical >= least && most >= typical && most < Infinity
    ? { unit, least, typical, most }
    : undefined;
}

/** One metric of one kind of work, or of none. */
interface Slot {
  readonly metric: string;
  readonly work: string | undefined;
}

/** Maps keep the sorted order, also of names that are numbers. */
export function layOutVersion2(accepted: Accepted): object {
  const current = [...accepted.values()].filter(({ byWork }) => byWork !== undefined);
  const shared = Object.fromEntries(
    SETTINGS.map((key) => [key, findCommonest(current.map((cost) => cost[key]))]),
  ) as Settings;
  const slots = [...new Map(current.flatMap(listSlots).map((slot) => [nameSlot(slot), slot])).values()];
  const listMetrics = (work: string | undefined): string[] =>
    slots.flatMap((slot) => (slot.work === work ? slot.metric : [])).sort(byCodeUnit);
  const work = [...new Set(slots.flatMap((slot) => slot.work ?? []))].map((name): [string, object] => {
    const gap = findCommonest(current.flatMap(({ byWork }) => byWork?.[name]?.gap ?? []));
    const step = findCommonest(current.flatMap(({ byWork }) => byWork?.[name]?.step ?? []));
    return [name, { step, every: gap === undefined ? undefined : formatDuration(gap), metrics: listMetrics(name) }];
  });
  return {
    version: 2,
    ...shared,
    metrics: omitEmpty(listMetrics(undefined)),
    faultless: formatRanges(Object.entries(findCommonest(current.map((cost) => cost.faultless)) ?? {})),
    reached: findCommonest(current.map((cost) => cost.reached)),
    work: toSortedMap(work),
    rows: toSortedMap([...accepted].map(([name, cost]) => [name, layOutRow(cost, { shared, slots })])) ?? {},
  };
}

function layOutRow(cost: Cost, head: { readonly shared: Settings; readonly slots: readonly Slot[] }): object {
  const { load, faults, fails, failedTimings, failureScopes, metrics, byWork } = cost;
  const common = {
    length: layOutLength(cost),
    load,
    faults,
    fails: omitEmpty(
      fails.toSorted(byCodeUnit).map((id) => ({ id, timings: failedTimings?.[id], ...failureScopes?.[id] })),
    ),
  };
  if (byWork === undefined) return { version: 1, ...common, metrics: formatRanges(Object.entries(metrics)) };

  const own = SETTINGS.flatMap((key) =>
    isDeepStrictEqual(cost[key], head.shared[key]) ? [] : [[key, cost[key] ?? DEFAULT] as const],
  );
  const hasCost = ([, { most, isOpen }]: [string, Range]): boolean => most > 0 || isOpen === true;
  const costly = Object.entries(byWork).flatMap(([work, part]): [string, Map<string, unknown>][] => {
    const ranges = formatRanges(Object.entries(part.metrics).filter(hasCost));
    return ranges === undefined ? [] : [[work, ranges]];
  });
  // The sum over all steps says more than its parts only if it has several.
  const isSum = (metric: string): boolean =>
    metric === "unserved" && costly.filter(([, ranges]) => ranges.has(metric)).length > 1;
  const overall = Object.entries(metrics).filter(([metric]) => !isOfWork(metric, cost) || isSum(metric));
  return {
    ...common,
    ...Object.fromEntries(own),
    unmeasured: layOutUnmeasured(cost, head.slots),
    metrics: formatRanges(overall.filter(hasCost)),
    work: toSortedMap(costly),
  };
}

function layOutUnmeasured(cost: Cost, slots: readonly Slot[]): readonly string[] | "all" | undefined {
  return slots.length > 0 && listSlots(cost).length === 0 ? "all" : omitEmpty(listUnmeasured(cost, slots));
}

function layOutLength({ length, lengthMax }: Cost): string | string[] | undefined {
  if (length === undefined) return undefined;
  return lengthMax === undefined ? formatDuration(length) : [length, lengthMax].map(formatDuration);
}

function isOfWork(metric: string, { byWork = {} }: Cost): boolean {
  return Object.values(byWork).some(({ metrics }) => metric in metrics);
}

function listSlots(cost: Cost): Slot[] {
  return [
    ...Object.keys(cost.metrics).flatMap((metric) => (isOfWork(metric, cost) ? [] : { metric, work: undefined })),
    ...Object.entries(cost.byWork ?? {}).flatMap(([work, { metrics }]) =>
      Object.keys(metrics).map((metric) => ({ metric, work })),
    ),
  ];
}

function nameSlot({ metric, work }: Slot): string {
  return listSpellings(metric, work).at(-1) as string;
}

/** Each slot that a row lacks, by the widest name that covers nothing that it has. */
function listUnmeasured(cost: Cost, slots: readonly Slot[]): string[] {
  const own = listSlots(cost);
  const names = new Set(own.map(nameSlot));
  const taken = new Set(own.flatMap(({ metric, work }) => listSpellings(metric, work)));
  const lacking = slots.filter((slot) => !names.has(nameSlot(slot)));
  const texts = lacking.flatMap(
    ({ metric, work }) => listSpellings(metric, work).find((text) => !taken.has(text)) ?? [],
  );
  return [...new Set(texts)].sort(byCodeUnit);
}

function formatRanges(ranges: readonly [string, Range][]): Map<string, unknown> | undefined {
  const format = ({ unit, least, typical, most, isOpen }: Range): unknown =>
    isOpen === true
      ? ENDLESS
      : [least, typical, most].map((value) => (unit === "us" ? `${value / 1_000_000}s` : value));
  return toSortedMap(ranges.map(([metric, range]) => [metric, format(range)]));
}

/** @returns `undefined` for no entries. */
function toSortedMap<Value>(entries: readonly [string, Value][]): Map<string, Value> | undefined {
  return entries.length === 0 ? undefined : new Map(entries.toSorted(([a], [b]) => byCodeUnit(a, b)));
}

function omitEmpty<Item>(list: readonly Item[]): readonly Item[] | undefined {
  return list.length === 0 ? undefined : list;
}

function omitAbsent<Fields extends object>(fields: Fields): Partial<Fields> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Partial<Fields>;
}

/** Of several that are as common, the first by its text, so that the order of the rows does not matter. */
function findCommonest<Value>(values: readonly Value[]): Value | undefined {
  const groups = [...Map.groupBy(values, (value) => JSON.stringify([value]))];
  return groups.sort(([a, some], [b, others]) => others.length - some.length || byCodeUnit(a, b))[0]?.[1][0];
}
