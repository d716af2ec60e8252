// Start here. What did the nodes believe when the run failed, and which lines made them believe it?
//
// Suppose that n1 and n2 both acknowledge writes. `clues.ts` reads those two nodes from the violation. `rate-variable.ts` sees that
// isLeader is true on both, although only one node had that value before the fault. This file makes a row of it, and a sentence of the
// change on each node. If no variable rates high enough, the account has no table.
import type { CodeLine } from "../../results/cluster-explanation.ts";
import type { Beliefs, Contribution } from "../../results/run-account.ts";
import { shorten } from "../../text/words.ts";
import {
  findChangeAt,
  formatValue,
  isSizePath,
  type VariableChange,
  type VariableLine,
  type VariableLog,
} from "../../trace/variables.ts";
import type { FailedRun } from "../failed-run.ts";
import { gatherClues, type Clues } from "./clues.ts";
import { rateVariable, type History, type Rating } from "./rate-variable.ts";
import { listStateChanges } from "./state-changes.ts";

const SCORE_MIN = 4.5;
/** A state that the rule names comes before any guess, and a variable beside a telling one gets some of its rating. */
const NAMED_BONUS = 10;
const NEIGHBOUR_BONUS = 2;
const ROWS_MAX = 3;
const NODES_MAX = 5;
const CHANGES_MAX = 4;
const CODE_LINES_MAX = 2;
const VALUE_MAX = 24;

type Rated = History & Rating & { readonly lines: readonly VariableLine[]; readonly isState: boolean };

export function describeBeliefs(run: FailedRun): Contribution | undefined {
  const { result, trace, account } = run;
  if (result.files === undefined || account.main.isAboutComponents === true) return undefined;
  const clues = gatherClues(run);
  const { variables } = trace.origins ?? {};
  const families = new Set([...clues.mentioned].map((word) => word.replace(/>.*|\.$/, "")));
  const states = listStateChanges(trace, { until: clues.time, isWanted: (family) => families.has(family) });
  const ofStates = rateAll({ ...states, lines: [] }, { run, clues, isState: true })
    .filter(({ odd, score }) => odd.length > 0 || score > 1)
    .map((rated) => ({ ...rated, score: rated.score + NAMED_BONUS }));
  const rows = chooseRows([...ofStates, ...(variables ? rateAll(variables, { run, clues, isState: false }) : [])]);
  if (rows.length === 0) return undefined;

  const having = new Set(rows.flatMap(({ now }) => [...now.keys()]));
  const important = new Set([...rows.flatMap(({ odd }) => odd), ...clues.nodes, ...having]);
  const chosen = [...important].filter((node) => having.has(node)).slice(0, NODES_MAX);
  const nodes = result.nodes.map(({ id }) => id).filter((node) => chosen.includes(node));
  const told = listTold(rows, nodes);
  const beliefs: Beliefs = {
    time: clues.time,
    nodes,
    rows: rows.map(({ path, now, odd }) => ({
      name: path,
      values: nodes.map((node) => shorten(formatValue(now.get(node)?.value), VALUE_MAX)),
      odd: odd.filter((node) => nodes.includes(node)),
    })),
    changes: told.map((one) => describeChange(one, clues)).sort((a, b) => a.time - b.time || a.record - b.record),
  };
  // The line that set a value which is still there says more than one whose value was replaced.
  const isReplaced = ({ row, change }: Told): number => Number(row.now.get(change.node) !== change);
  const code = told
    .toSorted((a, b) => isReplaced(a) - isReplaced(b))
    .flatMap(({ row, line }): CodeLine[] =>
      line === undefined ? [] : [{ file: line.file, line: line.line, role: `sets ${row.path}`, code: line.code }],
    );
  const isFirst = ({ file, line }: CodeLine, i: number): boolean =>
    code.findIndex((one) => one.file === file && one.line === line) === i;
  return { steps: [], beliefs, code: code.filter(isFirst).slice(0, CODE_LINES_MAX) };
}

function rateAll(
  log: Pick<VariableLog, "paths" | "ends" | "lines">,
  { run, clues, isState }: { readonly run: FailedRun; readonly clues: Clues; readonly isState: boolean },
): Rated[] {
  const { time } = clues;
  const programs = new Map(run.result.nodes.map(({ id, program }) => [id, program]));
  const latestChanges = new Map<string, number>();
  for (const change of Object.values(log.paths).flat())
    if (change.time <= time) latestChanges.set(change.node, Math.max(change.time, latestChanges.get(change.node) ?? 0));
  const running = [...programs.keys()].filter((node) =>
    (log.ends[node] ?? []).every((end) => end > time || end < (latestChanges.get(node) ?? -1)),
  );
  return Object.entries(log.paths).flatMap(([path, changes]) => {
    const byNode = Map.groupBy(
      changes.filter((change) => change.time <= time),
      ({ node }) => node,
    );
    const having = new Set([...byNode.keys()].map((node) => programs.get(node)));
    // A replica that has never had an entry lacks it, which may be the point.
    const alike = running.filter((node) => having.has(programs.get(node)));
    const now = new Map(alike.map((node) => [node, findChangeAt(log, { path, node, time })]));
    const history = { path, byNode, now, ends: log.ends };
    return now.size === 0 ? [] : { ...history, ...rateVariable(history, clues), lines: log.lines, isState };
  });
}

/** Of the entries of one collection, only the most telling gets a row. So does one of several names for the same changes. */
function chooseRows(all: readonly Rated[]): Rated[] {
  const byScore = (a: Rated, b: Rated): number => b.score - a.score;
  const variables = all.filter(({ isState }) => !isState).sort(byScore);
  const [best] = variables;
  const entry = best !== undefined && best.score >= SCORE_MIN ? /^.*?>[^.>]*[.>]/.exec(best.path)?.[0] : undefined;
  const collection = entry?.replace(/>.*/, ">");
  const isOfOtherEntry = ({ path }: Rated): boolean =>
    path.startsWith(collection ?? " ") && !path.startsWith(entry ?? "");
  const ranked = all
    .filter((row) => !isOfOtherEntry(row))
    .map((row) =>
      entry !== undefined && row.path.startsWith(entry) && !isSizePath(row.path)
        ? { ...row, score: row.score + NEIGHBOUR_BONUS }
        : row,
    )
    .filter(({ score }) => score >= SCORE_MIN)
    .sort(byScore);
  const nameFamily = ({ path }: Rated): string => path.replace(/>[^.>]*/g, ">").replace(/\.\w*\d\w*(?=\.|$)/g, ".");
  const rows: Rated[] = [];
  for (const row of ranked) {
    const isNew = rows.every((other) => !haveSameChanges(row, other) && nameFamily(other) !== nameFamily(row));
    if (isNew && rows.length < ROWS_MAX) rows.push(row);
  }
  // A state has the name that the user gave it, and its variable has the lines.
  return rows.map((row) => {
    const twin = row.isState ? variables.find((other) => haveSameChanges(other, row)) : undefined;
    return twin === undefined ? row : { ...twin, path: `${row.path} (${twin.path})` };
  });
}

function haveSameChanges(first: Rated, second: Rated): boolean {
  return [...first.now].every(([node, own]) => {
    const other = second.now.get(node);
    const isAtOnce = own?.time === other?.time || (own?.isInitial ?? other?.isInitial) === true;
    return isAtOnce && String(own?.value ?? null) === String(other?.value ?? null);
  });
}

interface Told {
  readonly row: Rated;
  readonly change: VariableChange;
  readonly line: VariableLine | undefined;
}

/** The first two rows get two sentences each. A row in which no node stands out comes last. */
function listTold(rows: readonly Rated[], nodes: readonly string[]): Told[] {
  const isPlain = ({ odd }: Rated): number => Number(odd.length === 0);
  const byRow = rows
    .toSorted((a, b) => isPlain(a) - isPlain(b))
    .map((row) => {
      const isNews = ({ node, time, isInitial }: VariableChange): boolean =>
        nodes.includes(node) && (isInitial !== true || row.ends[node]?.some((end) => end < time) === true);
      return row.telling.filter(isNews).map((change): Told => ({ row, change, line: row.lines[change.line ?? -1] }));
    });
  const [first = [], second = [], ...others] = byRow;
  const inOrder = [
    ...first.slice(0, 2),
    ...second.slice(0, 2),
    ...others.flatMap((told) => told.slice(0, 1)),
    ...first.slice(2),
  ];
  return inOrder.slice(0, CHANGES_MAX);
}

function describeChange({ row, change, line }: Told, clues: Clues): Beliefs["changes"][number] {
  const { time, record, node, value, isInitial } = change;
  const own = row.byNode.get(node) ?? [];
  const endedAt = row.ends[node]?.findLast((end) => end < time) ?? -1;
  const before = own.findLast(
    (one) => one !== change && one.time <= (isInitial ? endedAt : time) && own.indexOf(one) < own.indexOf(change),
  );
  const show = (shown: VariableChange["value"]): string => shorten(formatValue(shown), VALUE_MAX);
  const name = row.path.replace(/^.* \((.*)\)$/, "$1");
  const isRestart = before !== undefined && before.time <= endedAt;
  const action = isRestart
    ? `had ${name} = ${show(before.value)} before its restart, and now gets ${show(value)}`
    : before === undefined || before.value === null
      ? `sets ${name} to ${show(value)}`
      : `changes ${name} from ${show(before.value)} to ${show(value)}`;
  const owner = line === undefined || line.owner === "" || line.owner === "closure" ? "" : ` in ${line.owner}()`;
  const isKept = row.now.get(node) === change && time < clues.since;
  const text = `${node} ${action}${owner}${isKept ? ", and still has that value" : ""}.`;
  return { time, record, text, ...(line && { place: { file: line.file, line: line.line } }) };
}
