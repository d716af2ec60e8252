// The roles of the nodes over time: the bands of their lanes, changes of the leader, and times with two of them.
import {
  byMoment,
  type AccountStep,
  type ConflictMark,
  type LaneBand,
  type Mark,
  type Moment,
  type Period,
} from "../../results/cluster-explanation.ts";
import { inferLeaders } from "../../topology/inferred-leaders.ts";
import { listTwoLeaders } from "./two-leaders.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import { listWords, shorten } from "../../text/words.ts";
import { formatLength } from "../diagnosis.ts";
import { createEventStep, momentOf, type ClusterRun } from "./cluster-run.ts";
import { fact, inference } from "./evidence.ts";
import { findAnnouncement, quoteLine } from "./printed-lines.ts";
import { RECENT } from "../../topology/leadership.ts";

/** A time in which a state of a node had one value. */
export interface Tenure extends Period {
  readonly node: string;
  readonly value: string;
  /** The term that the node reported with the state, if any. */
  readonly term?: string | undefined;
  /** True if it comes from an `Election`, whose word for a term is "epoch". */
  readonly isOfElection?: boolean;
  /** Absent for a recorded state. */
  readonly inferredFrom?: "messages" | "acknowledgements";
}

const LEADERS = new Map([
  ["leader", "leaders"],
  ["primary", "primaries"],
  ["master", "masters"],
]);
const STOPS = new Map([
  ["crash", "no power"],
  ["kill", "killed"],
  ["pause", "paused"],
  ["exit", "exited"],
]);
/** µs. */
const ANSWER_LAG = 20_000;
/** A leader that learns of its successor within this time is not worth a word, µs. */
const LINGERING = 500_000;

/** The values of one state of a node. They end with its process, and with their epoch: a new fence is `open` for none. */
export function listTenures(run: ClusterRun, node: string, key: string): Tenure[] {
  const tenures: Tenure[] = [];
  let open: Pick<Tenure, "from" | "value" | "term" | "isOfElection"> | undefined;
  let epoch: unknown;
  for (const state of run.statesOf(node)) {
    const isEnd = isProcessRecord(state) && state.value === "down";
    const isOwn = state.origin === "program" && state.key === key;
    const isChange = isOwn && (state.value !== open?.value || state.fields["epoch"] !== epoch);
    if (!isEnd && !isChange) continue;
    epoch = state.fields["epoch"];
    if (open !== undefined) tenures.push({ node, ...open, to: momentOf(state) });
    const term = { term: state.fields["term"]?.toString(), isOfElection: "election" in state.fields };
    open = isEnd ? undefined : { from: momentOf(state), value: state.value, ...term };
  }
  return open === undefined ? tenures : [...tenures, { node, ...open, to: run.end }];
}

/** The times in which the members led, in the order of their beginnings. */
export function listLeaders(run: ClusterRun): Tenure[] {
  return run.members
    .flatMap((node) => listTenures(run, node, "role").filter(({ value }) => LEADERS.has(value.toLowerCase())))
    .sort((a, b) => byMoment(a.from, b.from));
}

/** For a run without roles: the times in which a node seems to lead, by its acknowledgements or its share of the messages. */
export function listInferredLeaders(run: ClusterRun): Tenure[] {
  const candidates = run.topology.listCandidates();
  const { evidence, spans = [] } = (candidates.length > 1 ? inferLeaders(run.trace, candidates) : undefined) ?? {};
  // The middle of a chain has the most messages too. Unlike a leader, it neither calls all others nor is called by all.
  const hub = spans[0]?.node ?? "";
  const others = run.topology.listReplicas(hub);
  const isStar =
    others.every((one) => run.topology.listCalled(hub).includes(one)) ||
    others.every((one) => run.topology.listCalled(one).includes(hub));
  if (evidence === "messages" && !isStar) return [];
  // A deposed leader's span ends where the next one begins, unless clients have seen it go on.
  const twoLeaders = listTwoLeaders(run.result, run.trace.annotations);
  return spans.map((span) => {
    const overlap = twoLeaders.find(({ nodes, from }) => nodes.includes(span.node) && from >= span.from.time);
    const goesOn = overlap !== undefined && overlap.from <= span.to.time + RECENT && overlap.to > span.to.time;
    const to = goesOn ? run.findMoment(overlap.to) : span.to;
    return { ...span, to, value: "leader", inferredFrom: evidence ?? "messages" };
  });
}

/** The bands of a lane. @param contested  The state that the broken rule is about. It is shown for a node without a role. */
export function listBands(
  run: ClusterRun,
  node: string,
  { leaders, contested }: { readonly leaders: readonly Tenure[]; readonly contested: ContestedState | undefined },
): LaneBand[] {
  const keys = run.statesOf(node).flatMap(({ origin, key }) => (origin === "program" ? [key] : []));
  const isMember = run.members.includes(node);
  const key = ["role", contested?.key, isMember ? keys[0] : undefined].find((one) => keys.includes(one ?? ""));
  const states =
    key?.startsWith(BACKEND) === true && key !== contested?.key
      ? listBackendBands(run, node)
      : listTenures(run, node, key ?? "").map(({ from, to, value }): LaneBand => {
          const leads =
            key === "role" ? LEADERS.has(value.toLowerCase()) : key === contested?.key && value === contested?.value;
          const text = key === "role" || value.includes(" ") ? value : `${String(key).replace(">", " ")} ${value}`;
          return { from, to, text: shorten(text, 40), tone: leads ? "leader" : "plain" };
        });
  const inferred = leaders
    .filter((tenure) => tenure.node === node && tenure.inferredFrom !== undefined)
    .map(({ from, to }): LaneBand => ({
      from,
      to,
      text: "seems to lead",
      tone: "inferred",
      evidence: inference([from, to]),
    }));
  const process = run.statesOf(node).filter(isProcessRecord);
  const stops = process.flatMap((state, i): LaneBand[] => {
    if (state.value === "up") return [];
    const next = process[i + 1];
    const text = STOPS.get(String(state.fields["reason"])) ?? state.value;
    return [{ from: momentOf(state), to: next === undefined ? run.end : momentOf(next), text, tone: "stopped" }];
  });
  // Without a role, the acknowledged writes show that two nodes lead.
  const writing = (key === "role" ? [] : listTwoLeaders(run.result, run.trace.annotations))
    .filter(({ nodes }) => nodes.includes(node))
    .map(({ from, to }): LaneBand => ({
      from: inferred.find((band) => band.from.time < from && band.to.time >= from)?.from ?? run.findMoment(from),
      to: run.findMoment(to),
      text: "acts as leader",
      tone: "leader",
    }));
  return [...states, ...inferred, ...writing, ...stops];
}

const BACKEND = "backend>";

/** The lane of a balancer names all backends that are out of service. */
function listBackendBands(run: ClusterRun, node: string): LaneBand[] {
  const states = run.statesOf(node).filter(({ key }) => key.startsWith(BACKEND));
  const values = new Map<string, string>();
  return states.map((state, i) => {
    values.set(state.key.slice(BACKEND.length), state.value);
    const down = [...values].flatMap(([name, value]) => (value === "up" ? [] : name));
    const text = down.length === 0 ? "backends up" : `${down.sort().join(", ")} out of service`;
    const next = states[i + 1];
    return {
      from: momentOf(state),
      to: next === undefined ? run.end : momentOf(next),
      text: shorten(text, 40),
      tone: "plain",
    };
  });
}

/** A value that only one node should have, such as `lock=held`. */
export interface ContestedState {
  readonly key: string;
  readonly value: string;
}

/** The time that two tenures share, if it has any length. */
export function findOverlap(one: Period, other: Period): Period | undefined {
  const from = byMoment(one.from, other.from) > 0 ? one.from : other.from;
  const to = byMoment(one.to, other.to) < 0 ? one.to : other.to;
  return to.time > from.time ? { from, to } : undefined;
}

/** `for 18 s`, or `until the run ends`. */
export function describeLength({ from, to }: Period, run: ClusterRun): string {
  return to.record >= run.end.record ? "until the run ends" : `for ${formatLength(to.time - from.time)}`;
}

/** The step for the last time before the violation at which two nodes began to acknowledge writes, unless a mark has two leaders. */
export function describeTwoWriters(
  run: ClusterRun,
  during: Period & { readonly marks: readonly Mark[] },
): AccountStep[] | undefined {
  const overlap = listTwoLeaders(run.result, run.trace.annotations).findLast(
    ({ from }) => from >= during.from.time && from <= during.to.time + RECENT,
  );
  if (overlap === undefined || during.marks.some(({ type }) => type === "conflict")) return undefined;
  const { nodes } = overlap;
  const period = { from: run.findMoment(overlap.from), to: run.findMoment(overlap.to) };
  const length = describeLength(period, run);
  const text = `${listWords(nodes)} both acknowledge writes, so there are two leaders ${length}.`;
  return [{ ...period.from, text, marks: [markConflict(period, run, { nodes, name: "two leaders" })] }];
}

export function markConflict(
  period: Period,
  run: ClusterRun,
  { nodes, name }: Pick<ConflictMark, "nodes" | "name">,
): ConflictMark {
  return { type: "conflict", nodes, ...period, name, text: `${listWords(nodes)}, ${describeLength(period, run)}` };
}

/**
 * Steps for the first and the last change of leader within a period. A leader may learn late that it was replaced, so a time with two
 * leaders is shown only if both lead one term, or if the old one then served an operation of the violation.
 *
 * @param during.marks  The marks of those operations, among others.
 */
export function describeSuccession(
  run: ClusterRun,
  leaders: readonly Tenure[],
  during: Period & { readonly marks: readonly Mark[] },
): AccountStep[] {
  const changes = leaders.flatMap((next, i) => {
    if (byMoment(next.from, during.from) < 0 || next.from.time > during.to.time + findLag(next)) return [];
    const earlier = leaders.slice(0, i).filter(({ node }) => run.topology.areAlike(node, next.node));
    const rival = earlier.findLast((one) => one.node !== next.node && findOverlap(one, next) !== undefined);
    const previous = rival ?? earlier.at(-1);
    return previous === undefined || previous.node === next.node
      ? []
      : [{ previous, next, isDouble: rival !== undefined }];
  });
  const listServed = ({ previous, next }: { previous: Tenure; next: Tenure }): Served[] =>
    during.marks
      .flatMap(readServed)
      .filter(
        ({ node, from, to }) =>
          node === previous.node && to.record > next.from.record && from.record < previous.to.record,
      );
  const isHarmful = ({ previous, next }: { previous: Tenure; next: Tenure }): boolean =>
    (previous.term !== undefined && previous.term === next.term) || listServed({ previous, next }).length > 0;
  const double = changes.findLast(
    (change) => change.isDouble && change.next.inferredFrom === undefined && isHarmful(change),
  );
  if (double !== undefined) {
    const { previous, next } = double;
    const overlap = findOverlap(previous, next) as Period;
    const name = `two ${LEADERS.get(next.value.toLowerCase()) ?? "leaders"}`;
    const length = describeLength(overlap, run);
    const evidence = fact([previous.from]);
    // Leaders of two terms are in conflict only if the old one still acknowledges writes.
    const hasTwoTerms = previous.term !== undefined && next.term !== undefined && previous.term !== next.term;
    if (hasTwoTerms && listServed(double).every(({ isWrite }) => !isWrite)) {
      const word = next.isOfElection === true ? "epoch" : "term";
      const text = `${next.node} becomes ${next.value} in ${word} ${next.term}, but ${previous.node} stays ${previous.value} of ${word} ${previous.term} ${length}.`;
      return [{ ...createEventStep(next.node, next.from, { text, label: "takes over" }), evidence }];
    }
    const mark = markConflict(overlap, run, { nodes: [previous.node, next.node], name });
    const text = `${next.node} becomes ${next.value} while ${previous.node} still is, so there are ${name} ${length}.`;
    return [{ ...next.from, text, marks: [mark], evidence }];
  }

  const [first, ...later] = changes;
  if (first === undefined) return [];
  if (first.next.inferredFrom !== undefined) return [describeInferredChange(run, changes.at(-1) ?? first, during.to)];
  // The first change and the last one, which is nearest to the failure.
  const told = [first, ...later.slice(-1)];
  return told.map(({ previous, next }): AccountStep => {
    const hasLedBefore = leaders.slice(0, leaders.indexOf(next)).some(({ node }) => node === next.node);
    const overlap = findOverlap(previous, next);
    const stays =
      overlap !== undefined && overlap.to.time - overlap.from.time >= LINGERING
        ? `, but ${previous.node} stays ${previous.value} ${describeLength(overlap, run)}`
        : "";
    const text = `${next.node} takes over from ${previous.node} as ${next.value}${hasLedBefore ? " again" : ""}${stays}.`;
    return { ...createEventStep(next.node, next.from, { text, label: "takes over" }), evidence: fact([previous.from]) };
  });
}

interface Served extends Period {
  readonly node: string;
  /** True for an acknowledged write. */
  readonly isWrite: boolean;
}

function readServed(mark: Mark): Served[] {
  if (mark.type === "writes") return mark.moments.map((at) => ({ node: mark.node, from: at, to: at, isWrite: true }));
  return mark.type === "operation" ? [{ ...mark, isWrite: mark.tone === "write" }] : [];
}

/** An answer shows a new leader only when it reaches its client, a moment after the node has served it. */
function findLag({ inferredFrom }: Tenure): number {
  return inferredFrom === "acknowledgements" ? ANSWER_LAG : 0;
}

/** The step stands at the printed line that announces the change, if there is one. */
function describeInferredChange(
  run: ClusterRun,
  { previous, next }: { readonly previous: Tenure; readonly next: Tenure },
  until: Moment,
): AccountStep {
  const latest = byMoment(next.from, until) < 0 ? next.from : { time: until.time, record: until.record - 1 };
  const line = findAnnouncement(run, next.node, { from: previous.from, to: latest });
  const at = line === undefined ? latest : momentOf(line);
  const sign = next.inferredFrom === "messages" ? "becomes the centre of the messages" : "begins to serve the clients";
  let reason = `it ${sign}`;
  if (line?.node === next.node) reason = `it prints "${quoteLine(line)}", and ${sign}`;
  else if (line !== undefined) reason = `${line.node} prints "${quoteLine(line)}", and ${next.node} ${sign}`;
  const evidence = inference([previous.to, at, next.from]);
  return {
    ...at,
    text: `${next.node} seems to take over from ${previous.node}: ${reason}.`,
    marks: [{ type: "event", node: next.node, at, text: "seems to take over", evidence }],
    evidence,
  };
}
