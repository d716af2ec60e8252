import type { Decoder } from "../decoder.ts";
import type { TraceListener } from "../listeners.ts";
import type { DeliveredRecord, Micros, PointRecord, SentRecord, TraceRecord } from "../record.ts";
import { type Call, type CallEvent, type CallPhase, type CallRequest, nameConnection } from "./call.ts";
import { Conversation } from "./conversation.ts";
import { describeStatus } from "./http-status.ts";
import { Stream, type Segment, TCP_TRIGGERS } from "./stream.ts";

type OpenCall = { -readonly [Key in keyof Call]: Call[Key] };

/** Data that is no part of a call: a message of a WebSocket, a publication, an event of a stream, or bytes of an unknown protocol. */
export interface Delivery {
  readonly from: string;
  readonly to: string;
  /** The name of the message, or its channel. */
  readonly name: string | undefined;
}

/** Bytes that follow an answer within this time are taken for its body. */
const BODY_DELAY_MAX: Micros = 100_000;

interface Connection {
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly port: number;
  readonly serverPort: number;
  readonly conversation: Conversation;
  readonly requests: Stream<OpenCall | Delivery>;
  readonly answers: Stream<OpenCall | Delivery>;
  /** Calls whose answers have not returned, in the order of their requests. */
  readonly open: Map<CallRequest, OpenCall>;
  /** The call whose request is still being sent. */
  partial: OpenCall | undefined;
  latest: Call | undefined;
}

/**
 * Derives the calls of a run from its records, during the run or from a kept trace.
 *
 * A server may add points with the fields `peer` and `port` of the caller: `call.effect` when a request takes effect, and
 * `call.replayed` before an answer without an effect of its own. `call.waits` reports a wait for a `lock`, which the connection
 * of `holder` and `holderPort` has, or the transaction `holderTransaction`.
 */
export class CallTracker implements TraceListener {
  readonly triggers = [...TCP_TRIGGERS, "point:call.*", "point:request.end"];
  readonly #decoders: readonly Decoder[];
  /** By the caller's port, which few connections share. */
  readonly #connections = new Map<number, Connection[]>();
  /** Number of calls by the name of their connection. A restarted process uses its ports again. */
  readonly #counts = new Map<string, number>();
  readonly #tentative = new WeakMap<CallRequest, OpenCall>();
  /** The tentative calls of the named transactions, until an answer shows their end. */
  readonly #transactions = new Map<string, OpenCall[]>();
  readonly #listeners: ((call: Call, phase: CallPhase) => void)[] = [];
  #onDelivery: ((delivery: Delivery, arrival: CallEvent) => void) | undefined;

  constructor(decoders: readonly Decoder[]) {
    this.#decoders = decoders;
  }

  /** The listener receives one object for each call, and each phase of it at most once. */
  listen(listener: (call: Call, phase: CallPhase) => void): void {
    this.#listeners.push(listener);
  }

  /** @internal Sets the one listener for what arrives outside of calls. Heartbeats are left out, as far as a decoder knows them. */
  listenToDeliveries(listener: (delivery: Delivery, arrival: CallEvent) => void): void {
    this.#onDelivery = listener;
  }

  on(record: TraceRecord): void {
    if (record.kind === "sent") this.#onSent(record);
    else if (record.kind === "delivered") this.#onDelivered(record);
    else if (record.kind === "point") this.#onPoint(record);
  }

  #onSent(record: SentRecord): void {
    const { node, to, type } = record;
    const segment = record.message as unknown as Segment;
    if (type === "tcp.connect") {
      this.#open(node, to, segment);
      return;
    }
    const outgoing = this.#find(node, segment.sport, to, segment.dport);
    const connection = outgoing ?? this.#find(to, segment.dport, node, segment.sport);
    if (connection === undefined) return;
    const event = { time: record.time, record: record.id };
    if (type === "tcp.reset") (outgoing === undefined ? connection.requests : connection.answers).isClosed = true;
    else if (outgoing === undefined) this.#readAnswers(connection, segment, event);
    else this.#readRequests(connection, segment, event);
    if (type === "tcp.data") return;
    // An answer that precedes the server's FIN is still on its way.
    for (const call of connection.open.values()) {
      if (outgoing === undefined && type === "tcp.end" && call.answered) continue;
      const loss = { ...event, by: outgoing === undefined ? "server" : "caller" } as const;
      if (outgoing !== undefined || type === "tcp.end") call.closed ??= loss;
      if (call.lost !== undefined) continue;
      call.lost = loss;
      this.#emit(call, "lost");
    }
    if (connection.open.size === 0 && outgoing !== undefined) this.#forget(node, segment.sport, to);
  }

  #onDelivered({ node, from, type, message, time, id }: DeliveredRecord): void {
    const segment = message as unknown as Segment;
    const incoming = this.#find(from, segment.sport, node, segment.dport);
    const connection = incoming ?? this.#find(node, segment.dport, from, segment.sport);
    if (connection === undefined) return;
    const stream = incoming === undefined ? connection.answers : connection.requests;
    if (type === "tcp.reset") stream.isClosed = true;
    if (type === "tcp.reset" && incoming === undefined)
      for (const call of connection.open.values()) call.closed ??= { time, record: id, by: "server" };
    for (const call of stream.deliver(segment)) {
      if (!("request" in call)) {
        this.#onDelivery?.(call, { time, record: id });
        continue;
      }
      const phase = incoming === undefined ? "returned" : "received";
      call[phase] = { time, record: id };
      if (phase === "returned") this.#close(connection, call);
      this.#emit(call, phase);
    }
  }

  #close({ open }: Connection, { request, answered }: Call): void {
    open.delete(request);
    if (request.control !== undefined && answered?.outcome !== "failed")
      this.#transactions.delete(request.transaction ?? "");
  }

  #onPoint({ node, name, fields, time, id }: PointRecord): void {
    if (fields["peer"] === undefined) return;
    const connection = this.#find(String(fields["peer"]), Number(fields["port"]), node);
    if (connection === undefined) return;
    const event = { time, record: id };
    const waiting = [...connection.open.values()].filter(({ answered }) => answered === undefined);
    if (name === "call.withheld") this.#readAnswers(connection, fields as unknown as Segment, event);
    else if (name === "request.end") {
      // The handler answered a caller that had hung up.
      const [call] = waiting;
      if (call === undefined) return;
      const status = Number(fields["status"]);
      call.answered = { ...event, text: `${status}`, kind: `${status}`, ...describeStatus(status) };
      this.#emit(call, "answered");
    } else if (name === "call.waits") {
      const [call] = waiting;
      if (call === undefined || call.waited !== undefined) return;
      const holder =
        this.#transactions.get(String(fields["holderTransaction"]))?.at(-1) ??
        this.#find(String(fields["holder"]), Number(fields["holderPort"]), node)?.latest;
      call.waited = { ...event, lock: String(fields["lock"]), holder };
      this.#emit(call, "waited");
    } else if (name === "call.effect" || name === "call.replayed") {
      const call = waiting.find(({ effect }) => effect === undefined);
      if (call === undefined) return;
      call.effect = { ...event, hasHappened: name === "call.effect" };
      this.#emit(call, "effect");
    }
  }

  #open(from: string, to: string, { sport: port, dport: serverPort }: Segment): void {
    this.#forget(from, port, to);
    const connection: Connection = {
      name: nameConnection({ from, port, to }),
      from,
      to,
      port,
      serverPort,
      conversation: new Conversation(this.#decoders, serverPort, { readsMessages: this.#onDelivery !== undefined }),
      requests: new Stream(),
      answers: new Stream(),
      open: new Map(),
      partial: undefined,
      latest: undefined,
    };
    this.#connections.set(port, [...(this.#connections.get(port) ?? []), connection]);
  }

  #forget(from: string, port: number, to: string): void {
    const others = this.#connections.get(port)?.filter((one) => one.from !== from || one.to !== to) ?? [];
    if (others.length === 0) this.#connections.delete(port);
    else this.#connections.set(port, others);
  }

  #find(from: string, port: number, to: string, serverPort?: number): Connection | undefined {
    return this.#connections
      .get(port)
      ?.find((one) => one.from === from && one.to === to && (serverPort ?? one.serverPort) === one.serverPort);
  }

  #readRequests(connection: Connection, segment: Segment, sent: CallEvent): void {
    const { name, from, to, port, conversation, requests, partial } = connection;
    const fresh = requests.send(segment);
    const calls = conversation.readRequests(fresh).map((request): OpenCall => {
      const decoder = conversation.decoder as Decoder;
      const index = this.#counts.get(name) ?? 0;
      this.#counts.set(name, index + 1);
      return { id: `${name} ${index}`, index, protocol: decoder.protocol, decoder, from, to, port, request, sent };
    });
    if (this.#onDelivery !== undefined && fresh !== "")
      for (const message of nameMessages(conversation, conversation.isOpaque(fresh)))
        requests.await({ from, to, name: message });
    connection.partial = undefined;
    for (const call of partial === undefined ? calls : [partial, ...calls]) {
      if (call.request.isPartial === true) connection.partial = call;
      else requests.await(call);
    }
    for (const call of calls) {
      connection.open.set(call.request, call);
      connection.latest = call;
      this.#linkTransaction(call);
      this.#emit(call, "sent");
    }
  }

  #linkTransaction(call: OpenCall): void {
    const { request } = call;
    const { transaction, isTentative, control, commits } = request;
    const named = transaction === undefined ? undefined : (this.#transactions.get(transaction) ?? []);
    if (isTentative === true) {
      this.#tentative.set(request, call);
      if (named?.push(call) === 1) this.#transactions.set(transaction as string, named);
    }
    const committed = commits?.flatMap((one) => this.#tentative.get(one) ?? []) ?? (control === "commit" && named);
    if (committed === undefined || committed === false) return;
    call.commits = committed;
    // A driver repeats a commit whose answer it has missed.
    for (const one of committed) if (one.commit?.answered?.outcome !== "ok") one.commit = call;
  }

  #readAnswers(connection: Connection, segment: Segment, event: CallEvent): void {
    const { from, to, conversation, answers, open, latest } = connection;
    const fresh = answers.send(segment);
    const read = conversation.readAnswers(fresh);
    if (this.#onDelivery !== undefined && fresh !== "") {
      const isIdle = event.time - (latest?.answered?.time ?? Infinity) > BODY_DELAY_MAX;
      const isUnasked = conversation.isOpaque(fresh) || (isIdle && read.length === 0 && !conversation.hasUpkeep);
      for (const name of nameMessages(conversation, isUnasked)) answers.await({ from: to, to: from, name });
    }
    for (const { request, ...answer } of read) {
      const call = open.get(request);
      if (call === undefined) continue;
      answers.await(call);
      if (call.answered !== undefined) continue;
      call.answered = { ...event, ...answer };
      if (call.effect?.hasHappened === false && answer.outcome === "ok")
        call.effect = { ...call.effect, isReplay: true };
      this.#emit(call, "answered");
    }
  }

  #emit(call: Call, phase: CallPhase): void {
    for (const listener of this.#listeners) listener(call, phase);
  }
}

/** The messages that the latest bytes completed. Without a reader of messages, bytes outside of a call count as one. */
function nameMessages(conversation: Conversation, isOutsideCalls: boolean): Delivery["name"][] {
  if (!conversation.hasMessages) return isOutsideCalls ? [conversation.channel] : [];
  const { messages = [] } = conversation.takeMessages() ?? {};
  // The closing handshake of a WebSocket is no more work than its pings are.
  return messages.filter(({ isHeartbeat, name }) => isHeartbeat !== true && name !== "close").map(({ name }) => name);
}
