// What the faults of a run have cost. Metrics are derived from the records, so they change no digest. Lower is better.
import { byCodeUnit } from "../data/plain.ts";
import { formatSeconds } from "../text/units.ts";
import { formatCount, plural } from "../text/words.ts";

/** `us`: microseconds of simulated time. */
export type MetricUnit = "requests" | "us" | "count";

/** Describes a metric that a pack or a rule adds. */
export interface MetricDefinition {
  readonly unit: MetricUnit;
  /** A few words for a plot, such as "Time of a failover". */
  readonly title: string;
  /** The part of a system that it measures, such as "circuit breaker". The message of a regression names it. */
  readonly component?: string;
}

/** By name, which is kebab-case. */
export type MetricDefinitions = Readonly<Record<string, MetricDefinition>>;

export const METRIC_UNITS = {
  unserved: "requests",
  downtime: "us",
  recovery: "us",
  wait: "us",
  lost: "count",
  repeated: "count",
  delay: "us",
  "extra-delay": "us",
  overlap: "us",
} as const;

/**
 * What retries and fallbacks hide. Only incidents measure these. `usual`: a table shows a count only above this value. `margin`: the
 * smallest growth that counts.
 */
export const INCIDENT_COUNTS = {
  "failed-attempts": { label: "cured failures", title: "Failed attempts that a retry cured", usual: 0, margin: 2 },
  "held-connections": {
    label: "kept connections",
    title: "Connections that never returned to their pool",
    usual: 0,
    margin: 1 / 2,
  },
  "later-failures": {
    label: "later failures",
    title: "Requests that failed after a break was over",
    usual: 0,
    margin: 2,
  },
  "outage-calls": {
    label: "calls in the outage",
    title: "Calls during the outage, in percent of the usual rate",
    usual: 150,
    margin: 50,
    sign: "%",
  },
  "skipped-runs": {
    label: "skipped runs",
    title: "Runs of a scheduled job that never took place",
    usual: 0,
    margin: 1 / 2,
  },
} as const;

export function findIncidentCount(metric: string): (typeof INCIDENT_COUNTS)[keyof typeof INCIDENT_COUNTS] | undefined {
  return Object.hasOwn(INCIDENT_COUNTS, metric) ? INCIDENT_COUNTS[metric as keyof typeof INCIDENT_COUNTS] : undefined;
}

export const OUTAGE_TITLES: Readonly<Partial<Record<string, string>>> = {
  unserved: "Failed requests",
  downtime: "Downtime",
  recovery: "Time to recover after a fault",
  wait: "Longest extra wait of a client",
  overlap: "Time with two leaders",
  lost: "Lost work",
  repeated: "Repeated work",
  delay: "Longest delay of a unit of work",
  "extra-delay": "Longest extra delay of a unit of work",
};

/** What tables and messages call the metrics of an outage, and what a legend says about each. */
export const OUTAGE_WORDS: Readonly<Partial<Record<string, { readonly label: string; readonly meaning: string }>>> = {
  unserved: { label: "failed requests", meaning: "requests that were due, and got no good answer" },
  downtime: { label: "downtime", meaning: "how long the work stood still" },
  recovery: { label: "recovery", meaning: "how long after the fault the work still stood or failed" },
  wait: { label: "longest extra wait", meaning: "how much longer than usual a client waited for one answer" },
  overlap: { label: "time with two leaders", meaning: "how long two nodes did what only one may do" },
  lost: { label: "lost work", meaning: "accepted jobs or requests whose effect never came" },
  repeated: { label: "repeated work", meaning: "jobs or requests whose effect came more than once" },
  delay: { label: "longest delay", meaning: "the time from accepting a job or request to its effect" },
  "extra-delay": { label: "longest extra delay", meaning: "how much later than usual accepted work took effect" },
};

/** A metric in everyday words, for the middle of a sentence. */
export function labelMetric(metric: string, added?: ReadonlyMap<string, MetricDefinition>): string {
  const count = findIncidentCount(metric);
  if (count !== undefined) return count.label;
  const title = added?.get(metric)?.title;
  return title?.replace(/^[A-Z](?![A-Z])/, (letter) => letter.toLowerCase()) ?? OUTAGE_WORDS[metric]?.label ?? metric;
}

/** The units of the metrics of an outage, and of these added ones. */
export function listMetricUnits(added: ReadonlyMap<string, MetricDefinition> = new Map()): Map<string, MetricUnit> {
  const counts = Object.keys(INCIDENT_COUNTS).map((name) => [name, "count"] as const);
  return new Map([
    ...Object.entries(METRIC_UNITS),
    ...counts,
    ...[...added].map(([name, { unit }]) => [name, unit] as const),
  ]);
}

/** Checks a definition from a file that ran without a type check. */
export function isMetricDefinition(name: string, definition: Partial<MetricDefinition> | undefined): boolean {
  const isNew = /^[a-z][a-z0-9-]{0,39}$/.test(name) && !(name in METRIC_UNITS);
  return isNew && typeof definition?.title === "string" && ["us", "count", "requests"].includes(definition.unit ?? "");
}

/** The value of a metric for one kind of work. */
export interface WorkMeasurement {
  readonly value: number;
  /** True if the value is a lower bound. */
  readonly isOpen?: true;
  /** For work with several servers, such as shards: the only one that it did not reach. */
  readonly server?: string;
  /** For `downtime`: the usual time between two successes. */
  readonly gap?: number;
  /** For work that comes at random: by how much its longest gap without faults exceeds the usual gap. */
  readonly jitter?: number;
  /** True if the faults were shorter than that gap, so that they can fall between two turns. */
  readonly isRare?: true;
  /** True for a call that users feel only through other work: one that serves a request, or waits for a job. */
  readonly isInternal?: true;
  /** For `unserved`: the place of the step among those of all workloads, from 1. */
  readonly step?: number;
  /** For `wait`: true if the client's own time limit has ended it, so that the service might have taken any time. */
  readonly hasGivenUp?: true;
}

/** The value of one metric in one run. */
export interface Measurement {
  readonly value: number;
  readonly unit: MetricUnit;
  /** True if the outage had not ended when the measurement did, so that the value is a lower bound. */
  readonly isOpen?: true;
  /** The work that decided the value, such as `POST /orders`. */
  readonly of?: string;
  /** For an `overlap` that clients have seen: the two nodes that acknowledged their writes. */
  readonly nodes?: readonly string[];
  /** True for an `overlap` of the old and the new process of a single replica. */
  readonly isOfDeployment?: true;
  /** The value for each kind of work that was measured, by its name: a step of a workload, a regular call, or a flow of ids. */
  readonly byWork?: Readonly<Record<string, WorkMeasurement>>;
  /** True if the event that it measures did not occur, such as a failover in a run whose leader stayed. The value is then 0. */
  readonly isIdle?: true;
  /** The pack or the rule that has added the metric. Absent for the metrics of an outage. */
  readonly measuredBy?: string;
}

/** The measurements of a run by the names of their metrics. One that was not measured is absent. */
export type Metrics = Readonly<Partial<Record<string, Measurement>>>;

/** The name of some work, with the server that it did not reach in place of its group: `POST /rows to shard2`. */
export function nameWork(work: string, { server }: Pick<WorkMeasurement, "server">): string {
  return server === undefined ? work : work.replace(/\S+$/, () => server);
}

/** The kinds of work for which a metric is above 0, from the highest value. */
export function listCostlyWork({ byWork = {} }: Pick<Measurement, "byWork">): [work: string, WorkMeasurement][] {
  return Object.entries(byWork)
    .filter(([, { value }]) => value > 0)
    .sort(([, a], [, b]) => b.value - a.value);
}

/** True if the longest wait of a run has ended at the time limit of its client. */
export function hasClientGivenUp(wait: Measurement): boolean {
  return listCostlyWork(wait)[0]?.[1].hasGivenUp === true;
}

/**
 * A metric with its value for each kind of work. Of several values with one name, the largest counts.
 *
 * @param total  The overall value. Default: the largest one.
 */
export function measureByWork(
  unit: MetricUnit,
  parts: readonly (readonly [work: string, WorkMeasurement])[],
  total?: number,
): Measurement {
  const byWork = Object.fromEntries(
    parts.toSorted(([, a], [, b]) => a.value - b.value).sort(([a], [b]) => byCodeUnit(a, b)),
  );
  const [worst] = listCostlyWork({ byWork });
  const value = total ?? worst?.[1].value ?? 0;
  const isOpen = parts.some(([, part]) => part.isOpen);
  return { value, unit, ...(isOpen && { isOpen }), ...(worst && value > 0 && { of: nameWork(...worst) }), byWork };
}

/** Changes the names of work, which are users' texts and may have a secret. */
export function maskLabels(metrics: Metrics, mask: (text: string) => string): Metrics {
  const masked = (Object.entries(metrics) as [string, Measurement][]).map(([name, measured]) => {
    const { of, byWork } = measured;
    const parts = byWork && Object.entries(byWork).map(([work, part]) => [mask(work), part] as const);
    return [
      name,
      { ...measured, ...(of !== undefined && { of: mask(of) }), ...(parts && { byWork: Object.fromEntries(parts) }) },
    ] as const;
  });
  return Object.fromEntries(masked);
}

/** `62 requests`, or `at least 31.000 s`. */
export function formatMeasurement({ value, unit, isOpen }: Measurement): string {
  const count = unit === "requests" ? plural(value, "request") : formatNumber(value);
  return `${isOpen === true ? "at least " : ""}${unit === "us" ? formatSeconds(value) : count}`;
}

/** A count, or any number that a rule has measured. */
export function formatNumber(value: number): string {
  return Number.isInteger(value) ? formatCount(value) : String(Number(value.toPrecision(4)));
}

/** The label of a measurement is a user's text, which may have a secret. */
export function withoutLabels(metrics: Metrics): Metrics {
  const entries = Object.entries(metrics) as [string, Measurement][];
  return Object.fromEntries(entries.map(([name, { of: _, byWork: __, ...bare }]) => [name, bare]));
}

/**
 * The metrics of the outage, and those added ones that are named. Most metrics of components depend on the luck of a timing, and a table
 * has no room for all, so incidents and accepted results have only those that a scenario asks for.
 */
export function selectOutageMetrics(metrics: Metrics, named: readonly string[] = []): Metrics {
  const entries = Object.entries(metrics);
  const isShown = ([name, measured]: [string, Measurement | undefined]): boolean =>
    !measured?.measuredBy || named.includes(name) || measured.value > (findIncidentCount(name)?.usual ?? Infinity);
  return Object.fromEntries(entries.filter(isShown));
}

/** `delay` includes the time that the work takes anyway, so it is no cost of the faults. `extra-delay` is. */
export function omitUsualDelay(metrics: Metrics): Metrics {
  const { delay: _, ...others } = metrics;
  return "extra-delay" in metrics ? others : metrics;
}

/** The metrics that packs and rules have added, without those that are 0. */
export function selectAddedCosts(metrics: Metrics = {}): Metrics {
  const entries = Object.entries(metrics) as [string, Measurement][];
  return Object.fromEntries(entries.filter(([, { measuredBy, value }]) => measuredBy !== undefined && value > 0));
}

/** The time with two leaders, if there was any. In a stored result, a rule's own metric may have that name. */
export function findOverlap({ overlap }: Metrics = {}): Measurement | undefined {
  return overlap !== undefined && overlap.measuredBy === undefined && overlap.value > 0 ? overlap : undefined;
}
