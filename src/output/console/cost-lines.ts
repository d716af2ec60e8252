// Prints the metrics of one run.
import { findRunCatalog } from "../../catalog/catalog.ts";
import { describeCosts } from "../../results/cost-words.ts";
import { formatMeasurement, listCostlyWork, nameWork, OUTAGE_TITLES, type Measurement } from "../../results/metrics.ts";
import { selectOutageMetrics } from "../../results/metrics.ts";
import type { RunResult } from "../../results/result.ts";
import { pc } from "./output.ts";

/** The costs for users and their work in sentences. With `isVerbose`, a table of all metrics follows. */
export function formatCostLines(result: RunResult, { isVerbose }: { readonly isVerbose: boolean }): string[] {
  const sentences = describeCosts(selectOutageMetrics(result.metrics ?? {}));
  const lines = [
    ...sentences,
    ...Object.entries(result.unmeasured ?? {}).map(([metric, reason]) => `${metric} was not measured: ${reason}.`),
  ];
  return [...lines.map((line) => `  ${line}`), ...(isVerbose ? formatAllMetrics(result) : [])];
}

function formatAllMetrics(result: RunResult): string[] {
  const { metrics: definitions } = findRunCatalog(result).names;
  const measured = (Object.entries(result.metrics ?? {}) as [string, Measurement][]).filter(([, own]) => !own.isIdle);
  const nameWidth = Math.max(0, ...measured.map(([name]) => name.length));
  const valueWidth = Math.max(0, ...measured.map(([, own]) => formatMeasurement(own).length));
  const formatRow = (name: string, own: Measurement, text: string): string =>
    `    ${name.padEnd(nameWidth)}  ${formatMeasurement(own).padStart(valueWidth)}  ${pc.dim(text)}`;
  const rows = measured.flatMap(([name, own]) => [
    formatRow(name, own, definitions?.get(name)?.title ?? OUTAGE_TITLES[name] ?? ""),
    ...listCostlyWork(own).map(([work, part]) =>
      formatRow("", { ...part, unit: own.unit }, `of ${nameWork(work, part)}`),
    ),
  ]);
  return rows.length === 0 ? [] : ["  All metrics:", ...rows];
}
