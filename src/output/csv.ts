// The rows of a sweep for a spreadsheet.
import type { SweepResult } from "../search/sweep/result.ts";
import { listMetrics, listRows, type MetricSummary } from "../search/sweep/rows.ts";

const COUNTS = ["runs", "passed", "failed", "inconclusive"] as const;
const FIGURES = ["median", "p95", "worst"] as const;

type Cell = string | number | undefined;

/** Times are in milliseconds. A figure may be a lower bound if its metric's column `never` is not 0. */
export function formatCsv(result: SweepResult): string {
  const rows = listRows(result);
  const settings = [...new Set(rows.flatMap(({ row }) => row.settings.map(({ name }) => name)))];
  const metrics = listMetrics(rows);
  const head = metrics.flatMap(([name, { unit }]) => [
    ...FIGURES.map((figure) => `${name} ${figure}${unit === "us" ? " (ms)" : ""}`),
    ...["worst seed", "never", "none"].map((column) => `${name} ${column}`),
  ]);
  const lines: Cell[][] = rows.map(({ row }) => [
    row.scenario,
    row.variant,
    ...settings.map((name) => row.settings.find((setting) => setting.name === name)?.value),
    ...COUNTS.map((count) => row[count]),
    ...metrics.flatMap(([name, { unit }]) => listCells(row.metrics[name] ?? { unit, never: 0, none: row.runs })),
  ]);
  return [["scenario", "variant", ...settings, ...COUNTS, ...head], ...lines]
    .map((cells) => `${cells.map(formatCell).join(",")}\r\n`)
    .join("");
}

function listCells(summary: MetricSummary): Cell[] {
  const scale = summary.unit === "us" ? 1_000 : 1;
  const figures = FIGURES.map((name) => summary[name] && summary[name].value / scale);
  return [...figures, summary.worst?.seed, summary.never, summary.none];
}

/**
 * A spreadsheet would run `=A1` or `-3s` as a formula, and would change `007`, `1e3` or `1/2`. An apostrophe keeps such a value text. A
 * number that reads back the same needs none.
 */
function formatCell(cell: Cell): string {
  const text = String(cell ?? "");
  const isNumber = /^-?\d{1,15}(?:\.\d+)?$/.test(text) && String(Number(text)) === text;
  const isReinterpreted = /^\s*[=+\-@']|^[\d\s.,:/-]+$|^[\d.]+e[+-]?\d+$/i.test(text);
  const safe = typeof cell === "string" && !isNumber && isReinterpreted ? `'${text}` : text;
  return /[",;\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
