// The metrics of a sweep on the console: the distributions of one scenario, or a row for each variant.
import {
  describeGaps,
  formatPoint,
  listCautions,
  type ComparedCell,
  type ComparedRow,
  type Comparison,
} from "../../report/suite/comparison-model.ts";
import type { MetricUnit } from "../../results/metrics.ts";
import { formatCount, shorten } from "../../text/words.ts";
import { pc } from "./output.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { unknownName } from "../../lab/scenario/unknown-name.ts";

/** Further metrics continue in a table below. */
const LINE_LENGTH_MAX = 120;
const VALUE_LENGTH_MAX = 48;
const GAP = "  ";

/** The heading of a column, and then its cells. */
type Column = readonly string[];

interface ColumnGroup {
  readonly title: string;
  readonly columns: readonly Column[];
}

/** Parses `--metrics`. @throws {ScenarioError} `METRICS` for a name that is not known. */
export function parseMetrics(given: string | undefined, known: readonly string[]): string[] | undefined {
  const names = given?.split(",").map((name) => name.trim());
  const unknown = names?.find((name) => !known.includes(name));
  if (unknown === undefined) return names && [...new Set(names)];
  const problem = unknownName("METRICS", [], "Unknown metric.", unknown, [...new Set(known)], []);
  throw new ScenarioError({ ...problem, file: "--metrics" });
}

export function formatComparison(comparison: Comparison): string[] {
  const { settings, zeros } = comparison;
  return [
    ...(settings.length === 0 ? formatDistributions(comparison) : formatVariants(comparison)),
    ...(zeros.length === 0 ? [] : [pc.dim(`    never above 0: ${zeros.join(", ")}`)]),
    ...listCautions(comparison).map((text) => `  ${pc.yellow("!")} ${text}`),
  ];
}

function formatDistributions({ metrics, rows: [row] }: Comparison): string[] {
  if (row === undefined || metrics.length === 0) return [];
  const figures = metrics.map(({ unit }, i) => listFigures(row.cells[i], unit));
  const columns = [
    padColumn(["metric", ...metrics.map(({ name }) => name)], "left"),
    ...["median", "p95", "worst"].map((name, at) => padColumn([name, ...figures.map((own) => own[at] ?? "")])),
  ];
  const ends = row.cells.map((cell) => [pc.dim(cell.figures?.worst.command ?? ""), describeGaps(cell)]);
  const [head = "", ...lines] = joinColumns(columns);
  return [
    pc.dim(`    ${head}${GAP}the worst run`),
    ...lines.map((line, i) => `    ${[line, ...(ends[i] ?? [])].join(GAP)}`.trimEnd()),
  ];
}

function formatVariants({ settings, metrics, rows, hasSameSeeds }: Comparison): string[] {
  const labels = settings.map((name, i) =>
    padColumn([name, ...rows.map(({ values }) => toOneLine(values[i] ?? ""))], "left"),
  );
  const verdicts = (["passed", "failed", "inconclusive"] as const)
    .filter((verdict) => verdict !== "inconclusive" || rows.some(({ counts }) => counts[verdict] > 0))
    .map((verdict) => padColumn([verdict, ...rows.map(({ counts }) => formatCount(counts[verdict]))]));
  const groups = metrics.map(({ name, unit }, i) => {
    const cells = rows.map((row) => row.cells[i] as ComparedCell);
    return { title: name, columns: listMetricColumns(cells, unit) };
  });
  const first = { title: "", columns: labels };
  const tables: ColumnGroup[][] = [[first, { title: "", columns: verdicts }]];
  for (const group of groups) {
    const last = tables.at(-1) as ColumnGroup[];
    if (formatTable([...last, group], rows).every((line) => line.length <= LINE_LENGTH_MAX)) last.push(group);
    else tables.push([first, group]);
  }
  const example = rows.flatMap(({ cells }) => cells.flatMap(({ figures }) => figures?.worst ?? [])).at(0);
  const has = (count: "never" | "none"): boolean => rows.some(({ cells }) => cells.some((cell) => cell[count] > 0));
  const notes = [
    example === undefined ? "" : `seed: of the worst run. Open one as in ${example.command}`,
    has("never") ? "never: runs in which it had not ended. They count with the time so far." : "",
    has("none") ? "none: runs in which there was nothing to measure." : "",
    hasSameSeeds ? "" : "Each value has other seeds. To compare values on the same seeds, list them under matrix.",
  ];
  const lines = tables.flatMap((table) => [
    "",
    ...formatTable(table, rows).map((line, i) => (i < 2 ? pc.dim(line) : line.replace(/[✓✗?]/, paintMark))),
  ]);
  return [...lines, "", ...notes.filter((note) => note !== "").map((note) => pc.dim(`    ${note}`))];
}

function listMetricColumns(cells: readonly ComparedCell[], unit: MetricUnit): Column[] {
  const figures = cells.map((cell) => listFigures(cell, unit));
  return [
    ...["median", "p95", "worst"].map((name, at) => [name, ...figures.map((own) => own[at] ?? "")]),
    ["seed", ...cells.map((cell) => cell.figures?.worst.seed ?? "–")],
    ...(["never", "none"] as const)
      .filter((count) => cells.some((cell) => cell[count] > 0))
      .map((count) => [count, ...cells.map((cell) => formatCount(cell[count]))]),
  ].map((column) => padColumn(column));
}

function listFigures(cell: ComparedCell | undefined, unit: MetricUnit): string[] {
  const { median, p95, worst } = cell?.figures ?? {};
  return [median, p95, worst].map((point) => (point === undefined ? "–" : formatPoint(point, unit)));
}

/** Two lines of headings, and one line for each row. It has no colours yet, so that it can be measured. */
function formatTable(groups: readonly ColumnGroup[], rows: readonly ComparedRow[]): string[] {
  const blocks = groups.map(({ title, columns }) => padColumn([title, ...joinColumns(columns)], "left"));
  const marks = [" ", " ", ...rows.map(markRow)];
  return marks.map((mark, i) => `  ${mark} ${blocks.map((block) => block[i]).join(`${GAP}${GAP}`)}`.trimEnd());
}

function markRow({ counts: { passed, failed, inconclusive } }: ComparedRow): string {
  if (failed > 0) return "✗";
  return inconclusive > 0 || passed === 0 ? "?" : "✓";
}

function paintMark(mark: string): string {
  return ({ "✓": pc.green, "✗": pc.red }[mark] ?? pc.yellow)(mark);
}

function padColumn(cells: Column, alignment: "left" | "right" = "right"): Column {
  const width = Math.max(...cells.map(({ length }) => length));
  return cells.map((cell) => (alignment === "left" ? cell.padEnd(width) : cell.padStart(width)));
}

function joinColumns(columns: readonly Column[]): string[] {
  return (columns[0] ?? []).map((_, i) => columns.map((column) => column[i]).join(GAP));
}

function toOneLine(value: string): string {
  return shorten(value, VALUE_LENGTH_MAX);
}
