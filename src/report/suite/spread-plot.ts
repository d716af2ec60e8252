// One metric against one setting: for each value its runs as points, their range up to the 95th percentile, and their median.
import { scaleBand, scaleLinear, type LinearScale } from "d3-scale";
import { line } from "d3-shape";
import type { MetricUnit } from "../../results/metrics.ts";
import { shorten } from "../../text/words.ts";
import { escapeHtml } from "../page/escape.ts";
import type { ComparedCell, ComparedMetric, ComparedRow, Comparison, RunPoint } from "./comparison-model.ts";
import { describePoint, describeVerdicts, formatShort, runAttributes } from "./plot-parts.ts";

/** Lengths in px. The plot is never scaled, so its text and its points keep their size. Only its columns move, by percentages. */
const HEIGHT = 310;
const AREA = { top: 22, bottom: HEIGHT - 76 };
/** The width right of the ticks, on a desktop and on a phone. The classes `broad` and `small` show a text on only one of them. */
const WIDTHS = { broad: 448, small: 272 } as const;
const BOX_WIDTH_MAX = 26;
const CHARACTER_WIDTH = 7;
/** Narrower columns have no room for numbers, which the table below the plots has. */
const LABELLED_WIDTH_MIN = 64;
const TICKS = 4;

interface Column {
  readonly row: ComparedRow;
  readonly cell: ComparedCell;
  /** Its middle, in percent. */
  readonly x: number;
}

interface Frame {
  readonly y: LinearScale;
  readonly unit: MetricUnit;
  /** The number of columns. */
  readonly count: number;
}

/** @param index  Of the metric in the comparison. */
export function spreadPlotSvg({ settings, rows, metrics }: Comparison, index: number): string {
  const { unit, title } = metrics[index] as ComparedMetric;
  const count = rows.length;
  const band = scaleBand([...rows.keys()], [0, 100]);
  const columns = rows.map((row, i) => ({
    row,
    cell: row.cells[index] as ComparedCell,
    x: round(band(i) + band.bandwidth() / 2),
  }));
  const top = Math.max(...columns.map(({ cell }) => cell.figures?.worst.value ?? 0));
  const y = scaleLinear([0, top || (unit === "us" ? 1_000_000 : 1)], [AREA.bottom, AREA.top]).nice(TICKS);
  const frame = { y, unit, count };
  const setting = settings.join();
  const drawn = columns.map(
    (column, i) => `<svg x="${column.x}%">${columnSvg(column, frame)}${feetSvg(column, i, count)}</svg>`,
  );
  return `<svg class="plot spread" height="${HEIGHT}" role="toolbar" aria-label="${escapeHtml(`${title}, by ${setting}. Arrow keys move between runs.`)}">
${axisSvg(frame, top)}${trendSvg(columns, frame)}
${drawn.join("\n")}
<text class="name" x="50%" y="${HEIGHT - 4}">${escapeHtml(setting)}</text></svg>`;
}

function axisSvg({ y, unit }: Frame, top: number): string {
  const ticks = y.ticks(TICKS).filter((value) => Number.isInteger(value) || !Number.isInteger(top));
  return ticks
    .map((value) => {
      const label = textSvg(formatShort({ value, isOpen: false }, unit), { x: -6, y: y(value) + 4, look: "tick" });
      return `<line class="${value === 0 ? "axis" : "rule"}" x2="100%" y1="${round(y(value))}" y2="${round(y(value))}"/>${label}`;
    })
    .join("");
}

/** Joins the medians of neighbours. */
function trendSvg(columns: readonly Column[], { y }: Frame): string {
  const medians = line<Column>(
    ({ x }) => x,
    ({ cell }) => y(cell.figures?.median.value ?? 0),
  );
  const path = medians.defined(({ cell }) => cell.figures !== undefined).digits(1)(columns) ?? "";
  return `<svg viewBox="0 0 100 ${HEIGHT}" preserveAspectRatio="none"><path class="trend" vector-effect="non-scaling-stroke" d="${path}"/></svg>`;
}

function columnSvg({ cell: { figures, points } }: Column, frame: Frame): string {
  if (figures === undefined) return "";
  const { y, unit, count } = frame;
  const { least, median, p95, worst } = figures;
  const half = Math.min(BOX_WIDTH_MAX, (0.8 * WIDTHS.small) / count) / 2;
  const box = `<rect class="range" x="${round(-half)}" y="${round(y(p95.value))}" width="${round(2 * half)}" height="${round(y(least) - y(p95.value))}" rx="2"/>`;
  const whisker = `<path class="whisker" d="M0 ${round(y(p95.value))}V${round(y(worst.value))}"/>`;
  // Neighbours in value get different offsets, so that they do not hide each other.
  const dots = points.map((point, i) => pointSvg(point, (((i * 3) % 7) / 3 - 1) * (half - 3), frame));
  const label = `Median, ${describePoint(median, unit).replace(/^S/, "s")}`;
  const bar = `<path class="median" role="button" d="M${round(-half - 2)} ${round(y(median.value))}h${round(2 * half + 4)}" ${runAttributes(label, median.command)}><title>${escapeHtml(label)}</title></path>`;
  const shapes = `${box}${whisker}<g data-column>${dots.join("")}${pointSvg(worst, 0, frame)}${bar}</g>`;
  if (WIDTHS.broad / count < LABELLED_WIDTH_MIN) return shapes;
  const isApart = y(median.value) - y(worst.value) > 6;
  const beside = { x: half + 5, y: Math.min(AREA.bottom - 4, y(median.value) + 4), look: "value beside" };
  const above = { x: 0, y: y(worst.value) - 8 };
  const labels = isApart
    ? textSvg(formatShort(median, unit), beside) + textSvg(formatShort(worst, unit), { ...above, look: "worst" })
    : textSvg(formatShort(median, unit), { ...above, look: "value" });
  return shapes + (WIDTHS.small / count < LABELLED_WIDTH_MIN ? `<g class="broad">${labels}</g>` : labels);
}

function pointSvg(point: RunPoint, x: number, { y, unit }: Frame): string {
  const { isFailed, isOpen, command } = point;
  const label = describePoint(point, unit);
  let shape = "m-3 0a3 3 0 1 0 6 0a3 3 0 1 0-6 0";
  if (isOpen) shape = "m0-4l4 7h-8z";
  else if (isFailed) shape = "m-3-3l6 6m0-6l-6 6";
  return `<path class="point${isFailed ? " bad" : ""}" role="button" d="M${round(x)} ${round(y(point.value))}${shape}" ${runAttributes(label, command)}><title>${escapeHtml(label)}</title></path>`;
}

function feetSvg(column: Column, place: number, count: number): string {
  return Object.entries(WIDTHS)
    .map(([name, whole]) => {
      // Where the values crowd each other, only some are written.
      const every = Math.ceil((5 * CHARACTER_WIDTH * count) / whole);
      return place % every === 0 ? `<g class="${name}">${footSvg(column, (whole / count) * every)}</g>` : "";
    })
    .join("");
}

/** The value of the setting, its verdicts, and the runs that have no value. */
function footSvg({ row, cell: { never, none } }: Column, width: number): string {
  const { text, look } = describeVerdicts(row);
  const value = shorten(row.values.join(), Math.max(5, Math.floor(width / CHARACTER_WIDTH)));
  const gaps = [never > 0 ? `${never} never` : "", none > 0 ? `${none} none` : ""].filter((part) => part !== "");
  const isLabelled = width >= LABELLED_WIDTH_MIN;
  const mark = { good: "✓", bad: "✗" }[look] ?? "?";
  return [
    textSvg(value, { x: 0, y: AREA.bottom + 19, look: "value" }),
    textSvg(isLabelled ? text : mark, { x: 0, y: AREA.bottom + 35, look }),
    isLabelled && gaps.length > 0 ? textSvg(gaps.join(", "), { x: 0, y: AREA.bottom + 50, look: "dim" }) : "",
  ].join("");
}

function textSvg(text: string, { x, y, look }: { x: number; y: number; look: string }): string {
  return `<text class="${look}" x="${round(x)}" y="${round(y)}">${escapeHtml(text)}</text>`;
}

function round(length: number): number {
  return Math.round(length * 10) / 10;
}
