// The metrics on the page of a sweep: plots or heat maps for a matrix, and a table of the distributions.
import { listWords, plural } from "../../text/words.ts";
import { escapeHtml } from "../page/escape.ts";
import { describeGaps, formatPoint, listCautions, type ComparedCell, type Comparison } from "./comparison-model.ts";
import type { ComparedMetric, ComparedRow, RunPoint } from "./comparison-model.ts";
import { heatMapHtml } from "./heat-map.ts";
import { describePoint, describeVerdicts, runAttributes } from "./plot-parts.ts";
import { spreadPlotSvg } from "./spread-plot.ts";
import { commandHtml, iconHtml } from "./suite-parts.ts";

const FAILURES_SHOWN = 4;

/** The scenarios that vary a setting. They follow the failures, since they are what the sweep was made for. */
export function comparisonsHtml(all: readonly Comparison[]): string {
  return all
    .filter(({ settings }) => settings.length > 0)
    .map(comparisonHtml)
    .join("\n");
}

/** The metrics of all other scenarios. */
export function distributionsHtml(all: readonly Comparison[]): string {
  const plain = all.filter(({ settings, metrics }) => settings.length === 0 && metrics.length > 0);
  if (plain.length === 0) return "";
  const folds = plain.map((comparison) => foldHtml(comparison, { title: comparison.name, isOpen: plain.length === 1 }));
  return `<section class="compare"><h2>Metrics</h2><div class="card">${folds.join("\n")}${pickedHtml()}</div></section>`;
}

function comparisonHtml(comparison: Comparison): string {
  const { name, about, settings, metrics, hasSameSeeds } = comparison;
  const draw = settings.length === 1 ? spreadPlotSvg : heatMapHtml;
  const figures = metrics.map(
    (metric, i) =>
      `<figure><figcaption><b>${escapeHtml(metric.title)}</b> <code class="dim">${escapeHtml(metric.name)}</code></figcaption>${draw(comparison, i)}</figure>`,
  );
  const seeds = hasSameSeeds ? "the same seeds for each" : "each value has other seeds";
  return `<section class="compare"><h2>${escapeHtml(`${name}, by ${listWords(settings)}`)}<span class="dim">${seeds}; lower is better</span></h2><div class="card">
${about === undefined ? "" : `<p class="about">${escapeHtml(about)}</p>`}<div class="plots">${figures.join("\n")}</div>${legendHtml(comparison)}${remarksHtml(comparison)}
${foldHtml(comparison, { title: "All figures", isOpen: metrics.length === 0 })}${pickedHtml()}</div></section>`;
}

function legendHtml({ settings, metrics, rows }: Comparison): string {
  if (metrics.length === 0) return "";
  const has = (count: "never" | "none"): boolean => rows.some(({ cells }) => cells.some((cell) => cell[count] > 0));
  const key = (shape: string, text: string): string =>
    `<span class="row"><svg class="plot" viewBox="0 0 14 14" aria-hidden="true">${shape}</svg>${text}</span>`;
  const ofPlots = [
    key('<path class="median" d="M0 7h14"/>', "median"),
    key('<rect class="range" x="2" width="10" height="14" rx="2"/>', "95% of the runs"),
    key('<circle class="point" cx="7" cy="7" r="2.5"/>', "a run, or several with one value"),
    rows.some(({ counts }) => counts.failed > 0)
      ? key('<path class="point bad" d="M4 4l6 6m0-6l-6 6"/>', "a failed run")
      : "",
    has("never") ? key('<path class="point" d="M7 3l4 7h-8z"/>', "never ended, so at least this") : "",
    has("none") ? "<span>none: nothing to measure in the run</span>" : "",
  ];
  const keys =
    settings.length === 1 ? ofPlots : ["<span>Each cell has the median. A stronger colour is a higher value.</span>"];
  return `<p class="keys row dim">${keys.join("")}<span class="end">Click a run, or go there with the arrow keys, for its command.</span></p>`;
}

/** A plot shows where runs failed, and these lines say what failed there. */
function remarksHtml(comparison: Comparison): string {
  const failing = comparison.rows.flatMap(({ failure, values }) =>
    failure === undefined ? [] : { ...failure, values },
  );
  const failures = [...Map.groupBy(failing, ({ name }) => name)].slice(0, FAILURES_SHOWN).map(([name, rows]) => {
    const where =
      comparison.settings.length === 1 && rows.length <= FAILURES_SHOWN
        ? listWords(rows.map(({ values }) => values.join()))
        : plural(rows.length, "variant");
    return `<p class="remark"><b class="bad">Not passed with ${escapeHtml(where)}:</b> ${escapeHtml(name)}</p>`;
  });
  return [
    ...failures,
    ...listCautions(comparison).map((text) => `<p class="remark"><b>${escapeHtml(text)}</b></p>`),
  ].join("");
}

function foldHtml(comparison: Comparison, { title, isOpen }: { title: string; isOpen: boolean }): string {
  const { settings, metrics, rows, zeros } = comparison;
  const head = ["metric", ...settings, ...(settings.length > 0 ? ["runs"] : []), "median", "95th percentile", "worst"];
  const lineHtml = (row: ComparedRow, name: string, figures: string): string => {
    const values = row.values.map((value) => `<td class="value">${escapeHtml(value)}</td>`).join("");
    return `<tr><td>${escapeHtml(name)}</td>${values}${settings.length > 0 ? verdictsHtml(row) : ""}${figures}</tr>`;
  };
  const lines =
    metrics.length === 0
      ? rows.map((row) => lineHtml(row, "–", ""))
      : metrics.flatMap((metric, i) =>
          rows.map((row) => lineHtml(row, metric.title, figuresHtml(row.cells[i] as ComparedCell, metric))),
        );
  const note = zeros.length === 0 ? "" : `<span class="dim">never above 0: ${escapeHtml(zeros.join(", "))}</span>`;
  return `<details class="fold"${isOpen ? " open" : ""}><summary class="row">${iconHtml("next")}<strong>${escapeHtml(title)}</strong>${note}</summary>
<div class="scroll" role="toolbar" aria-label="${escapeHtml(title)}. Arrow keys move between figures."><table class="figures"><thead><tr>${head.map((text) => `<th>${escapeHtml(text)}</th>`).join("")}<td></td></tr></thead><tbody>${lines.join("\n")}</tbody></table></div></details>`;
}

function verdictsHtml(row: ComparedRow): string {
  const { text, look } = describeVerdicts(row);
  const { failure } = row;
  const label = `Seed ${failure?.seed}: ${failure?.name}`;
  return `<td class="${look}">${failure === undefined ? text : `<button ${runAttributes(label, failure.command)}>${text}</button>`}</td>`;
}

function figuresHtml(cell: ComparedCell, { unit }: ComparedMetric): string {
  const gaps = `<td class="dim">${describeGaps(cell)}</td>`;
  if (cell.figures === undefined) return `${"<td>–</td>".repeat(3)}${gaps}`;
  const { median, p95, worst } = cell.figures;
  const figureHtml = (label: string, point: RunPoint, more = ""): string =>
    `<td data-label="${label}"><button ${runAttributes(describePoint(point, unit), point.command)}>${formatPoint(point, unit)}${more}</button></td>`;
  return (
    figureHtml("median", median) +
    figureHtml("95%", p95) +
    figureHtml("worst", worst, `, seed ${escapeHtml(worst.seed)}`) +
    gaps
  );
}

function pickedHtml(): string {
  return `<div class="run row wrap" hidden><b role="status"></b>${commandHtml("")}</div>`;
}
