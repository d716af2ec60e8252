// Fits the cells of a table of incidents into 120 columns. The width is fixed, so that a terminal and a CI log show the same table.
import { isZero, type SuiteIncident } from "../../report/suite/suite-model.ts";
import { shortenSeed } from "../../suite/incidents/timings.ts";
import { pc } from "./output.ts";

/** 120 columns, less the indent and the mark of a row. */
const WIDTH = 116;
const GAP = "  ";
/** A longer title continues in the next line, so that it does not push the figures of all rows to the right. */
const TITLE_WIDTH_MAX = 64;
/** Most titles of the built-in incidents fit into one line of this width. */
const TITLE_WIDTH_MIN = 40;

/** A cell is a list of lines. */
interface Column {
  readonly head: readonly string[];
  readonly cellOf: (row: SuiteIncident) => readonly string[];
  readonly paint?: (text: string) => string;
}

export interface Grid {
  readonly head: readonly string[];
  readonly format: (row: SuiteIncident) => string[];
}

/**
 * A table that is too wide first breaks its heads, verdicts and titles into lines. If that is not enough, the columns that say least
 * for their width leave the grid, and their figures above 0 stand below their rows.
 */
export function layOutRows(
  rows: readonly SuiteIncident[],
  { columns, hasSeeds }: { readonly columns: readonly string[]; readonly hasSeeds: boolean },
): Grid {
  const measure = ({ head, cellOf }: Column): number =>
    Math.max(0, ...[...head, ...rows.flatMap(cellOf)].map(({ length }) => length));
  const findTitleRoom = (others: readonly Column[]): number =>
    others.reduce((room, column) => room - GAP.length - measure(column), WIDTH);
  const titleWidth = measure(createTitleColumn(TITLE_WIDTH_MAX));
  const isTight = findTitleRoom(createColumns(columns, { hasSeeds, isTight: false })) < titleWidth;
  const findRoomBeside = (names: readonly string[]): number =>
    findTitleRoom(createColumns(names, { hasSeeds, isTight }));
  const weigh = (name: string): number =>
    rows.filter(({ metrics }) => !isZero(metrics[name])).length / measure(createMetricColumn(name, isTight));

  let kept = columns;
  for (const name of columns.toReversed().toSorted((a, b) => weigh(a) - weigh(b)))
    if (findRoomBeside(kept) < Math.min(titleWidth, TITLE_WIDTH_MIN)) kept = kept.filter((other) => other !== name);
  const moved = columns.filter((name) => !kept.includes(name));

  const title = createTitleColumn(Math.min(TITLE_WIDTH_MAX, findRoomBeside(kept)));
  const shown = [title, ...createColumns(kept, { hasSeeds, isTight })];
  const widths = shown.map(measure);
  const align = (cells: readonly (readonly string[])[]): string[] =>
    Array.from({ length: Math.max(...cells.map(({ length }) => length)) }, (_, line) =>
      cells
        .map((cell, i) => (cell[line] ?? "").padEnd(widths[i] ?? 0))
        .join(GAP)
        .trimEnd(),
    );
  return {
    head: align(shown.map(({ head }) => head)),
    format: (row) => [
      ...align(shown.map(({ cellOf, paint = String }) => cellOf(row).map(paint))),
      ...formatMoved(row, moved),
    ],
  };
}

function createTitleColumn(width: number): Column {
  return { head: ["incident"], cellOf: ({ title }) => wrapWords(title, width) };
}

/** The columns after the title. */
function createColumns(
  metrics: readonly string[],
  { hasSeeds, isTight }: { readonly hasSeeds: boolean; readonly isTight: boolean },
): Column[] {
  return [
    {
      head: ["verdict"],
      cellOf: ({ verdictText }) => (isTight ? verdictText.split(/ (?=at \d)/) : [verdictText]),
    },
    ...metrics.map((name) => createMetricColumn(name, isTight)),
    { head: hasSeeds ? ["seed"] : [], cellOf: ({ run }) => (run ? [shortenSeed(run.seed)] : []), paint: pc.dim },
  ];
}

function createMetricColumn(name: string, isTight: boolean): Column {
  return { head: isTight ? halve(name) : [name], cellOf: ({ metrics }) => [metrics[name] ?? ""] };
}

function formatMoved({ metrics }: SuiteIncident, names: readonly string[]): string[] {
  const figures = names.flatMap((name) => (isZero(metrics[name]) ? [] : `${name}: ${metrics[name] ?? ""}`));
  return figures.length === 0 ? [] : wrapWords(figures.join("; "), WIDTH - GAP.length).map((line) => GAP + line);
}

/** Breaks a text at the space nearest to its middle. */
function halve(text: string): string[] {
  const [space] = [...text.matchAll(/ /g)]
    .map(({ index }) => index)
    .sort((a, b) => Math.abs(2 * a + 1 - text.length) - Math.abs(2 * b + 1 - text.length));
  return space === undefined ? [text] : [text.slice(0, space), text.slice(space + 1)];
}

function wrapWords(text: string, width: number): string[] {
  if (text.length <= width) return [text];
  const end = text.lastIndexOf(" ", width);
  if (end <= 0) return [text.slice(0, width), ...wrapWords(text.slice(width), width)];
  // An amount keeps its unit.
  const [, first = text.slice(0, end)] = /^(.+) [\d.]+$/.exec(text.slice(0, end)) ?? [];
  return [first, ...wrapWords(text.slice(first.length + 1), width)];
}
