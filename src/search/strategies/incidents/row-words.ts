// The words of a row that the table of a search and that of a suite share.
import { formatRoughly } from "../../../lab/checkers/recovery/words.ts";
import type { SuiteIncident } from "../../../report/suite/suite-model.ts";
import { groupBy } from "../../../trace/maps.ts";
import type { Measurement, MetricUnit } from "../../../trace/metrics.ts";
import { formatCount, listWords, plural } from "../../../trace/words.ts";
import type { IncidentCost, IncidentVerdict } from "../../findings/incident-outcome.ts";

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

export function formatAmount(value: number, unit: MetricUnit): string {
  if (unit !== "us") return value < 10 ? String(value) : formatCount(Math.round(value));
  if (value >= 600_000_000) return formatRoughly(value);
  return `${Number((value / 1_000_000).toFixed(value < 1_000_000 ? 2 : 1))} s`;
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
  for (const [name, { value, unit, isOpen }] of Object.entries(metrics ?? {}) as [string, Measurement][])
    cells[name] = `${isOpen === true ? "≥ " : ""}${formatAmount(value, unit)}`;
  if (metrics !== undefined) return cells;
  // A search of version 0.9 has no metrics.
  if (requests !== undefined) cells["failed requests"] = `${formatCount(failed)} of ${formatCount(requests)}`;
  if (normalAfter !== undefined)
    cells["back to normal"] = normalAfter === 0 ? "at once" : `after ${formatRoughly(normalAfter)}`;
  if (abnormalFor !== undefined) cells["back to normal"] = `not within ${formatRoughly(abnormalFor)}`;
  return cells;
}

/** `2 failed, 14 survived` */
export function countWords(words: readonly string[]): string {
  const counts = [...groupBy(words, (word) => word)];
  return counts
    .map(([word, { length }]) => (/(?:failure|warning)$/.test(word) ? plural(length, word) : `${length} ${word}`))
    .join(", ");
}

/** Groups the rows by their target, and replaces the many that one reason has kept from running by a note. */
export function arrangeRows(all: readonly SuiteIncident[]): {
  readonly rows: SuiteIncident[];
  readonly notes: string[];
} {
  const untried = all.filter(
    ({ verdictText, change }) => verdictText === VERDICT_WORDS["not-tried"].verdictText && change === undefined,
  );
  const shared = [...groupBy(untried, ({ reason = "" }) => reason)].filter(
    ([, { length }]) => length > UNTRIED_ROWS_MAX,
  );
  const rows = all.filter((row) => !shared.some(([, left]) => left.includes(row)));
  return {
    rows: [...groupBy(rows, ({ target }) => target).values()].flat(),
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
