import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { textOf } from "../../../../lab/checkers/views/fields.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { DeliveredRecord, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../trace/units.ts";

const STAMPS = /[0-9a-f]{16}-([a-z][a-z0-9-]{0,31})/g;
/** A few answers may have come too late to be read. */
const MESSAGES_MIN = 5;
/** Stamps of one sender that are kept while none has been received. */
const STAMPS_MAX = 10_000;

/** The stamps that one node has sent to another, inside any message or TCP data. */
interface Flow {
  readonly from: string;
  readonly stamps: Set<string>;
  messages: number;
  isReceived: boolean;
  highest?: { readonly stamp: string; readonly message: DeliveredRecord };
  /** The first stamp that the receiver made later, and that is not above the highest. */
  inversion?: { readonly record: PointRecord } & NonNullable<Flow["highest"]>;
}

/**
 * Finds a node that never passes the stamps of a sender to its clock. Bytes can arrive long before a program reads them, or without
 * being read at all, so a single stamp that was not received proves nothing.
 */
export class IgnoredStamps implements TraceListener {
  readonly triggers = ["delivered", "point:hlc", "point:hlc.open", "point:hlc.reject", "point:hlc.held"];
  readonly #context: CheckerContext;
  /** The node of each clock. */
  readonly #owners = new Map<string, string>();
  /** By receiver and sender, for the nodes of a user's program that have a clock. */
  readonly #flows = new Map<string, Map<string, Flow>>();

  constructor(context: CheckerContext) {
    this.#context = context;
  }

  on(record: TraceRecord): void {
    if (record.kind === "point" && record.name === "hlc.open") this.#onOpen(record);
    const flows = this.#flows.get(record.node);
    if (flows === undefined) return;
    if (record.kind === "delivered") this.#onMessage(flows, record);
    else if (record.kind === "point") for (const flow of flows.values()) if (!flow.isReceived) onStamp(flow, record);
  }

  /** Reports the first sender whose stamps were all ignored. */
  end(): void {
    for (const { from, messages, isReceived, inversion } of [...this.#flows.values()].flatMap((flows) => [
      ...flows.values(),
    ])) {
      if (isReceived || messages < MESSAGES_MIN || inversion === undefined) continue;
      const { record, stamp, message } = inversion;
      this.#context.violated({
        record: record.id,
        time: record.time,
        nodes: [from, record.node],
        message: `${record.node} made the stamp ${textOf(record.fields["stamp"])} at ${formatSeconds(record.time)}, although the later stamp ${stamp} had come from ${from} at ${formatSeconds(message.time)}. It never passes the stamps from ${from} to hlc.receive()`,
        expected: `a stamp above ${stamp}`,
        observed: textOf(record.fields["stamp"]),
        related: [message.id],
      });
    }
  }

  #onOpen({ node, fields }: PointRecord): void {
    this.#owners.set(textOf(fields["name"]), node);
    const isDeclared = this.#context.run.nodes.some(({ id, components }) => id === node && components !== undefined);
    if (!isDeclared && !this.#flows.has(node)) this.#flows.set(node, new Map());
  }

  #onMessage(flows: Map<string, Flow>, record: DeliveredRecord): void {
    const { from, message, type, node } = record;
    const flow = flows.get(from) ?? { from, stamps: new Set(), messages: 0, isReceived: false };
    if (flow.isReceived || (type.startsWith("tcp.") && type !== "tcp.data")) return;
    const text = type === "tcp.data" ? textOf(message["data"]) : JSON.stringify(message);
    const stamps = [...text.matchAll(STAMPS)]
      .filter(([stamp, name = ""]) => (this.#owners.get(name) ?? node) !== node && !flow.stamps.has(stamp))
      .map(([stamp]) => stamp);
    if (stamps.length === 0) return;
    flows.set(from, flow);
    flow.messages++;
    if (flow.stamps.size >= STAMPS_MAX) flow.stamps.clear();
    for (const stamp of stamps) {
      flow.stamps.add(stamp);
      if (stamp > (flow.highest?.stamp ?? "")) flow.highest = { stamp, message: record };
    }
  }
}

function onStamp(flow: Flow, record: PointRecord): void {
  flow.isReceived = flow.stamps.has(textOf(record.fields["remote"]));
  if (flow.isReceived) flow.stamps.clear();
  const { highest } = flow;
  if (record.name !== "hlc" || highest === undefined || textOf(record.fields["stamp"]) > highest.stamp) return;
  flow.inversion ??= { ...highest, record };
}
