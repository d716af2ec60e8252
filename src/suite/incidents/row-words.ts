// The words of a row that the table of a search and that of a suite share.
import { formatRoughly } from "../../service/recovery/words.ts";
import { GAVE_UP, WORK_COLUMN, type SuiteIncident } from "../../report/suite/suite-model.ts";
import { truncate } from "../../trace/decoder.ts";
import {
  INCIDENT_COUNTS,
  findIncidentCount,
  hasClientGivenUp,
  labelMetric,
  omitUsualDelay,
  selectOutageMetrics,
  type Measurement,
  type MetricUnit,
} from "../../results/metrics.ts";
import { formatCount, formatRounded, listWords, plural } from "../../text/words.ts";
import { WORK_METRICS } from "../../results/work-counts.ts";
import type { IncidentCost, IncidentOutcome, IncidentVerdict } from "../../runner/failures/incident-outcome.ts";

/** More untried incidents with one reason share a note. */
const UNTRIED_ROWS_MAX = 2;

export const VERDICT_WORDS: Readonly<Record<IncidentVerdict, Pick<SuiteIncident, "state" | "verdictText">>> = {
  passed: { state: "passed", verdictText: "survived" },
  warned: { state: "warned", verdictText: "warning" },
  inconclusive: { state: "inconclusive", verdictText: "inconclusive" },
  failed: { state: "failed", verdictText: "failed" },
  "not-exercised": { state: "untested", verdictText: "not exercised" },
  "not-tried": { state: "untested", verdictText: "not tried" },
};

export const KNOWN_WORDS = { state: "known", verdictText: "known failure" } as const;

const NOT_COUNTED = "not counted";
/** The last column names the work of the first of these metrics that is above 0. */
const WORK_ORDER = ["downtime", "unserved", "wait", "lost", "repeated", "extra-delay"];
const WORK_LENGTH_MAX = 40;
const NAMES_MAX = 8;

export function describeOutcome({
  verdict,
  reason,
}: Pick<IncidentOutcome, "verdict"> & { readonly reason?: string | undefined }): Pick<
  SuiteIncident,
  "state" | "verdictText" | "reason"
> {
  return { ...VERDICT_WORDS[verdict], reason };
}

/** How to get the counts that a table lacks. A timing that fails may not count its work, so it does not show that ids are missing. */
export function adviseOnIds(
  rows: readonly Partial<Pick<IncidentOutcome, "verdict" | "metrics" | "workCounts">>[],
): string[] {
  const missing = WORK_METRICS.filter((name) => rows.every(({ metrics }) => metrics?.[name] === undefined));
  const hasCounted = rows.some(({ verdict, workCounts }) => verdict !== "failed" && workCounts !== undefined);
  if (missing.length === 0 || !hasCounted) return [];
  const checks = listWords(missing.map((name) => (name === "lost" ? "leads-to" : "at-most-once")));
  const subject = missing.join(" and ").replace(/^./, (letter) => letter.toUpperCase());
  return [
    `${subject} work: ${NOT_COUNTED}. No id of a job or request was seen in the call that does its work. Pass one on, such as the "{uuid}" of a workload, or add ${checks} to checks.`,
  ];
}

/** What the metrics of a table are about, so that a 0 says something. */
export function listMeasuredWork(rows: readonly Pick<IncidentOutcome, "metrics" | "breaks">[]): string[] {
  const describe = (metric: string, subject: string): string[] => {
    const names = [...new Set(rows.flatMap(({ metrics }) => Object.keys(metrics?.[metric]?.byWork ?? {})))];
    const more = names.length - NAMES_MAX;
    return names.length === 0
      ? []
      : [`${subject}: ${names.slice(0, NAMES_MAX).join("; ")}${more > 0 ? `; and ${more} more` : ""}.`];
  };
  return [
    ...describe("downtime", "Downtime is measured for"),
    ...describe("lost", "Lost work is counted for"),
    ...describe("repeated", "Repeated work is counted for"),
  ];
}

export function describeUnmeasured(rows: readonly Pick<IncidentOutcome, "metrics" | "breaks">[]): string[] {
  const hasRun = rows.some(({ metrics, breaks }) => metrics !== undefined && breaks === undefined);
  return hasRun && rows.every(({ metrics }) => metrics?.["downtime"] === undefined)
    ? ["Downtime was not measured: no workload sends requests at a rate, and no call is regular."]
    : [];
}

/** An empty cell beside counted rows would look like a zero. */
function markUncounted(rows: readonly SuiteIncident[]): SuiteIncident[] {
  const columns = WORK_METRICS.map((name) => labelMetric(name)).filter((name) =>
    rows.some(({ metrics }) => name in metrics),
  );
  return rows.map((row) => {
    const lacking = Object.keys(row.metrics).length === 0 ? [] : columns.filter((name) => !(name in row.metrics));
    return { ...row, metrics: { ...row.metrics, ...Object.fromEntries(lacking.map((name) => [name, NOT_COUNTED])) } };
  });
}

export function formatAmount(value: number, unit: MetricUnit): string {
  if (unit === "us") return value >= 600_000_000 ? formatRoughly(value) : formatRounded(value);
  return value < 10 && unit === "count" ? String(value) : formatCount(Math.round(value));
}

/** The same with the sign of a count that is a percentage. */
export function formatCost(metric: string, value: number, unit: MetricUnit): string {
  const count = findIncidentCount(metric);
  return formatAmount(value, unit) + (count !== undefined && "sign" in count ? count.sign : "");
}

/** The title of a metric's column. */
export function nameColumn(metric: string, { measuredBy }: Pick<Measurement, "measuredBy">): string {
  return measuredBy === undefined || metric in INCIDENT_COUNTS ? labelMetric(metric) : metric;
}

/** The cells of a row, by the titles of their columns. */
export function describeCost({
  metrics,
  requests,
  failed = 0,
  normalAfter,
  abnormalFor,
}: IncidentCost): SuiteIncident["metrics"] {
  const cells: Record<string, string> = {};
  for (const [name, measured] of Object.entries(omitUsualDelay(metrics ?? {})) as [string, Measurement][]) {
    const { value, unit, isOpen } = measured;
    const amount = `${isOpen === true ? "≥ " : ""}${formatCost(name, value, unit)}`;
    cells[nameColumn(name, measured)] = hasClientGivenUp(measured) ? `${amount}, ${GAVE_UP}` : amount;
  }
  const work = WORK_ORDER.map((name) => metrics?.[name]?.of).find((name) => name !== undefined);
  if (work !== undefined) cells[WORK_COLUMN] = truncate(work, WORK_LENGTH_MAX);
  if (metrics !== undefined) return cells;
  // A search of version 0.9 has no metrics.
  if (requests !== undefined) cells["failed requests"] = `${formatCount(failed)} of ${formatCount(requests)}`;
  if (normalAfter !== undefined)
    cells["back to normal"] = normalAfter === 0 ? "at once" : `after ${formatRoughly(normalAfter)}`;
  if (abnormalFor !== undefined) cells["back to normal"] = `not within ${formatRoughly(abnormalFor)}`;
  return cells;
}

/** The cells of a timing that no ordinary run has, such as `cured failures 2`. */
export function listIncidentCounts({ metrics = {} }: IncidentCost): string[] {
  const cells = describeCost({ metrics: selectOutageMetrics(metrics) });
  return Object.values(INCIDENT_COUNTS).flatMap(({ label }) => (label in cells ? `${label} ${cells[label]}` : []));
}

/** `2 failed, 14 survived` */
export function countWords(words: readonly string[]): string {
  const counts = [...Map.groupBy(words, (word) => word)];
  return counts
    .map(([word, { length }]) => (/(?:failure|warning)$/.test(word) ? plural(length, word) : `${length} ${word}`))
    .join(", ");
}

/** Groups the rows by their target, and replaces the many that one reason has kept from running by a note. */
export function arrangeRows(all: readonly SuiteIncident[]): {
  readonly rows: SuiteIncident[];
  readonly untried: SuiteIncident[];
  readonly notes: string[];
} {
  const untried = all.filter(
    ({ verdictText, change }) => verdictText === VERDICT_WORDS["not-tried"].verdictText && change === undefined,
  );
  const shared = [...Map.groupBy(untried, ({ reason = "" }) => reason)].filter(
    ([, { length }]) => length > UNTRIED_ROWS_MAX,
  );
  const rows = markUncounted(all).filter((_, i) => !shared.some(([, left]) => left.includes(all[i] as SuiteIncident)));
  return {
    rows: [...Map.groupBy(rows, ({ target }) => target).values()].flat(),
    untried: shared.flatMap(([, left]) => left),
    notes: shared.map(([reason, { length }]) => `${plural(length, "incident")} not tried: ${reason}.`),
  };
}

/** The lines of a request to add, if no work uses some targets. */
export function adviseOnUnused(
  rows: readonly { readonly target?: string; readonly isUnused?: boolean | undefined }[],
): string[] {
  const targets = [
    ...new Set(rows.flatMap(({ target = "", isUnused }) => (isUnused === true && target !== "" ? target : []))),
  ];
  if (targets.length === 0) return [];
  const example = `Add a request that does to your workload, such as this one:
workload:
  - kind: http
    target: http://YOUR-SERVICE:PORT
    rate: 1/s
    steps: [{ request: GET /YOUR-ROUTE, expect: 200 }]`;
  return [`No work uses ${listWords(targets)}. ${example}`];
}
