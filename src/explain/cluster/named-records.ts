// The steps for a violation without an anomaly: a rule about states, a user's own rule, a script that failed, or an error.
import { formatEpoch } from "../../text/tokens.ts";
import type { CitedOperation } from "../../history/anomaly.ts";
import type { ClientOperation } from "../../history/client-operation.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import type { AccountStep, ConflictMark, EventMark, Mark } from "../../results/cluster-explanation.ts";
import { withSignalName } from "../../trace/crash.ts";
import { fitLine } from "../../trace/log-lines.ts";
import { truncate, truncateWords } from "../../trace/decoder.ts";
import { readServer } from "../../topology/leadership.ts";
import type { Plain } from "../../data/plain.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import type { InvokeRecord, PointRecord, RecordId, StateRecord, TraceRecord } from "../../trace/record.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import type { Verdict, Violation } from "../../results/verdict.ts";
import { listWords, sentence } from "../../text/words.ts";
import type { ClusterCore } from "./core.ts";
import { momentOf, type ClusterRun } from "./cluster-run.ts";
import { describeEarlierCrash } from "./crashes.ts";
import { describeReceipt, findHandled } from "./decisions.ts";
import { quoteContent } from "./message-names.ts";
import { describePointEvent } from "./point-words.ts";
import { describeLength, findOverlap, listTenures, markConflict, type ContestedState } from "./roles.ts";

/** Records beside the violating one that get a step. */
const RELATED_MAX = 3;
const LABEL_MAX = 36;
const QUOTE_MAX = 80;
const MESSAGE_MAX = 260;

function readValue(body: Plain): Plain {
  const isWrapped = typeof body === "object" && body !== null && !Array.isArray(body);
  return isWrapped ? ((body as { readonly value?: Plain }).value ?? null) : body;
}

export function readInvocation({ name, value }: InvokeRecord): Pick<ClientOperation, "f" | "value"> {
  return { f: name, value: readValue(value) };
}

function listNamed({ record, related = [] }: Violation, { trace }: ClusterRun): TraceRecord[] {
  const read = (ids: readonly number[]): TraceRecord[] =>
    [...new Set(ids)].filter((id) => id >= 0 && id < trace.count).map((id) => trace.record(id));
  // Faults have steps of their own, which include the links that they cut.
  const isOfFault = (one: TraceRecord): boolean =>
    one.kind === "fault" ||
    (one.kind === "state" && one.origin === "world" && one.cause >= 0 && trace.record(one.cause).kind === "fault");
  const others = read(related).filter((one) => one.id !== record && !isOfFault(one));
  return [...others.slice(-RELATED_MAX), ...read([record])];
}

/** The operations that a violation names, if its own record is one. That one is the last. */
export function listNamedOperations(violation: Violation, run: ClusterRun): CitedOperation[] {
  const named = listNamed(violation, run);
  if (named.at(-1)?.kind !== "complete") return [];
  const calls = named.flatMap((one) => (one.kind === "complete" ? one.invoke : one.kind === "invoke" ? one.id : []));
  return calls.filter((call, i) => calls.lastIndexOf(call) === i).map((call) => readOperation(call, run));
}

/** The operation that begins with a record. */
export function readOperation(call: RecordId, run: ClusterRun): CitedOperation {
  const invoke = run.trace.record(call) as InvokeRecord;
  const end = run.completions.get(call);
  const request = readInvocation(invoke);
  const node = readServer(invoke.value);
  return {
    ...request,
    process: invoke.node,
    ...(node !== undefined && { node }),
    ...(invoke.key !== "" && { key: invoke.key }),
    value: end?.outcome === "ok" && request.value === null ? readValue(end.value) : request.value,
    outcome: end?.outcome ?? "info",
    call,
    ...(end && { return: end.id }),
    note: "result",
  };
}

/** @param streams  Steps about messages, which replace one that only says that the same message was received. */
export function describeNamedRecords(verdict: Verdict, streams: readonly AccountStep[], run: ClusterRun): ClusterCore {
  const violation = verdict.violation as Violation;
  const told = streams.flatMap(({ marks }) =>
    marks.flatMap((mark) => (mark.type === "message" ? mark.from.record : [])),
  );
  const named = listNamed(violation, run);
  const own = named.find(({ id, time }) => id === violation.record && time === violation.time);
  // Equal values are what a rule of convergence asks for.
  const conflict = verdict.checker.startsWith("nodes-converge") ? undefined : findConflict(named, violation, run);
  const earlier = named
    .filter((record) => record !== own && record.node !== "" && record.kind !== "timer")
    .map((record) => describeRecord(record, run));
  const last = own === undefined || own.node === "" || own.kind === "timer" ? undefined : describeRecord(own, run);
  // A deadline has no record of its own.
  const at = own === undefined ? run.findMoment(violation.time) : momentOf(own);
  const [firstNode] = violation.nodes;
  const fallback: EventMark[] =
    firstNode === undefined ? [] : [{ type: "event", node: firstNode, at, text: "the rule fails" }];
  const events = (last === undefined ? fallback : [last.mark]).map((mark): Mark => ({ ...mark, isBad: true }));
  const isExclusion = conflict !== undefined && verdict.checker.startsWith("at-most-one");
  const rival = conflict?.mark.nodes.find((node) => node !== own?.node);
  const exit = own && describeExit(own, violation);
  const text =
    isExclusion && own !== undefined && rival !== undefined
      ? `${own.node} becomes ${conflict.words} while ${rival} still is, and both stay so ${describeLength(conflict.mark, run)}.`
      : (exit ?? sentence(truncateWords(maskSecrets(violation.message).replace(/\s+/g, " "), MESSAGE_MAX)));
  const steps: AccountStep[] = [
    ...streams,
    ...earlier.map(({ mark, words }) => ({ ...mark.at, text: sentence(`${mark.node} ${words}`), marks: [mark] })),
    ...(own === undefined
      ? []
      : [...describeEarlierCrash(own, run), ...describeHandled(own, [...told, ...named.map(({ id }) => id)], run)]),
    { ...at, text, marks: [...events, ...(conflict === undefined ? [] : [conflict.mark])], isBad: true },
  ];
  const described = last === undefined ? earlier : [...earlier, last];
  return {
    headline: isExclusion
      ? `${listWords(conflict.mark.nodes)} were both ${conflict.words} ${describeLength(conflict.mark, run).replace("ends", "ended")}`
      : undefined,
    steps,
    nodes: [...new Set([...violation.nodes, ...described.map(({ mark }) => mark.node)])],
    damage: { from: at, to: at },
    holders: new Map(),
    contested: conflict?.state,
    code: described.map(({ mark, origin }) => ({ record: origin, role: `${mark.node} ${mark.text}` })),
  };
}

/** An exit with an error code, and the error that the process printed. */
function describeExit(end: TraceRecord, { crash }: Violation): string | undefined {
  if (!isProcessRecord(end) || crash === undefined) return undefined;
  return `${end.node} ${describeProcess(end)} after it has printed "${truncateWords(maskSecrets(crash.message), MESSAGE_MAX)}".`;
}

/** A step for the message that a member was handling when it broke the rule, unless another step has that message. */
function describeHandled(own: TraceRecord, told: readonly RecordId[], run: ClusterRun): AccountStep[] {
  const delivery = findHandled(run, own.node, own.id);
  return delivery === undefined || told.includes(delivery.id) || told.includes(delivery.sent)
    ? []
    : [describeReceipt(delivery, run)];
}

interface DescribedRecord {
  readonly mark: EventMark;
  /** The rest of a sentence that begins with its node. */
  readonly words: string;
  /** The record whose line of code stands for it. */
  readonly origin: number;
}

function describeRecord(record: TraceRecord, run: ClusterRun): DescribedRecord {
  const line = findPrintedLine(record, run);
  const quote = (length: number): string =>
    `prints "${truncateWords(fitLine(maskSecrets(String(line?.fields["text"])).trim(), length), length)}"`;
  const isRole = record.kind === "state" && record.key === "role";
  const words = line === undefined || isRole ? describeEvent(record, run) : quote(QUOTE_MAX);
  const text = line === undefined || isRole ? truncateWords(words, LABEL_MAX + 10) : quote(LABEL_MAX);
  return {
    mark: { type: "event", node: record.node, at: momentOf(record), text },
    words,
    origin: line?.id ?? record.id,
  };
}

/** The record itself, or the line from which `observe` has read a state. */
function findPrintedLine(record: TraceRecord, run: ClusterRun): PointRecord | undefined {
  const line = run.printedBy(record.node).findLast(({ id }) => id <= record.id);
  if (line === undefined || line.id === record.id) return line;
  if (record.kind !== "state" || record.origin !== "program") return undefined;
  for (let id = line.id + 1; id < record.id; id++) if (run.trace.record(id).kind !== "state") return undefined;
  return line;
}

function describeEvent(record: TraceRecord, run: ClusterRun): string {
  switch (record.kind) {
    case "state":
      if (isProcessRecord(record)) return describeProcess(record);
      if (record.key === "fence" && record.value === "open" && Number(record.fields["epoch"]) > 0)
        return `opens its fence in epoch ${formatEpoch(record.fields["epoch"])}`;
      return record.key === "role" ? `becomes ${record.value}` : `reports ${record.key}: ${truncate(record.value)}`;
    case "point":
      return maskSecrets(describePointEvent(record, findRunCatalog(run.result).packs));
    case "sent":
      return `sends ${quoteContent(record, run)} to ${record.to}`;
    case "delivered":
    case "duplicated":
      return `receives ${quoteContent(record, run)} from ${record.from}`;
    case "dropped":
      return `misses ${quoteContent(record, run)} from ${record.from}`;
    case "invoke":
      return `calls ${record.name} ${record.key}`.trim();
    default:
      return "completes a call";
  }
}

function describeProcess({ value, fields: { reason, code } }: StateRecord): string {
  if (value !== "down") return value === "up" ? "starts" : `is ${value}`;
  if (reason === "uncaught") return "throws an error";
  return reason === "exit" ? withSignalName(`exits with code ${String(code)}`) : "goes down";
}

function nameState({ key, value }: ContestedState): string {
  return key === "role" ? value : `${key}=${value}`;
}

interface Conflict {
  readonly state: ContestedState;
  readonly words: string;
  readonly mark: ConflictMark;
}

/** A state that the violation names, if two of its nodes were in it at that time. */
function findConflict(
  named: readonly TraceRecord[],
  { nodes, time }: Violation,
  run: ClusterRun,
): Conflict | undefined {
  for (const record of named.toReversed()) {
    if (record.kind !== "state" || record.origin !== "program") continue;
    const { key, value } = record;
    const [one, other] = nodes
      .flatMap((node) => listTenures(run, node, key))
      .filter((tenure) => tenure.value === value && tenure.from.time <= time && tenure.to.time > time)
      .sort((a, b) => a.from.record - b.from.record);
    const overlap = one && other && findOverlap(one, other);
    if (one === undefined || other === undefined || overlap === undefined) continue;
    const words = nameState(record);
    const name = key === "fence" && value === "open" ? "both may write" : `both ${words}`;
    return { state: { key, value }, words, mark: markConflict(overlap, run, { nodes: [one.node, other.node], name }) };
  }
  return undefined;
}
