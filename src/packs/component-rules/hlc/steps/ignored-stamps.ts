import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { textOf } from "../../../../lab/checkers/views/fields.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { DeliveredRecord, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";

const STAMPS = /[0-9a-f]{16}-([a-z][a-z0-9-]{0,31})/g;
/** A few answers may have come too late to be read. */
const MESSAGES_MIN = 5;
/** Stamps of one sender that are kept while none has been received. */
const STAMPS_MAX = 10_000;

interface Arrival {
  readonly stamp: string;
  readonly message: DeliveredRecord;
}

/** A stamp that the receiver made after a higher one had arrived. */
interface Inversion extends Arrival {
  readonly record: PointRecord;
}

/** The stamps that one node has sent to another, inside any message or TCP data. */
interface Flow {
  readonly from: string;
  readonly stamps: Set<string>;
  messages: number;
  /** Messages with a stamp that the sender made after it had last heard from the receiver. An older stamp is stored data. */
  stampedMessages: number;
  isReceived: boolean;
  /** True if the receiver has sent one of the stamps on. */
  isForwarded: boolean;
  highest?: Arrival;
  inversion?: Inversion;
  /** The first inversion at the very moment when the higher stamp arrived. */
  reaction?: Inversion;
}

/** A node of a user's program that has a clock. */
interface ClockNode {
  /** By sender. */
  readonly flows: Map<string, Flow>;
  latestStamp: string;
  /** Its latest stamp at the time when it last heard from each node. */
  readonly stampWhenHeard: Map<string, string>;
}

/**
 * Finds a node that never passes the stamps of a sender to its clock. Bytes can arrive long before a program reads them, or without
 * being read at all, so a single stamp that was not received proves nothing.
 *
 * Nor does every event depend on the stamps that pass through its node, as in a relay or in a list of stored rows. There are three signs
 * that it does. Two of them make a violation, and one a warning:
 *
 * - The sender stamps its messages, and does not just return stored stamps.
 * - The node makes a stamp in reaction to the message.
 * - The stamps end at the node, which sends none of them on.
 */
export class IgnoredStamps implements TraceListener {
  readonly triggers = ["delivered", "point:hlc", "point:hlc.open", "point:hlc.reject", "point:hlc.held"];
  readonly #context: CheckerContext;
  /** The node of each clock. */
  readonly #owners = new Map<string, string>();
  readonly #nodes = new Map<string, ClockNode>();

  constructor(context: CheckerContext) {
    this.#context = context;
  }

  on(record: TraceRecord): void {
    if (record.kind === "delivered") this.#onMessage(record);
    else if (record.kind === "point" && record.name === "hlc.open") this.#onOpen(record);
    else if (record.kind === "point") this.#onClock(record);
  }

  /** Reports the senders whose stamps were all ignored. */
  end(): void {
    for (const { flows } of this.#nodes.values()) for (const flow of flows.values()) this.#judge(flow);
  }

  #judge(flow: Flow): void {
    const { from, inversion, reaction } = flow;
    if (flow.isReceived || flow.messages < MESSAGES_MIN || inversion === undefined) return;
    const signs = [flow.stampedMessages >= MESSAGES_MIN, reaction !== undefined, !flow.isForwarded].filter(Boolean);
    const { record, stamp, message } = reaction ?? inversion;
    const { node, time } = record;
    const own = textOf(record.fields["stamp"]);
    const facts = `${node} made the stamp ${own} at ${formatSeconds(time)}, although the later stamp ${stamp} had come from ${from} at ${formatSeconds(message.time)}`;
    if (signs.length === 0) this.#context.unchecked(`the stamps from ${from}, because ${node} only forwards them`);
    else if (signs.length === 1)
      this.#context.warn(`${facts}. If its events depend on that data, pass the stamps from ${from} to hlc.receive()`);
    else
      this.#context.violated({
        record: record.id,
        time,
        nodes: [from, node],
        message: `${facts}. It never passes the stamps from ${from} to hlc.receive()`,
        expected: `a stamp above ${stamp}`,
        observed: own,
        related: [message.id],
      });
  }

  #onOpen({ node, fields }: PointRecord): void {
    this.#owners.set(textOf(fields["name"]), node);
    const isDeclared = this.#context.run.nodes.some(({ id, components }) => id === node && components !== undefined);
    if (!isDeclared && !this.#nodes.has(node))
      this.#nodes.set(node, { flows: new Map(), latestStamp: "", stampWhenHeard: new Map() });
  }

  #onClock(record: PointRecord): void {
    const node = this.#nodes.get(record.node);
    if (node === undefined) return;
    if (record.name === "hlc") node.latestStamp = textOf(record.fields["stamp"]);
    for (const flow of node.flows.values()) if (!flow.isReceived) onStamp(flow, record);
  }

  #onMessage(record: DeliveredRecord): void {
    const { from, message, type } = record;
    if (type.startsWith("tcp.") && type !== "tcp.data") return;
    const receiver = this.#nodes.get(record.node);
    receiver?.stampWhenHeard.set(from, receiver.latestStamp);
    const isNoted = receiver !== undefined && receiver.flows.get(from)?.isReceived !== true;
    const atSender = [...(this.#nodes.get(from)?.flows.values() ?? [])];
    const mayBeForwarded = atSender.filter(({ isReceived, isForwarded }) => !isReceived && !isForwarded);
    if (!isNoted && mayBeForwarded.length === 0) return;
    const text = type === "tcp.data" ? textOf(message["data"]) : JSON.stringify(message);
    const matches = [...text.matchAll(STAMPS)];
    for (const flow of mayBeForwarded) flow.isForwarded = matches.some(([stamp]) => flow.stamps.has(stamp));
    if (isNoted) this.#noteArrivals(receiver, record, matches);
  }

  #noteArrivals({ flows }: ClockNode, record: DeliveredRecord, matches: readonly RegExpExecArray[]): void {
    const { from, node } = record;
    const flow = flows.get(from) ?? createFlow(from);
    const stamps = matches
      .map(([stamp, name = ""]) => ({ stamp, maker: this.#owners.get(name) ?? node }))
      .filter(({ stamp, maker }) => maker !== node && !flow.stamps.has(stamp));
    if (stamps.length === 0) return;
    flows.set(from, flow);
    flow.messages++;
    const storedUpTo = this.#nodes.get(from)?.stampWhenHeard.get(node) ?? "";
    if (stamps.some(({ stamp, maker }) => maker === from && stamp > storedUpTo)) flow.stampedMessages++;
    if (flow.stamps.size >= STAMPS_MAX) flow.stamps.clear();
    for (const { stamp } of stamps) {
      flow.stamps.add(stamp);
      if (stamp > (flow.highest?.stamp ?? "")) flow.highest = { stamp, message: record };
    }
  }
}

function createFlow(from: string): Flow {
  return { from, stamps: new Set(), messages: 0, stampedMessages: 0, isReceived: false, isForwarded: false };
}

function onStamp(flow: Flow, record: PointRecord): void {
  flow.isReceived = flow.stamps.has(textOf(record.fields["remote"]));
  if (flow.isReceived) flow.stamps.clear();
  const { highest } = flow;
  if (record.name !== "hlc" || highest === undefined || textOf(record.fields["stamp"]) > highest.stamp) return;
  flow.inversion ??= { ...highest, record };
  if (record.time === highest.message.time) flow.reaction ??= { ...highest, record };
}
