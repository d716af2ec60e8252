// One metric against several settings. The last setting gives the columns, and the others give the lines.
import { scaleLinear } from "d3-scale";
import { shorten } from "../../text/words.ts";
import { escapeHtml } from "../page/escape.ts";
import {
  describeGaps,
  type ComparedCell,
  type ComparedMetric,
  type ComparedRow,
  type Comparison,
} from "./comparison-model.ts";
import { describePoint, describeVerdicts, formatShort, runAttributes } from "./plot-parts.ts";

/** The strongest colour on which text is still readable, in per cent. */
const SHADE_MAX = 55;
/** Any cost must stand out from none. */
const SHADE_MIN = 12;
const VALUE_LENGTH_MAX = 32;

/** @param index  Of the metric in the comparison. */
export function heatMapHtml({ settings, rows, metrics }: Comparison, index: number): string {
  const metric = metrics[index] as ComparedMetric;
  const top = Math.max(...rows.map(({ cells }) => cells[index]?.figures?.median.value ?? 0));
  const shade = scaleLinear([0, top || 1], [SHADE_MIN, SHADE_MAX]);
  const columns = [...new Set(rows.map(({ values }) => values.at(-1) ?? ""))];
  const heading = (text: string, scope: string): string =>
    `<th scope="${scope}">${escapeHtml(shorten(text, VALUE_LENGTH_MAX))}</th>`;
  const lines = [...Map.groupBy(rows, ({ values }) => JSON.stringify(values.slice(0, -1))).values()].map((own) => {
    const cells = columns.map((column) => {
      const row = own.find(({ values }) => values.at(-1) === column);
      const cell = row?.cells[index];
      if (row === undefined || cell === undefined) return "<td></td>";
      const { median, worst } = cell.figures ?? {};
      const heat = median === undefined || worst?.value === 0 ? 0 : Math.round(shade(median.value));
      return `<td style="--heat:${heat}%">${cellHtml(row, cell, metric)}</td>`;
    });
    const names = (own[0] as ComparedRow).values.slice(0, -1);
    return `<tr>${names.map((name) => heading(name, "row")).join("")}${cells.join("")}</tr>`;
  });
  const corner = settings.slice(0, -1).map((name) => `<th rowspan="2" class="name">${escapeHtml(name)}</th>`);
  return `<div class="scroll" role="toolbar" aria-label="${escapeHtml(`${metric.title}. Arrow keys move between cells.`)}"><table class="heat"><thead><tr>${corner.join("")}<th colspan="${columns.length}" class="name">${escapeHtml(settings.at(-1) ?? "")}</th></tr>
<tr>${columns.map((column) => heading(column, "col")).join("")}</tr></thead><tbody>${lines.join("\n")}</tbody></table></div>`;
}

function cellHtml(row: ComparedRow, cell: ComparedCell, { unit }: ComparedMetric): string {
  const { median, worst } = cell.figures ?? {};
  const { text, look } = describeVerdicts(row);
  const lines = [
    `<b>${median === undefined ? "–" : formatShort(median, unit)}</b>`,
    worst === undefined || worst.value === median?.value
      ? ""
      : `<small>worst <span class="unit">${formatShort(worst, unit)}</span></small>`,
    describeGaps(cell) === "" ? "" : `<small>${describeGaps(cell)}</small>`,
    look === "good" ? "" : `<small class="verdict ${look}">${text}</small>`,
  ].join("");
  return worst === undefined
    ? lines
    : `<button ${runAttributes(`Worst run. ${describePoint(worst, unit)}`, worst.command)}>${lines}</button>`;
}
