import type { CallAnswer, CallRequest } from "../../trace/calls/call.ts";
import { Conversation, type ReadMessages } from "../../trace/calls/conversation.ts";
import { sharesSubject } from "../../trace/calls/overlap.ts";
import { findMessageShape } from "../../trace/calls/shape.ts";
import { createMessageStep, type Step } from "../../trace/calls/step.ts";
import type { Decoder } from "../../trace/decoder.ts";
import type { Micros } from "../../trace/record.ts";
import type { SimWorld } from "../world.ts";
import type { Connection } from "../tcp/connection.ts";
import { hasBarrier, WriteBarrier, type WriteTap } from "../tcp/write-barrier.ts";
import { describeStep, type DueFault, type MatchStep } from "./trigger.ts";
import type { NodeId } from "./targets.ts";

/** One end of a connection, in the event in which its process writes. */
interface Writer {
  readonly barrier: WriteBarrier;
  readonly connection: Connection;
  readonly exchange: Exchange;
}

/** The calls of one connection. */
interface Exchange {
  readonly conversation: Conversation;
  /** Requests without an answer, each with the work that waits for it. */
  readonly open: Map<CallRequest, Waiting>;
  lastAnswerAt: Micros;
  /** Number of its calls so far. */
  count: number;
  /** True from the client's first write until the server's next one. */
  isOpenedByClient?: boolean;
}

interface Waiting {
  readonly step: Step;
  readonly faults: readonly DueFault[];
  /** Listeners of the held calls that this one overtakes. */
  readonly overtaken: readonly (() => void)[];
}

interface HeldCall {
  readonly request: CallRequest;
  readonly exchange: Exchange;
  readonly onOvertaken: () => void;
}

/** Finds the steps in the socket writes of processes, since a segment that a record shows has already left. */
export class ConnectionSteps {
  readonly #cluster: SimWorld;
  readonly #decoders: readonly Decoder[];
  readonly #match: MatchStep;
  /** By caller, its port and server. */
  readonly #exchanges = new Map<string, Exchange>();
  readonly #held = new Set<HeldCall>();

  constructor(cluster: SimWorld, decoders: readonly Decoder[], match: MatchStep) {
    this.#cluster = cluster;
    this.#decoders = decoders;
    this.#match = match;
    cluster.services.onStart.push((service) => {
      if (hasBarrier(service)) service.barrier = new WriteBarrier(service.env, this.#onWrite);
    });
  }

  readonly #onWrite: WriteTap = (barrier, connection, data) => {
    const { id } = barrier.env;
    const { peer, port, peerPort, isClient } = connection;
    if (data === "") return undefined;
    const key = isClient ? `${id} ${port} ${peer}` : `${peer} ${peerPort} ${id}`;
    let exchange = this.#exchanges.get(key);
    if (exchange === undefined || (isClient && connection.bytesWritten === 0)) {
      const conversation = new Conversation(this.#decoders, isClient ? peerPort : port, { readsMessages: true });
      this.#exchanges.set(key, (exchange = { conversation, open: new Map(), lastAnswerAt: -1, count: 0 }));
    }
    const writer = { barrier, connection, exchange };
    if (isClient) {
      exchange.isOpenedByClient ||= connection.bytesWritten === 0;
      return this.#onClientWrite(writer, data);
    }
    const cut = this.#onServerWrite(writer, data);
    exchange.isOpenedByClient = false;
    return cut;
  };

  #onClientWrite(writer: Writer, data: string): number | undefined {
    const { conversation } = writer.exchange;
    const requests = conversation.readRequests(data);
    const isOther = requests.length === 0 && conversation.isOpaque(data);
    return findFirstCut(this.#onRequests(writer, requests), this.#onRest(writer, data, isOther));
  }

  #onServerWrite(writer: Writer, data: string): number | undefined {
    const { conversation, open, lastAnswerAt } = writer.exchange;
    const answers = conversation.readAnswers(data);
    // A server's own write: a published message, or an event of a stream.
    const isUnasked = answers.length === 0 && open.size === 0 && this.#cluster.kernel.now > lastAnswerAt;
    const isOther = isUnasked && !Conversation.isHello(data) && !conversation.hasUpkeep;
    const cut = answers.length === 0 ? undefined : this.#onAnswers(writer, answers, data);
    return findFirstCut(cut, this.#onRest(writer, data, isOther));
  }

  /** @param isOther  True if the bytes belong to no call. */
  #onRest(writer: Writer, data: string, isOther: boolean): number | undefined {
    const read = writer.exchange.conversation.takeMessages();
    const rawKind = isOther ? `write ${findMessageShape(data)}`.trimEnd() : undefined;
    if (read !== undefined) return this.#onMessages(writer, read, { rawKind, length: data.length });
    if (rawKind === undefined) return undefined;
    const name = writer.connection.isClient ? undefined : nameServerWrite(writer, data);
    const site = name === undefined ? undefined : `write ${name}`;
    const step: Step = { type: "write", ...findEnds(writer), operation: rawKind, kind: rawKind, site };
    return this.#onUnanswered(writer, step, [0, data.length]);
  }

  #onMessages(
    writer: Writer,
    { protocol, messages }: ReadMessages,
    write: { readonly rawKind: string | undefined; readonly length: number },
  ): number | undefined {
    const ends = { ...findEnds(writer), protocol };
    let cut: number | undefined;
    for (const [i, message] of messages.entries()) {
      const step = createMessageStep(message, { ...ends, rawKind: i === 0 ? write.rawKind : undefined });
      const end = messages[i + 1]?.offset || write.length;
      cut = findFirstCut(cut, this.#onUnanswered(writer, step, [message.offset ?? 0, end]));
    }
    return cut;
  }

  /** @param range  The bytes of the step in its write. */
  #onUnanswered(writer: Writer, step: Step, [start, end]: readonly [number, number]): number | undefined {
    const faults = this.#match(step);
    const isBefore = this.#start(writer, step, faults, "before");
    const isAfter = this.#start(writer, step, faults, "after");
    return isBefore ? start : isAfter ? end : undefined;
  }

  #onRequests(writer: Writer, requests: readonly CallRequest[]): number | undefined {
    const { connection, exchange } = writer;
    let cut: number | undefined;
    for (const request of requests) {
      const { operation, kind, site } = request;
      const step: Step = {
        type: "call",
        ...findEnds(writer),
        operation,
        kind,
        site,
        request,
        protocol: exchange.conversation.decoder?.protocol,
      };
      const faults = this.#match(step, { connection, index: exchange.count++ });
      exchange.open.set(request, { step, faults, overtaken: this.#listOvertaken(request, exchange) });
      if (this.#start(writer, step, faults, "before")) cut ??= request.offset ?? 0;
    }
    return cut;
  }

  #onAnswers(writer: Writer, answers: readonly CallAnswer[], data: string): number | undefined {
    const { barrier, connection, exchange } = writer;
    const { open } = exchange;
    exchange.lastAnswerAt = this.#cluster.kernel.now;
    let isWithheld = false;
    for (const { request } of answers) {
      const waiting = open.get(request);
      if (waiting === undefined) continue;
      open.delete(request);
      for (const onOvertaken of waiting.overtaken) onOvertaken();
      isWithheld = this.#start(writer, waiting.step, waiting.faults, "after") || isWithheld;
      this.#start(writer, waiting.step, waiting.faults, "answered");
    }
    if (!isWithheld) return undefined;
    // The answer may never become a segment, and rules must still know that the call had its effect.
    const { peer, peerPort: port, bytesWritten: seq } = connection;
    this.#cluster.trace.point(1, barrier.env.id, "call.withheld", { peer, port, seq, data });
    return 0;
  }

  #listOvertaken(request: CallRequest, exchange: Exchange): (() => void)[] {
    if (this.#held.size === 0 || request.isRead === true || request.isHandshake === true) return [];
    return [...this.#held]
      .filter((held) => held.exchange !== exchange && sharesSubject(held.request, request))
      .map(({ onOvertaken }) => onOvertaken);
  }

  /** Starts the faults of a phase in the next event. @returns true if there are any. */
  #start(writer: Writer, step: Step, faults: readonly DueFault[], phase: DueFault["phase"]): boolean {
    const due = faults.filter((fault) => fault.phase === phase);
    if (due.length === 0) return false;
    const { barrier, connection, exchange } = writer;
    const cluster = this.#cluster;
    const { cause } = cluster.trace;
    const { request } = step;
    const whenOvertaken = (onOvertaken: () => void): (() => void) => {
      if (request === undefined) return () => undefined;
      const held = { request, exchange, onOvertaken };
      this.#held.add(held);
      return () => this.#held.delete(held);
    };
    const call = { connection, writer: barrier.env.id, whenOvertaken };
    const trigger = { node: step.from as NodeId, server: step.to as NodeId, call, text: describeStep(phase, step) };
    cluster.at(cluster.kernel.now, () => {
      for (const fault of due) {
        cluster.trace.cause = cause;
        fault.start(trigger);
      }
      if (phase !== "answered") barrier.release();
    });
    return true;
  }
}

/** A binary greeting has a random salt, as that of MariaDB does, so its words cannot name it. */
function nameServerWrite({ connection, exchange }: Writer, data: string): string | undefined {
  const isGreeting = connection.bytesWritten === 0 && exchange.isOpenedByClient !== true && data.includes("\0");
  return isGreeting ? "greeting" : exchange.conversation.nameUnasked(data);
}

function findEnds({ barrier, connection }: Writer): Required<Pick<Step, "from" | "to" | "connection">> {
  const { peer, port, peerPort, isClient } = connection;
  return { from: barrier.env.id, to: peer, connection: { port: isClient ? port : peerPort, isFromClient: isClient } };
}

function findFirstCut(one: number | undefined, other: number | undefined): number | undefined {
  return one === undefined || other === undefined ? (one ?? other) : Math.min(one, other);
}
