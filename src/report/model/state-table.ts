import { formatSeconds } from "../../text/units.ts";
import type { NodeLane, ReportModel } from "./model.ts";
import { bandAt, stepAt } from "./state-at.ts";
import { groupLetter, signedMillis } from "../words.ts";
import { listWords } from "../../text/words.ts";
import { findSidesAt } from "./reachability.ts";

/** One run, or the two of a page that compares them. */
export type Runs = readonly [ReportModel] | readonly [ReportModel, ReportModel];

interface Cell {
  readonly text: string;
  readonly isBad?: boolean;
}

interface Column {
  readonly name: string;
  readonly cell: (run: ReportModel, lane: NodeLane, at: number) => Cell;
}

/** A node in one run, or in both where they say the same. */
export interface StateRow {
  readonly run: "A and B" | "A" | "B" | "only A" | "only B";
  readonly node: string;
  /** Rows of this node, on the first of them; 0 on the second. */
  readonly span: 0 | 1 | 2;
  readonly cells: readonly (Cell & { readonly isDifferent: boolean })[];
}

export interface StateTable {
  /** Of what follows the node and the run. */
  readonly columns: readonly Column[];
  readonly rows: readonly StateRow[];
}

/** States that have a column of their own or would only repeat one. */
const KNOWN = ["writable", "lease", "failover", "view"];
const FIRST = ["fence", "coordinator"];
/** A user's program may have any number of states; the table takes this many. */
const STATES_MAX = 6;

/** The table of all nodes at a moment: nodes that differ between two runs take two rows, one above the other. */
export function stateTable(runs: Runs, at: number): StateTable {
  const columns = columnsOf(runs, at);
  const [inA, inB = inA] = runs.map(
    (run) => new Map(run.nodes.map((lane) => [lane.id, columns.map(({ cell }) => cell(run, lane, at))])),
  ) as [Map<string, Cell[]>, Map<string, Cell[]>?];
  const rows = [...new Set([...inA.keys(), ...inB.keys()])].flatMap((node): StateRow[] => {
    const a = inA.get(node);
    const b = inB.get(node);
    const differs = columns.map((_, place) => a !== undefined && b !== undefined && !isSame(a[place], b[place]));
    const row = (run: StateRow["run"], span: StateRow["span"], cells: readonly Cell[] = []): StateRow => {
      return {
        run,
        node,
        span,
        cells: cells.map((cell, place) => ({ ...cell, isDifferent: differs[place] === true })),
      };
    };
    if (a === undefined) return [row("only B", 1, b)];
    if (b === undefined) return [row("only A", 1, a)];
    return differs.includes(true) ? [row("A", 2, a), row("B", 0, b)] : [row("A and B", 1, a)];
  });
  return { columns, rows };
}

function isSame(a: Cell | undefined, b: Cell | undefined): boolean {
  return a?.text === b?.text && a?.isBad === b?.isBad;
}

/** The columns that some node fills, one set for both runs. */
function columnsOf(runs: Runs, moment: number): readonly Column[] {
  const lanes = runs.flatMap(({ nodes }) => nodes);
  const own = lanes.flatMap(({ states, mainKey }) => states.map(({ key }) => key).filter((key) => key !== mainKey));
  const rank = (key: string): number => (FIRST.includes(key) ? FIRST.indexOf(key) : FIRST.length);
  const keys = [...new Set(own)].filter((key) => !KNOWN.includes(key)).sort((a, b) => rank(a) - rank(b));
  const mainKeys = new Set(lanes.map(({ mainKey }) => mainKey));
  const columns: Column[] = [{ name: (mainKeys.size === 1 ? lanes[0]?.mainKey : "") || "state", cell: mainCell }];
  const sides = runs.map((run) => findSidesAt(run, moment));
  if (runs.some(({ links }) => links.from.length > 0))
    columns.unshift({
      name: "group",
      cell: (run, lane) => groupCell(sides[runs.indexOf(run)] ?? [], run.nodes.indexOf(lane)),
    });
  if (runs.some(({ writers }) => writers !== undefined)) columns.push({ name: "may write", cell: writerCell });
  for (const key of keys.slice(0, STATES_MAX))
    columns.push({ name: key, cell: (_, lane, at) => ({ text: stateText(lane, key, at) }) });
  if (lanes.some(({ commit }) => commit.at.length > 0)) columns.push({ name: "commit index", cell: commitCell });
  if (lanes.some(({ clock }) => clock.at.length > 0)) columns.push({ name: "clock offset, ms", cell: clockCell });
  return columns;
}

function groupCell(sides: readonly number[][], node: number): Cell {
  return { text: sides.length < 2 ? "–" : groupLetter(sides.findIndex((side) => side.includes(node))) };
}

function mainCell(_: ReportModel, lane: NodeLane, at: number): Cell {
  const absence = lane.process.find(({ from, to }) => from <= at && at < to)?.kind;
  const band = absence === "down" ? undefined : bandAt(lane, lane.mainKey, at);
  if (band === undefined) return { text: absence ?? "–" };
  const { words } = band;
  return { text: absence === undefined ? words : `${words}, paused` };
}

function writerCell(run: ReportModel, lane: NodeLane, at: number): Cell {
  const band = bandAt(lane, "writable", at);
  if (band === undefined) return { text: "–" };
  const mayWrite = band.value === "yes";
  const own = run.names.indexOf(lane.id);
  const isShared = run.writeRows.some(({ spans }) =>
    spans.some(({ from, to, writers }) => from <= at && at < to && writers.length > 1 && writers.includes(own)),
  );
  return { text: mayWrite ? "yes" : "no", isBad: isShared };
}

function stateText(lane: NodeLane, key: string, at: number): string {
  const band = bandAt(lane, key, at);
  if (band === undefined) return "–";
  const value = band.value.replaceAll("_", " ");
  return value === "fenced" ? `${value} at ${formatSeconds(band.from)}` : value;
}

function commitCell(_: ReportModel, { commit }: NodeLane, at: number): Cell {
  const index = stepAt(commit, at, -1);
  return { text: index < 0 ? "–" : String(index) };
}

function clockCell(_: ReportModel, { clock }: NodeLane, at: number): Cell {
  return { text: signedMillis(stepAt(clock, at, 0)) };
}

function writersAt({ writeRows, names }: ReportModel, at: number): string[] {
  return writeRows
    .flatMap(({ spans }) => spans.find(({ from, to }) => from <= at && at < to)?.writers ?? [])
    .map((writer) => names[writer] ?? "");
}

/** Names the possible writers at a moment; `""` if no program records them. */
function writersWords(run: ReportModel, at: number): string {
  if (run.writers === undefined) return "";
  return `${listWords(writersAt(run, at)) || "Nobody"} may write.`;
}

/** Describes a moment: who may write; of two runs also how many nodes differ, and whether one had ended. */
export function momentWords(runs: Runs, at: number): string {
  if (runs.length === 1) return writersWords(runs[0], at);
  const { rows } = stateTable(runs, at);
  const both = rows.filter(({ run }) => run === "A" || run === "A and B").length;
  const count = rows.filter(({ run }) => run === "A").length;
  const some = count === both ? "Every node differs." : `${count} of ${both} nodes differ.`;
  const ends = runs.map((run, index) => {
    const name = index === 0 ? "A" : "B";
    if (at > run.endTime) return `${name} had ended at ${formatSeconds(run.endTime)}.`;
    const words = writersWords(run, at);
    return words === "" ? "" : `${name}: ${words}`;
  });
  return [count === 0 ? "All nodes are in the same state in both runs." : some, ...ends]
    .filter((words) => words !== "")
    .join(" ");
}
