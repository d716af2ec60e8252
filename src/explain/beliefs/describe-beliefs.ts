// What did the nodes believe when the run failed? The table has only the states that the rule names, the variables of the facts in
// `../causes`, and the entries of the failed key. Those facts are its sentences, and their lines come first in the account.
import type { AccountStep, CodeLine, MessageMark } from "../../results/cluster-explanation.ts";
import type { Beliefs, Contribution } from "../../results/run-account.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { shorten } from "../../text/words.ts";
import type { CodeFact } from "../../trace/origins.ts";
import type { Micros } from "../../trace/record.ts";
import {
  findChangeAt,
  formatValue,
  isSizePath,
  listOddNodes,
  OBJECT_TEXT,
  type VariableChange,
  type VariableLog,
  type VariableValue,
} from "../../trace/variables.ts";
import type { FailedRun } from "../failed-run.ts";
import { listStateChanges } from "./state-changes.ts";

const ROWS_MAX = 3;
const NODES_MAX = 5;
const CODE_LINES_MAX = 3;
const VALUE_MAX = 24;

interface Row {
  readonly name: string;
  /** Of the nodes that have ever had the variable, and of their replicas. */
  readonly values: ReadonlyMap<string, VariableValue | undefined>;
}

export function describeBeliefs(run: FailedRun): Contribution | undefined {
  const { result, trace, account } = run;
  if (result.files === undefined || account.main.isAboutComponents === true) return undefined;
  const facts = (trace.origins?.facts ?? []).map((fact) => ({
    ...fact,
    text: maskSecrets(`${fact.node} ${fact.text}`),
  }));
  const { time } = account.moment;
  const rows = listRows(run, facts).slice(0, ROWS_MAX);
  if (rows.length === 0 && facts.length === 0) return undefined;

  const having = new Set(rows.flatMap(({ values }) => [...values.keys()]));
  const important = new Set([...account.main.violation.nodes, ...facts.map(({ node }) => node), ...having]);
  const chosen = [...important].filter((node) => having.has(node)).slice(0, NODES_MAX);
  const nodes = result.nodes.map(({ id }) => id).filter((node) => chosen.includes(node));
  // The picture of a cluster has room for a message.
  const isDrawn = ({ message }: CodeFact): boolean => account.figure === "lanes" && message !== undefined;
  const steps = facts.filter((fact) => isDrawn(fact) && !hasArrow(account.steps, fact)).map(toStep);
  const beliefs: Beliefs = {
    time,
    nodes,
    rows: rows.map(({ name, values }) => ({
      name,
      values: nodes.map((node) => shorten(formatValue(values.get(node)), VALUE_MAX)),
      odd: listOdd(values, account.main.violation.nodes).filter((node) => nodes.includes(node)),
    })),
    changes: facts
      .filter((fact) => !steps.some(({ text }) => text === `${fact.text}.`))
      .map(({ time: at, record, text, place }) => ({
        time: at,
        record,
        text: `${text}.`,
        ...(place && { place: { file: place.file, line: place.line } }),
      }))
      .sort((a, b) => a.time - b.time || a.record - b.record),
  };
  const code = facts.flatMap(({ place, node }): CodeLine[] =>
    place ? [{ ...place, role: maskSecrets(`${node} ${place.role}`) }] : [],
  );
  // A wrong clock is evidence too, and no step shows it.
  const clocks = account.code.filter(({ isClock }) => isClock);
  return { steps, beliefs, code: [...clocks, ...code.slice(0, CODE_LINES_MAX)] };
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
  const ofKey = Object.keys(variables.paths).filter(
    (path) => key !== "" && !isSizePath(path) && path.split(/[.>]/).includes(key),
  );
  const running = result.nodes.filter(({ id }) => !isDown(variables, { node: id, time }));
  const programs = new Map(running.map(({ id, program }) => [id, program]));
  const read = (log: Pick<VariableLog, "paths" | "ends">, paths: readonly string[]): Row[] =>
    paths.map((name) => ({ name, values: readValues(log, { path: name, time, programs }) }));
  const differs = ({ values }: Row): boolean => new Set(values.values()).size > 1;
  const hasValue = ({ values }: Row): boolean =>
    [...values.values()].some((value) => (value ?? OBJECT_TEXT) !== OBJECT_TEXT);
  const named = [...new Set(facts.flatMap(({ path }) => path ?? []))];
  const ofStates = read(states, Object.keys(states.paths));
  return [
    ...(ofStates.length > 1 ? ofStates.filter(differs) : ofStates),
    ...read(
      variables,
      named.filter((path) => !ofKey.includes(path)),
    ).filter(hasValue),
    ...read(variables, ofKey).filter((row) => hasValue(row) && differs(row)),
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

function hasArrow(steps: readonly AccountStep[], { node, message }: CodeFact): boolean {
  return steps.some(({ marks }) =>
    marks.some((mark) => mark.type === "message" && mark.sender === node && mark.node === message?.to),
  );
}

function toStep({ time, record, node, text, message }: CodeFact): AccountStep {
  const { to, value, record: sent } = message as NonNullable<CodeFact["message"]>;
  const at = { time, record };
  const evidence = { kind: "fact", records: [record] } as const;
  const fate = sent < 0 ? "unsent" : "dropped";
  const mark: MessageMark = {
    type: "message",
    sender: node,
    node: to,
    fate,
    text: maskSecrets(value),
    from: at,
    to: at,
    evidence,
  };
  return { ...at, text: `${text}.`, marks: [mark], evidence };
}
