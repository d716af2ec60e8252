// What did the nodes believe when the run failed? The table has only the states that the rule names, the variables that a step names,
// and those that hold the contested value.
import type { Beliefs, Contribution } from "../../results/run-account.ts";
import { isShortMark } from "../../text/marks.ts";
import { shorten } from "../../text/words.ts";
import type { CodeFact } from "../../trace/origins.ts";
import type { Micros } from "../../trace/record.ts";
import {
  findChangeAt,
  formatValue,
  listOddNodes,
  OBJECT_TEXT,
  type VariableChange,
  type VariableLog,
  type VariableValue,
} from "../../trace/variables.ts";
import { findSubject } from "../causes/subject.ts";
import { listFactLines, tellFact } from "../cluster/code-steps.ts";
import type { FailedRun } from "../failed-run.ts";
import { listStateChanges } from "./state-changes.ts";

const ROWS_MAX = 3;
const NODES_MAX = 5;
const VALUE_MAX = 24;

interface Row {
  readonly name: string;
  /** Of the nodes that have ever had the variable, and of their replicas. */
  readonly values: ReadonlyMap<string, VariableValue | undefined>;
}

export function describeBeliefs(run: FailedRun): Contribution | undefined {
  const { result, trace, account } = run;
  if (result.files === undefined || account.main.isAboutComponents === true) return undefined;
  const facts = trace.origins?.facts ?? [];
  const { time } = account.moment;
  const rows = listRows(run, facts).slice(0, ROWS_MAX);
  // A cluster has the facts among its steps already, and a table of requests has no place for them.
  const untold = account.figure === "none" ? facts : [];
  const remarks = facts.filter(({ isAside, place }) => isAside === true && place === undefined).map(tellFact);
  const told = {
    steps: untold.filter(({ isAside }) => isAside !== true).map(tellFact),
    context: remarks.map(({ time, record, text }) => ({ time, record, text })),
    code: listFactLines(untold),
  };
  if (rows.length === 0) return told;

  const having = new Set(rows.flatMap(({ values }) => [...values.keys()]));
  const important = new Set([...account.main.violation.nodes, ...facts.map(({ node }) => node), ...having]);
  const chosen = [...important].filter((node) => having.has(node)).slice(0, NODES_MAX);
  const nodes = result.nodes.map(({ id }) => id).filter((node) => chosen.includes(node));
  const beliefs: Beliefs = {
    time,
    nodes,
    rows: rows.map(({ name, values }) => ({
      name,
      values: nodes.map((node) =>
        shorten(formatValue(values.has(node) ? (values.get(node) ?? null) : undefined), VALUE_MAX),
      ),
      odd: listOdd(values, account.main.violation.nodes).filter((node) => nodes.includes(node)),
    })),
  };
  return { ...told, beliefs };
}

function listRows({ result, trace, account }: FailedRun, facts: readonly CodeFact[]): Row[] {
  const { time } = account.moment;
  const { violation } = account.main;
  const key = String(violation.facts?.["key"] ?? violation.anomaly?.key ?? "");
  const changed = violation.record >= 0 && violation.record < trace.count ? trace.record(violation.record) : undefined;
  const words = `${account.checker} ${violation.message} ${key} ${changed?.kind === "state" ? changed.key : ""}`;
  const families = new Set(words.split(/[^\w.>-]+/).map((word) => word.replace(/>.*|\.$/, "")));
  const states = listStateChanges(trace, { until: time, isWanted: (family) => families.has(family) });
  const { variables = { paths: {}, ends: {} } } = trace.origins ?? {};
  const { lost } = findSubject({ result, trace }) ?? {};
  const isOfValue = ([path, changes]: [string, readonly VariableChange[]]): boolean =>
    (!isShortMark(lost ?? "") || new RegExp(`[.>]${RegExp.escape(key)}(\\.value)?$`).test(path)) &&
    changes.some(({ value }) => String(value) === lost);
  const ofValue = Object.entries(variables.paths)
    .filter(isOfValue)
    .map(([path]) => path);
  const running = result.nodes.filter(({ id }) => !isDown(variables, { node: id, time }));
  const programs = new Map(running.map(({ id, program }) => [id, program]));
  const read = (log: Pick<VariableLog, "paths" | "ends">, paths: readonly string[]): Row[] =>
    paths.map((name) => ({ name, values: readValues(log, { path: name, time, programs }) }));
  const differs = ({ values }: Row): boolean => new Set(values.values()).size > 1;
  const hasValue = ({ values }: Row): boolean =>
    [...values.values()].some((value) => (value ?? OBJECT_TEXT) !== OBJECT_TEXT);
  const named = [...new Set(facts.flatMap(({ path }) => path ?? []))];
  const ofStates = read(states, Object.keys(states.paths));
  // Two owners of one entry have equal values.
  const isBroken = ({ name }: Row): boolean =>
    ofStates.length === 1 || (changed?.kind === "state" && changed.key === name && violation.message.includes(name));
  return [
    ...ofStates.filter(isBroken),
    ...ofStates.filter((row) => !isBroken(row) && differs(row)),
    ...read(variables, ofValue)
      .filter((row) => differs(row) && row.values.values().some((value) => String(value) === lost))
      .slice(0, 1),
    ...read(
      variables,
      named.filter((path) => !ofValue.includes(path)),
    ).filter((row) => hasValue(row) && (differs(row) || row.values.size === 1)),
  ];
}

function isDown(
  { paths, ends }: Pick<VariableLog, "paths" | "ends">,
  at: { readonly node: string; readonly time: Micros },
): boolean {
  const end = ends[at.node]?.findLast((time) => time <= at.time);
  const isLater = ({ node, time }: VariableChange): boolean => node === at.node && time > (end ?? 0) && time <= at.time;
  return end !== undefined && !Object.values(paths).some((changes) => changes.some(isLater));
}

/** A replica that has never had an entry lacks it, which may be the point. */
function readValues(
  log: Pick<VariableLog, "paths" | "ends">,
  {
    path,
    time,
    programs,
  }: { readonly path: string; readonly time: Micros; readonly programs: ReadonlyMap<string, string> },
): Row["values"] {
  const having = new Set(log.paths[path]?.map(({ node }) => programs.get(node)));
  const nodes = [...programs.keys()].filter((node) => having.has(programs.get(node)));
  return new Map(nodes.map((node) => [node, findChangeAt(log, { path, node, time })?.value]));
}

/** The nodes of the violation, if only they have a value, as two leaders do. Otherwise those that lack the commonest one. */
function listOdd(given: Row["values"], named: readonly string[]): string[] {
  const values = new Map([...given].map(([node, value]) => [node, value ?? null]));
  const own = named.filter((node) => values.has(node));
  const alike = [...values.keys()].filter((node) => values.get(node) === values.get(own[0] ?? ""));
  const isTheirs =
    own.length > 1 && own.length < values.size && new Set(alike).symmetricDifference(new Set(own)).size === 0;
  return isTheirs ? own : listOddNodes(values);
}
