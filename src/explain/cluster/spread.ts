// Follows the contested write from the node that served it to the others: which received it, and which message was dropped or never sent.
import type { CitedOperation } from "../../history/anomaly.ts";
import { isInference, type AccountStep, type MessageMark, type Moment } from "../../results/cluster-explanation.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import type { InvokeRecord, RecordId } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { listWords } from "../../text/words.ts";
import { describeCatchUp } from "./catch-up.ts";
import { carriesData, markTransfer, momentOf, type ClusterRun, type Transfer } from "./cluster-run.ts";
import { inference } from "./evidence.ts";
import { readInvocation } from "./named-records.ts";
import { findWrittenValue, showBriefly } from "./operation-words.ts";
import type { Service } from "./served-operations.ts";
import { findCarriers, toToken, type Carriers, type TracedWrite } from "./value-search.ts";

export interface ContestedWrite {
  readonly operation: CitedOperation;
  readonly service: Service;
}

export interface Spread {
  readonly marks: readonly MessageMark[];
  /** The rest of the sentence about the write; empty if nothing is known. */
  readonly text: string;
  /** The nodes that are known to have had the write, each since a moment. */
  readonly holders: ReadonlyMap<string, Moment>;
  /** True if it is known to have reached none of the peers. */
  readonly isStranded: boolean;
  /** Present if the node that missed it was reached again. */
  readonly catchUp?: AccountStep | undefined;
}

interface Inquiry {
  readonly run: ClusterRun;
  readonly service: Service;
  /** The messages of the members, from the write's arrival to the operation that missed it. */
  readonly transfers: readonly Transfer[];
  /** Those before the write. */
  readonly past: readonly Transfer[];
  readonly carriers: Carriers | undefined;
  readonly value: string;
}

/** Earlier writes from which the search learns. */
const EXAMPLES_MAX = 20;
const OF_KEY_MAX = 5;
/** A copy that arrives this long after the answer is late, µs. */
const LATE = 250_000;
/** A link that replicates is not silent for longer, µs. */
const SILENCE = 1_000_000;
/** Records before a write that are searched for earlier uses of its value. */
const PAST_MAX = 100_000;

/**
 * @param options.reader  The service of the operation that missed the write.
 * @param options.readers  The nodes that served the other operations of the anomaly.
 * @param options.witness  A node that is known to have had the value, so that any message to it with the value counts.
 */
export function followWrite(
  write: ContestedWrite,
  run: ClusterRun,
  {
    reader,
    readers,
    witness,
  }: { readonly reader: Service; readonly readers: readonly string[]; readonly witness?: string },
): Spread {
  const { operation, service } = write;
  const holders = new Map([[service.node, service.from]]);
  if (!service.hasArrived) return { marks: [], text: "", holders: new Map(), isStranded: false };
  const last = Math.max(reader.from.record, service.to.record);
  const front = readers.includes(service.front ?? "") ? undefined : service.front;
  const isReplication = ({ sent }: Transfer): boolean => sent.node !== front && sent.to !== front;
  const transfers = run.listTransfers(service.from.record, last).filter(isReplication);
  const past = run.listTransfers(service.from.record - PAST_MAX, service.from.record - 1).filter(isReplication);
  const written = findWrittenValue(operation);
  const carriers = searchValue(operation, [...past, ...transfers], run);
  const inquiry = {
    run,
    service,
    transfers,
    past,
    carriers,
    value: written === undefined ? `the ${operation.f === "remove" ? "removal" : operation.f}` : showBriefly(written),
  };

  const marks = followCarriers(inquiry, holders, witness);
  const peers = run.topology.listReplicas(service.node);
  // A primary and its backup may be two files. A service and its database are no copies of each other.
  const linked = readers.filter(
    (node) => run.topology.sendsTo(service.node, node) && run.isOwnCode(node) === run.isOwnCode(service.node),
  );
  const isWhole = run.canScan(service.from.record, last);
  const usual = carriers?.usual;
  const down: string[] = [];
  for (const node of new Set([...peers, ...linked])) {
    if (holders.has(node) || marks.some((mark) => mark.node === node)) continue;
    // In a cluster with shards, most nodes are not meant to receive a write.
    if (usual !== undefined && !usual.holders.has(node) && !readers.includes(node)) continue;
    if (isDownDuring(node, service, run)) {
      down.push(node);
      continue;
    }
    const isDue = usual?.receivers.has(node) === true || (node === reader.node && !asksOthers(reader, run));
    const mark =
      findBlocked(node, inquiry) ??
      (isWhole ? findStalled(node, inquiry, holders) : undefined) ??
      (isWhole && isDue ? findUnsent(node, inquiry) : undefined);
    if (mark !== undefined) marks.push(mark);
  }
  marks.sort((a, b) => run.members.indexOf(a.node) - run.members.indexOf(b.node));
  const hasMissed = (node: string): boolean =>
    marks.some((mark) => mark.node === node && mark.fate !== "delivered" && !isInference(mark));
  const drop = marks.find(({ node, fate }) => node === reader.node && fate === "dropped");
  // A node may also end after the write, and before its copy was due.
  const end = holders.has(reader.node) ? undefined : findLastEnd(reader.node, [service.to.record, last], run);
  const wasAway = drop !== undefined || down.includes(reader.node) || end !== undefined;
  const since = Math.max(service.to.record, drop?.to.record ?? end ?? 0);
  return {
    marks,
    text: describeSpread(marks, { service, down }),
    holders,
    isStranded: peers.length > 0 && peers.every(hasMissed),
    catchUp: isWhole && wasAway ? findCatchUp(reader.node, { ...inquiry, since }, holders) : undefined,
  };
}

function findCatchUp(
  node: string,
  { run, transfers, carriers, value, since }: Inquiry & { readonly since: RecordId },
  holders: Spread["holders"],
): AccountStep | undefined {
  const arrived = transfers.filter(
    ({ sent, end }) => sent.to === node && carriesData(sent) && end?.kind === "delivered" && !run.isRefused(end),
  );
  if (carriers?.isTraceable !== true) return undefined;
  if (arrived.some((transfer) => carriers.certain.has(transfer) || carriers.withKey.has(transfer))) return undefined;
  const isFromHolder = ({ sent }: Transfer): boolean =>
    sent.id > Math.max(since, holders.get(sent.node)?.record ?? Infinity);
  return describeCatchUp(arrived.filter(isFromHolder), value, run);
}

function findLastEnd(node: string, [from, to]: readonly [RecordId, RecordId], run: ClusterRun): RecordId | undefined {
  const ends = run.statesOf(node).filter((state) => isProcessRecord(state) && state.value === "down");
  return ends.findLast(({ id }) => from < id && id < to)?.id;
}

function isDownDuring(node: string, { from, to }: Service, run: ClusterRun): boolean {
  const last = run.statesOf(node).findLast((state) => isProcessRecord(state) && state.id < to.record);
  return last?.value === "down" && last.id < from.record;
}

/** True if a node received data from another member while it served an operation. It then need not have had the data itself. */
function asksOthers({ node, from, to }: Service, run: ClusterRun): boolean {
  return run.listTransfers(from.record, to.record).some(({ sent }) => sent.to === node && carriesData(sent));
}

function searchValue(operation: CitedOperation, transfers: readonly Transfer[], run: ClusterRun): Carriers | undefined {
  // A removal names the element of an earlier add, so it can only be compared with other removals.
  const isRemoval = operation.f === "remove";
  const findToken = (one: Pick<CitedOperation, "f" | "value">): string | undefined =>
    toToken(isRemoval ? (one.f === "remove" ? one.value : undefined) : findWrittenValue(one));
  const token = findToken(operation);
  if (token === undefined) return undefined;
  const counts = new Map<string, number>();
  const acknowledged: TracedWrite[] = [];
  for (const { invoke, outcome, id } of run.completions.values()) {
    const record = run.trace.record(invoke) as InvokeRecord;
    const other = findToken(readInvocation(record));
    if (other === undefined || outcome === "fail") continue;
    counts.set(other, (counts.get(other) ?? 0) + 1);
    const isNear = invoke !== operation.call && id < operation.call && invoke > operation.call - PAST_MAX;
    if (outcome === "ok" && isNear)
      acknowledged.push({ token: other, call: invoke, return: id, key: record.key || undefined });
  }
  // A value that several writes have, such as the 1 that a counter adds, identifies none of them.
  if ((counts.get(token) ?? 0) > 1) return undefined;
  const distinct = acknowledged.filter((one) => counts.get(one.token) === 1);
  const ofKey = distinct.filter(({ key }) => key === operation.key).slice(-OF_KEY_MAX);
  const examples = distinct.filter((one, i) => i >= distinct.length - EXAMPLES_MAX || ofKey.includes(one));
  return findCarriers({ token, call: operation.call, key: operation.key }, examples, transfers);
}

/** For each node, the first message with the value from a node that has it. Adds the receivers to `holders`. */
function followCarriers(
  { run, transfers, carriers, value }: Inquiry,
  holders: Map<string, Moment>,
  witness?: string,
): MessageMark[] {
  const marks = new Map<string, MessageMark>();
  for (const transfer of transfers) {
    const { sent, end } = transfer;
    const hasIt = (holders.get(sent.node)?.record ?? Infinity) < sent.id;
    const isCarrier = carriers?.[sent.to === witness ? "possible" : "certain"].has(transfer) === true;
    if (end === undefined || !hasIt || holders.has(sent.to) || !isCarrier) continue;
    const dropped = marks.get(sent.to);
    const route = { ...markTransfer(transfer, ""), ...nameMessage(sent) };
    const carrier = route.name === undefined ? "" : ` in ${route.name}`;
    if (end.kind === "dropped") {
      if (dropped === undefined) marks.set(sent.to, { ...route, text: `${value}${carrier} is dropped` });
    } else if (run.isRefused(end)) {
      if (dropped === undefined)
        marks.set(sent.to, { ...route, fate: "dropped", isRefused: true, text: `${value} meets a closed connection` });
    } else if (dropped === undefined || !isRetransmission(transfer, dropped.from.record, transfers)) {
      marks.set(sent.to, { ...route, text: `receives ${value}${carrier}` });
      holders.set(sent.to, momentOf(end));
    }
  }
  return [...marks.values()];
}

/** A type without the prefix of a protocol, such as `tcp.`, is the program's own name for the message. */
function nameMessage({ type }: Transfer["sent"]): Pick<MessageMark, "name"> {
  return type.includes(".") ? {} : { name: type };
}

/** A segment that is sent again long after a cut may find its connection closed, so its arrival proves nothing. */
function isRetransmission({ sent }: Transfer, first: RecordId, transfers: readonly Transfer[]): boolean {
  const { message } = transfers.find((one) => one.sent.id === first)?.sent ?? {};
  return sent.type === "tcp.data" && message?.["sport"] === sent.message["sport"];
}

/** The first message to a node after the write, if it was dropped, and no other with data arrived there before the acknowledgement. */
function findBlocked(node: string, { service, transfers, past }: Inquiry): MessageMark | undefined {
  const isOnLink = ({ sent }: Transfer): boolean => sent.node === service.node && sent.to === node;
  const toNode = transfers.filter(isOnLink);
  const [first] = toNode;
  if (first?.end?.kind !== "dropped") return undefined;
  // Two followers may talk only in an election, and a message of that has nothing to do with the write.
  const wasSilent = (past.findLast(isOnLink)?.sent.time ?? -Infinity) < service.from.time - SILENCE;
  if (wasSilent && first.sent.time > service.to.time + LATE) return undefined;
  const hasPassed = ({ sent, end }: Transfer): boolean =>
    sent.id <= service.to.record && end?.kind === "delivered" && carriesData(sent);
  if (toNode.some(hasPassed)) return undefined;
  const named = nameMessage(first.sent);
  return { ...markTransfer(first, `${named.name ?? "message"} dropped`), ...named };
}

/** After a lost segment, TCP keeps new data until that segment has arrived. So a program may have sent what no record shows. */
function findStalled(node: string, { transfers, past }: Inquiry, holders: Spread["holders"]): MessageMark | undefined {
  const isOnLink = ({ sent }: Transfer): boolean => holders.has(sent.node) && sent.to === node;
  if (transfers.some((transfer) => isOnLink(transfer) && transfer.end?.kind === "delivered")) return undefined;
  const { sent, end } = past.findLast(isOnLink) ?? {};
  if (sent?.type.startsWith("tcp.") !== true || end?.kind !== "dropped") return undefined;
  return markTransfer({ sent, end }, "message dropped");
}

/** A mark if no member sent the node any data, or none that could have been the value. */
function findUnsent(node: string, { service, transfers, carriers, value }: Inquiry): MessageMark | undefined {
  const toNode = transfers.filter(({ sent }) => sent.to === node && carriesData(sent));
  if (toNode.some((transfer) => carriers?.isTraceable !== true || carriers.possible.has(transfer))) return undefined;
  const period = { from: service.to, to: service.to };
  const mark = { type: "message", sender: service.node, node, ...period, fate: "unsent" } as const;
  // Other messages did go there, and one of them may have had the value in another form.
  return toNode.length === 0
    ? { ...mark, text: `${value} is never sent` }
    : { ...mark, text: `${value} seems not to be sent`, evidence: inference(toNode.map(({ sent }) => momentOf(sent))) };
}

/** True for a copy of a write that arrived long after its acknowledgement. */
function isLate({ fate, to }: MessageMark, write: Service): boolean {
  return fate === "delivered" && to.time > write.to.time + LATE;
}

/** `; n2 receives it, but n1's message to n3 is dropped`. */
export function describeSpread(
  marks: readonly MessageMark[],
  { service, down }: { readonly service: Service; readonly down: readonly string[] },
): string {
  const server = service.node;
  const list = (isMeant: (mark: MessageMark) => boolean): string[] => marks.filter(isMeant).map(({ node }) => node);
  const late = marks
    .filter((mark) => isLate(mark, service))
    .map(({ node, to }) => `${node} receives it only at ${formatSeconds(to.time)}`);
  const reached = list((mark) => mark.fate === "delivered" && !isLate(mark, service));
  const stalled = list(({ from }) => from.record < service.from.record);
  const drops = marks.filter(
    ({ fate, isRefused, node }) => fate === "dropped" && isRefused !== true && !stalled.includes(node),
  );
  const dropped = drops.map(({ node }) => node);
  const refusing = list(({ isRefused }) => isRefused === true);
  const unsent = list((mark) => mark.fate === "unsent" && !isInference(mark));
  const unseen = list((mark) => mark.fate === "unsent" && isInference(mark));
  const isOwn = drops.every(({ sender }) => sender === server);
  const [name, ...otherNames] = new Set(drops.map((mark) => mark.name));
  const quoted = name === undefined || otherNames.length > 0 ? "" : ` "${name}"`;
  const messages = `${dropped.length > 1 ? "messages" : "message"}${quoted}`;
  const are = dropped.length > 1 ? "are" : "is";
  const clauses = [
    reached.length > 0 && `${listWords(reached)} ${reached.length > 1 ? "receive" : "receives"} it`,
    dropped.length > 0 && `${isOwn ? `${server}'s` : "the"} ${messages} to ${listWords(dropped)} ${are} dropped`,
    stalled.length > 0 && `messages to ${listWords(stalled)} were already being dropped`,
    refusing.length > 0 && `it reaches ${listWords(refusing)} on a connection that is already closed`,
    down.length > 0 && `${listWords(down)} ${down.length > 1 ? "are" : "is"} down`,
    late.length > 0 && listWords(late),
    unsent.length > 0 && `no message goes to ${listWords(unsent)}`,
    unseen.length > 0 && `no message to ${listWords(unseen)} has that value in plain text`,
  ].filter((clause) => clause !== false);
  if (clauses.length === 0) return "";
  const [first, ...others] = clauses;
  if (reached.length === 0) return `, but ${clauses.join(", and ")}`;
  return `; ${String(first)}${others.length === 0 ? "" : `, but ${others.join(", and ")}`}`;
}
