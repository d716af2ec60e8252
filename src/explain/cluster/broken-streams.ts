// The steps for a server and its long-lived clients: what became of the messages that a violation is about.
//
// Those are the decoded messages whose bodies have an id that the violation's own records have too. Such a message may have been lost
// with its connection, sent again on the next one, or sent to some clients and not to others.
import { findRunCatalog } from "../../catalog/catalog.ts";
import { decodeRecords } from "../../catalog/find-secrets.ts";
import { MessageTracker, type SentMessage } from "../../trace/calls/message-tracker.ts";
import { describeMessage } from "../../trace/calls/message.ts";
import type { AccountStep, MessageMark } from "../../results/cluster-explanation.ts";
import { replayTrace, type TraceListener } from "../../trace/listeners.ts";
import { listCausingFaults } from "../../results/why/fault-effects.ts";
import type { SentRecord, TraceRecord } from "../../trace/record.ts";
import type { Violation } from "../../results/verdict.ts";
import { listWords } from "../../text/words.ts";
import { createEventStep, momentOf, type ClusterRun } from "./cluster-run.ts";
import { quoteMessage } from "./message-names.ts";

/** A word with a digit, such as `order-17`. A bare small number would be found in any message. */
const ID = /(?<![\w.-])(?=[\w.-]*\d)\w[\w.-]{2,}\w/g;
const LOSSES_MAX = 2;
/** Each is compared with all later messages. */
const CANDIDATES_MAX = 20;
/** An id that many messages have, such as that of a document, leaves only the last ones to compare. */
const MESSAGES_MAX = 200;

interface Connection {
  readonly opened: SentRecord;
  /** The first FIN or RST of each end. */
  readonly ends: SentRecord[];
  hasMessages: boolean;
}

interface NamedId {
  readonly id: string;
  readonly record: TraceRecord;
}

interface Carried extends SentMessage {
  readonly connection: Connection;
}

/** True if one of these nodes sent or received a decoded message. */
export function hasMessages(run: ClusterRun, nodes: readonly string[]): boolean {
  return readStreams(run).messages.some(({ from, to }) => nodes.includes(from) || nodes.includes(to));
}

export function describeStreams(violation: Violation, run: ClusterRun): AccountStep[] {
  const { messages, connections } = readStreams(run);
  const earlier = messages.filter(({ sent, isHeartbeat }) => sent.time <= violation.time && isHeartbeat !== true);
  const named = earlier.length === 0 ? [] : listIds(violation, run);
  const ids = named.map(({ id }) => id);
  const about = earlier.filter((one) => findIds(one).some((id) => ids.includes(id))).slice(-MESSAGES_MAX);
  if (about.length === 0)
    return [...describeUnsent(named, earlier), ...describeUnrepairedLosses(earlier, violation, run)];

  const listLater = ({ from, to, sent }: Carried): Carried[] =>
    about.filter((one) => one.from === from && one.to === to && one.sent.record > sent.record);
  // A later message with the same id makes up for a lost one.
  const lost = about.filter(
    (one) =>
      one.received === undefined && one.connection.ends.length > 0 && !listLater(one).some(({ received }) => received),
  );
  const losses = lost.slice(-LOSSES_MAX).map((message) => describeLoss(message, listLater(message).length === 0));
  const [repeated] = about.flatMap((first, i) => {
    const isCopy = (one: Carried): boolean =>
      one.connection !== first.connection && one.received !== undefined && isSame(one, first);
    const again = first.received === undefined ? undefined : about.slice(i + 1).find(isCopy);
    return again === undefined ? [] : { first, again };
  });
  const omission = findOmission(about, { earlier, nodes: violation.nodes });
  const overlap = omission && describeOverlap(connections, omission);
  return [
    ...losses,
    ...(repeated === undefined ? [] : [describeRepetition(repeated.again)]),
    ...(overlap === undefined ? [] : [overlap]),
    ...(omission === undefined ? [] : [omission.step]),
  ];
}

/** The id of a state that never left its node, whose messages carry others of the same form. A write to a broken socket has no record. */
function describeUnsent(named: readonly NamedId[], earlier: readonly Carried[]): AccountStep[] {
  const toForm = (id: string): string => id.replace(/[a-z\d]+/gi, "x");
  for (const { id, record } of named.filter((one) => one.record.kind === "state")) {
    const { node } = record;
    const isAlike = (other: string): boolean => other !== node && toForm(other) === toForm(id);
    const alike = earlier.find((one) => one.from === node && findIds(one).some(isAlike));
    if (alike === undefined) continue;
    const text = `No ${alike.name} with ${id} ever leaves ${node}.`;
    return [createEventStep(node, momentOf(record), { text, label: `${alike.name} is not sent` })];
  }
  return [];
}

/** Without an id, nothing links a message to the violation. These are the last that a fault took from its nodes for good. */
function describeUnrepairedLosses(earlier: readonly Carried[], { nodes }: Violation, run: ClusterRun): AccountStep[] {
  const isOfNodes = ({ from, to }: Carried): boolean => nodes.includes(from) || nodes.includes(to);
  const lost = earlier.filter(
    (one) =>
      one.received === undefined && isOfNodes(one) && listCausingFaults(one.connection.ends, run.trace).length > 0,
  );
  const isRepaired = (message: Carried): boolean => {
    const ids = findIds(message);
    const hasIds = (one: Carried): boolean =>
      ids.length > 0 && ids.every((id) => JSON.stringify(one.body ?? "").includes(id));
    return earlier.some(
      (one) =>
        one.sent.record > message.sent.record &&
        one.to === message.to &&
        one.received &&
        (isSame(one, message) || hasIds(one)),
    );
  };
  const unrepaired = lost
    .slice(-CANDIDATES_MAX)
    .filter((message) => message.body !== undefined && !isRepaired(message));
  return unrepaired.slice(-LOSSES_MAX).map((message) => describeLoss(message, true));
}

function findIds({ body }: SentMessage): string[] {
  return JSON.stringify(body ?? "").match(ID) ?? [];
}

function isSame(a: SentMessage, b: SentMessage): boolean {
  return a.from === b.from && a.to === b.to && a.name === b.name && JSON.stringify(a.body) === JSON.stringify(b.body);
}

/** The ids in the lines and states that a violation names. */
function listIds({ record: own, related = [] }: Violation, { trace, result }: ClusterRun): NamedId[] {
  const records = [own, ...related].flatMap((id) => (id >= 0 && id < trace.count ? trace.record(id) : []));
  return records
    .flatMap((record) => (readText(record).match(ID) ?? []).map((id) => ({ id, record })))
    .filter((named) => !result.nodes.some(({ id }) => id === named.id));
}

function readText(record: TraceRecord): string {
  if (record.kind === "state" && record.origin === "program") return `${record.key} ${record.value}`;
  return record.kind === "point" ? String(record.fields["text"] ?? "") : "";
}

function markMessage({ from, to, sent, received }: SentMessage, text: string): MessageMark {
  const fate = received === undefined ? "dropped" : "delivered";
  return { type: "message", sender: from, node: to, from: sent, to: received ?? sent, fate, text };
}

function describeLoss(message: SentMessage, isLast: boolean): AccountStep {
  const { from, to, sent } = message;
  const name = quoteMessage(describeMessage(message));
  const text = `${from} sends ${name} to ${to}, which is lost with its connection${isLast ? " and not sent again" : ""}.`;
  return { ...sent, text, marks: [markMessage(message, `${message.name} is lost`)] };
}

function describeRepetition(message: SentMessage): AccountStep {
  const { from, to, sent } = message;
  const text = `${from} sends ${quoteMessage(describeMessage(message))} again on a new connection, although ${to} has received it.`;
  return { ...sent, text, marks: [markMessage(message, `${message.name} again`)] };
}

interface Omission {
  readonly message: Carried;
  /** The first node that was left out. */
  readonly node: string;
  readonly step: AccountStep;
}

/** A message that a server sent to some nodes, while it sent nothing about it to others that get messages of that name. */
function findOmission(
  about: readonly Carried[],
  { earlier, nodes }: { readonly earlier: readonly Carried[]; readonly nodes: readonly string[] },
): Omission | undefined {
  const uninformed = nodes.filter((node) => !about.some(({ from, to }) => from === node || to === node));
  for (const message of uninformed.length === 0 ? [] : about) {
    const isAlike = ({ from, name }: Carried): boolean => from === message.from && name === message.name;
    const omitted = uninformed.filter((node) => earlier.some((one) => one.to === node && isAlike(one)));
    const [node] = omitted;
    if (node === undefined) continue;
    const receivers = listWords([...new Set(about.filter(isAlike).map(({ to }) => to))]);
    const text = `${message.from} sends ${quoteMessage(describeMessage(message))} to ${receivers}, but never to ${listWords(omitted)}.`;
    return { message, node, step: { ...message.sent, text, marks: [markMessage(message, message.name)] } };
  }
  return undefined;
}

/** A server that closed the old connection of a node which it then left out, after that node had opened a new one. */
function describeOverlap(connections: readonly Connection[], { message, node }: Omission): AccountStep | undefined {
  const server = message.from;
  const own = connections.filter(
    ({ opened, hasMessages: isUsed }) => isUsed && opened.node === node && opened.to === server,
  );
  const current = own.findLast(({ opened }) => opened.id < message.sent.record);
  for (const old of own.toReversed()) {
    const end = old.ends.find((one) => one.node === server);
    if (current === undefined || end === undefined || old.opened.id >= current.opened.id) continue;
    if (end.id < current.opened.id || end.id > message.sent.record) continue;
    const text = `${server} closes its old connection to ${node}, which has already connected again.`;
    return createEventStep(server, momentOf(end), { text, label: "closes an old connection" });
  }
  return undefined;
}

interface Streams {
  readonly messages: readonly Carried[];
  readonly connections: readonly Connection[];
}

const streamsByRun = new WeakMap<ClusterRun, Streams>();

function readStreams(run: ClusterRun): Streams {
  const known = streamsByRun.get(run);
  if (known !== undefined) return known;
  const messages: Carried[] = [];
  const connections: Connection[] = [];
  const open = new Map<string, Connection>();
  const nameEnds = ({ node, to, message: { sport, dport } }: SentRecord): string =>
    [`${node} ${sport as number}`, `${to} ${dport as number}`].sort().join(" ");
  const lifetimes: TraceListener = {
    triggers: ["sent:tcp.connect", "sent:tcp.end", "sent:tcp.reset"],
    on(record) {
      if (record.kind !== "sent") return;
      const ends = open.get(nameEnds(record))?.ends;
      if (record.type === "tcp.connect") {
        const connection = { opened: record, ends: [], hasMessages: false };
        connections.push(connection);
        open.set(nameEnds(record), connection);
      } else if (ends?.every(({ node }) => node !== record.node) === true) ends.push(record);
    },
  };
  const tracker = new MessageTracker(findRunCatalog(run.result).decoders);
  tracker.listen((message, phase) => {
    if (phase !== "sent") return;
    const connection = open.get(nameEnds(run.trace.record(message.sent.record) as SentRecord)) as Connection;
    connection.hasMessages = true;
    // The tracker adds the arrival to this very object.
    messages.push(Object.assign(message, { connection }));
  });
  if (decodeRecords(run) !== run.trace) replayTrace(run.trace, [lifetimes, tracker]);
  streamsByRun.set(run, { messages, connections });
  return { messages, connections };
}
