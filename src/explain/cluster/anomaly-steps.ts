// The steps about the operations that contradict each other.
import type { Anomaly } from "../../history/anomaly.ts";
import { identityOf } from "../../history/client-operation.ts";
import { describeLostWrites, returned } from "../../history/phrases.ts";
import {
  isInference,
  type AccountStep,
  type ConflictMark,
  type Mark,
  type Moment,
  type OperationMark,
  type WritesMark,
} from "../../results/cluster-explanation.ts";
import { formatCount, listWords, sentence } from "../../text/words.ts";
import { formatLength } from "../diagnosis.ts";
import type { ClusterRun } from "./cluster-run.ts";
import type { ClusterCore } from "./core.ts";
import { describeReceipt, findHandled, isSecondCopy } from "./decisions.ts";
import {
  describeService,
  findWrittenValue,
  isReadOperation,
  labelOperation,
  nameAnswer,
  nameChange,
  showBriefly,
} from "./operation-words.ts";
import { findService, type Service } from "./served-operations.ts";
import { followWrite, type ContestedWrite, type Spread } from "./spread.ts";

/** An anomaly, or the operations that another rule names. The headline is absent for such a rule. */
export type Contradiction = Pick<Anomaly, "operations" | "culprit"> &
  Partial<Pick<Anomaly, "kind" | "headline" | "expected" | "count" | "lost" | "cycle" | "tally">> & {
    /** In place of the last sentence. */
    readonly message?: string;
  };

type Served = ContestedWrite;

/** Marks of many writes that are drawn at one node. */
const WRITES_MAX = 48;
/** Characters of a headline that fit in two lines. */
const HEADLINE_MAX = 130;

export function describeContradiction(anomaly: Contradiction, run: ClusterRun): ClusterCore {
  const served = anomaly.operations.map((operation) => ({ operation, service: findService(operation, run) }));
  const culprit = served[anomaly.culprit] as Served;
  const others = served.filter((one) => one !== culprit).sort((a, b) => a.service.from.record - b.service.from.record);
  const write = anomaly.cycle === undefined ? findContestedWrite(others, culprit) : undefined;
  const readers = served.map(({ service }) => service.node);
  const spread = write && followWrite(write, run, { reader: culprit.service, readers });
  const losses = listLosses(anomaly, run);

  const finals = culprit.operation.isFinal === true ? others.filter(({ operation }) => operation.isFinal) : [];
  const rest = others.filter((one) => one !== write && !finals.includes(one));
  const pivot = (write ?? culprit).service.from.record;
  const groups = Map.groupBy(rest, ({ service: { from } }) =>
    from.record < pivot ? "before" : from.record < culprit.service.from.record ? "between" : "after",
  );
  const contradiction = describeCulprit([culprit, ...finals], anomaly, write);
  const steps = [
    ...[...groups.values()].map((group) => describeGroup(group)),
    ...(write && spread ? [describeWrite(write, spread, losses)] : []),
    ...describeDisturbedAnswer(served, run),
    ...(spread?.catchUp ? [spread.catchUp] : []),
    {
      ...contradiction,
      marks: [...contradiction.marks, ...(anomaly.kind === "two-holders" ? markHolders(served, culprit) : [])],
    },
  ];
  const start = write ?? others[0] ?? culprit;
  const wrong = [culprit, ...finals.filter((one) => isWrong(one, culprit, anomaly))];
  const ends = [start.service.to, ...(spread?.marks.map(({ to }) => to) ?? [])];
  return {
    headline: createHeadline(anomaly, served, losses),
    steps,
    nodes: [...new Set([start.service.node, ...readers])],
    damage: { from: start.service.from, to: ends.reduce((a, b) => (b.record > a.record ? b : a)) },
    holders: spread?.holders ?? new Map<string, Moment>(),
    contest: wrong.includes(start) ? undefined : { write: start.service, wrong: wrong.map(({ service }) => service) },
    missers: spread?.marks.filter((mark) => mark.fate !== "delivered" && !isInference(mark)).map(({ node }) => node),
    stranded: write && spread?.isStranded === true ? nameChange(write.operation) : undefined,
    code: [],
  };
}

/** Of replicas that differ, only those with the culprit's result are wrong. */
function isWrong({ operation }: Served, culprit: Served, { kind }: Contradiction): boolean {
  return kind !== "divergence" || operation.note === culprit.operation.note;
}

/** An answer of the contradiction that a node gave on a member's message which was late or a second copy. */
function describeDisturbedAnswer(served: readonly Served[], run: ClusterRun): AccountStep[] {
  const writesFirst = served.toSorted(
    (a, b) =>
      Number(isReadOperation(a.operation)) - Number(isReadOperation(b.operation)) ||
      b.service.to.record - a.service.to.record,
  );
  for (const { operation, service } of writesFirst) {
    const delivery = operation.outcome === "ok" ? findHandled(run, service.node, service.answer ?? -1) : undefined;
    if (delivery === undefined || !run.members.includes(delivery.from)) continue;
    const since = service.from.record;
    if (run.isCause(delivery.id) || isSecondCopy(delivery, run, since))
      return [describeReceipt(delivery, run, { action: nameAnswer(operation), since })];
  }
  return [];
}

/** The latest change that the culprit does not show. */
function findContestedWrite(others: readonly Served[], { operation: culprit }: Served): Served | undefined {
  const changes = others.filter(
    ({ operation }) => !isReadOperation(operation) && !["release", "transfer"].includes(operation.f),
  );
  const isUnseen = ({ operation }: Served): boolean => {
    const value = findWrittenValue(operation);
    return value === undefined || identityOf(value) !== identityOf(culprit.value);
  };
  return changes.findLast(isUnseen) ?? changes.at(-1);
}

function markOperation({ operation, service }: Served, { isBad = false } = {}): OperationMark {
  const { node, from, to } = service;
  const own = operation.outcome !== "ok" ? "unknown" : isReadOperation(operation) ? "read" : "write";
  const end = { ok: own === "write" && !isBad ? " ✓" : "", fail: ", failed", info: ", no ack" }[operation.outcome];
  return { type: "operation", node, from, to, text: labelOperation(operation) + end, tone: isBad ? "bad" : own };
}

/** Nodes that did the same share a clause: `n1 and n2 each return 5`. */
function joinClauses(group: readonly Served[]): string {
  const byWords = Map.groupBy(group, ({ operation, service }) => describeService(operation, service));
  const clauses = [...byWords].map(([words, same]) => {
    const nodes = [...new Set(same.map(({ service }) => service.node))];
    return nodes.length > 1
      ? `${listWords(nodes)} each ${words.replace(/^is /, "are ").replace(/^(\w{3,})s /, "$1 ")}`
      : `${listWords(nodes)} ${words}`;
  });
  return clauses.join("; ");
}

export function describeGroup(group: readonly Served[]): AccountStep {
  const [{ operation, service }] = group as [Served];
  const at = operation.outcome === "ok" ? service.to : service.from;
  return { ...at, text: `${joinClauses(group)}.`, marks: group.map((one) => markOperation(one)) };
}

function describeWrite(write: Served, spread: Spread, losses: readonly Loss[]): AccountStep {
  const step = describeGroup([write]);
  const marks: Mark[] = [...step.marks, ...spread.marks, ...losses.map(({ mark }) => mark)];
  return { ...step, text: `${joinClauses([write])}${spread.text}.`, marks };
}

export function describeCulprit(
  group: readonly Served[],
  anomaly: Contradiction,
  write: Served | undefined,
): AccountStep {
  const [{ operation, service }] = group as [Served];
  const { kind, expected, count = 1, lost, cycle, tally, message } = anomaly;
  const clauses = `${operation.isFinal === true ? "In the end, " : ""}${joinClauses(group)}`;
  let objection = `; expected ${String(expected)}`;
  if (kind === "two-holders") objection = ", although it is still held";
  else if (tally !== undefined) objection = `, although ${tally}`;
  else if (kind === "offset-conflict" && !isReadOperation(operation))
    objection = `${operation.note.replace(/^acknowledged/, "")}${objection}`;
  else if (kind === "took-effect-twice") objection = " again";
  else if (cycle !== undefined) objection = ", which closes a cycle: each transaction must come before the next";
  else if (lost !== undefined && count > 1)
    objection = `; ${formatCount(count)} acknowledged writes are missing in all`;
  else if (lost !== undefined || kind === "divergence" || kind === "resurrected") objection = "";
  else if (kind === "stale-read" && isReadOperation(operation)) objection = `, but it should be ${String(expected)}`;
  const missed =
    write !== undefined && (kind === "stale-read" || kind === "lost-write")
      ? findWrittenValue(write.operation)
      : undefined;
  const isOfRegister = missed !== undefined && operation.f === "read" && write?.operation.f !== "add";
  const marks = group.map((one): OperationMark => {
    const own = markOperation(one, { isBad: isWrong(one, group[0] as Served, anomaly) });
    // The final reads of all nodes are one step, so they stand in one column.
    const mark = { ...own, from: service.from, to: service.to };
    return isOfRegister ? { ...mark, text: `${mark.text}, not ${showBriefly(missed)}` } : mark;
  });
  return { ...service.to, text: sentence(message ?? clauses + objection), marks, isBad: true };
}

/** The time from the second grant of a lock to the first holder's release. */
function markHolders(served: readonly Served[], { operation, service }: Served): ConflictMark[] {
  const release = served.find((one) => one.operation.f === "release");
  if (release === undefined || release.service.from.time <= service.to.time) return [];
  const text = `${release.operation.process} and ${operation.process}, for ${formatLength(release.service.from.time - service.to.time)}`;
  return [{ type: "conflict", nodes: [], from: service.to, to: release.service.from, name: "two holders", text }];
}

interface Loss {
  readonly node: string;
  readonly mark: WritesMark;
}

/** The lost writes at each node, if there are several. */
function listLosses({ lost = [], count = 1 }: Contradiction, run: ClusterRun): Loss[] {
  if (lost.length < 2) return [];
  const services = lost.flatMap((call): Service[] => {
    const end = run.completions.get(call);
    return end === undefined ? [] : [findService({ process: end.node, call, return: end.id, outcome: "ok" }, run)];
  });
  const byNode = Map.groupBy(services, ({ node }) => node);
  return [...byNode].map(([node, own]) => {
    const moments = own.map(({ to }) => to).sort((a, b) => a.record - b.record);
    // Of very many, the anomaly has only a sample, which gives no number for each of several nodes.
    const exact = byNode.size === 1 ? count : lost.length === count ? own.length : undefined;
    const text = `× ${exact === undefined ? "" : `${formatCount(exact)} `}acknowledged, then lost`;
    return { node, mark: { type: "writes", node, moments: sampleMoments(moments), text, isLost: true } };
  });
}

export function sampleMoments(moments: readonly Moment[]): Moment[] {
  const count = Math.min(WRITES_MAX, moments.length);
  const stride = (moments.length - 1) / Math.max(1, count - 1);
  return Array.from({ length: count }, (_, i) => moments[Math.round(i * stride)] as Moment);
}

/** The anomaly's own headline, with the nodes that served its operations in place of those that the clients asked. */
function createHeadline(
  anomaly: Contradiction,
  served: readonly Served[],
  losses: readonly Loss[],
): string | undefined {
  const { headline, count = 1, cycle, kind } = anomaly;
  if (headline === undefined) return undefined;
  if (losses.length > 0)
    return describeLostWrites(
      count,
      losses.map(({ node }) => node),
    );
  if (cycle !== undefined && headline.length > HEADLINE_MAX) {
    const keys = [...new Set(cycle.flatMap(({ key }) => key ?? []))];
    const where = keys.length === 0 ? "" : ` on ${keys.length > 1 ? "keys" : "key"} ${listWords(keys)}`;
    return `${String(kind)}: ${cycle.length} transactions${where} fit in no order`;
  }
  const { operation, service } = served[anomaly.culprit] as Served;
  const subject = returned(operation);
  const isServed = service.node !== operation.process && headline.startsWith(subject);
  let text = isServed ? `${service.node} returned${headline.slice(subject.length)}` : headline;
  for (const one of served) {
    const asked = one.operation.node;
    if (asked === undefined || asked === one.service.node) continue;
    text = text
      .replace(` at ${asked}`, ` at ${one.service.node}`)
      .replace(` from ${asked}`, ` from ${one.service.node}`);
    if (one.operation === operation && text.startsWith(`${asked} `)) text = service.node + text.slice(asked.length);
  }
  return text;
}
