// What the plots and heat maps of a sweep share.
import { formatNumber, type MetricUnit } from "../../results/metrics.ts";
import { formatCount } from "../../text/words.ts";
import { escapeHtml } from "../page/escape.ts";
import { formatPoint, type ComparedRow, type RunPoint } from "./comparison-model.ts";

/** Three digits are enough in a picture: `393 ms`, `1.41 s`. */
export function formatShort({ value, isOpen }: Pick<RunPoint, "value" | "isOpen">, unit: MetricUnit): string {
  const bound = isOpen ? "≥ " : "";
  if (unit !== "us" || value === 0) return bound + formatNumber(value);
  const [amount, name] = value < 1_000_000 ? [value / 1_000, "ms"] : [value / 1_000_000, "s"];
  return `${bound}${formatNumber(Number(amount.toPrecision(3)))} ${name}`;
}

/** The attributes with which a click shows the command of a run. */
export function runAttributes(label: string, command: string): string {
  return `data-run="${escapeHtml(command)}" data-label="${escapeHtml(label)}"`;
}

export function describePoint(point: RunPoint, unit: MetricUnit): string {
  return `Seed ${point.seed}: ${formatPoint(point, unit)}${point.isFailed ? ", failed" : ""}`;
}

/** `3 of 40 failed`, with the class that colours it. */
export function describeVerdicts({ counts }: ComparedRow): { readonly text: string; readonly look: string } {
  const { passed, failed, inconclusive } = counts;
  const runs = formatCount(passed + failed + inconclusive);
  if (failed > 0) return { text: `${formatCount(failed)} of ${runs} failed`, look: "bad" };
  if (inconclusive > 0) return { text: `${formatCount(inconclusive)} inconclusive`, look: "open" };
  return passed === 0 ? { text: "did not run", look: "dim" } : { text: `${runs} passed`, look: "good" };
}
