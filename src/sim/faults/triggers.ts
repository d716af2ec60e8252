import type { CallRequest } from "../../trace/calls/call.ts";
import { Conversation } from "../../trace/calls/conversation.ts";
import { createCallMatcher, parseCallPattern, type CallMatcher, type NodeNames } from "../../trace/calls/pattern.ts";
import { truncate, type Decoder } from "../../trace/decoder.ts";
import type { StateRecord } from "../../trace/record.ts";
import type { Cluster } from "../cluster.ts";
import type { Connection } from "../tcp/connection.ts";
import { TcpStack } from "../tcp/tcp-stack.ts";
import { WriteBarrier, type WriteTap } from "../tcp/write-barrier.ts";
import type { NodeId } from "./targets.ts";
import { listWantedStates, type AtCall, type Trigger, type When } from "./trigger.ts";

/** Protocols and names by which faults recognise calls. */
export interface CallOptions {
  readonly decoders: readonly Decoder[];
  readonly names: NodeNames;
}

type Start = (trigger: Trigger) => void;

/** Starts a fault in the event after the first node has entered all states of `when`. `lock` also means each `lock>NAME`. */
export function awaitState(cluster: Cluster, when: When, start: Start): void {
  const wanted = Object.entries(listWantedStates(when));
  const isIn = (node: string, [family, values]: (typeof wanted)[number]): boolean =>
    [...cluster.board.of(node)].some(
      ([key, { value }]) => (key === family || key.startsWith(`${family}>`)) && values.includes(value),
    );
  const listener = {
    triggers: wanted.flatMap(([key]) => [`state:${key}`, `state:${key}>*`]),
    isDone: false,
    on: ({ node, key, value, id }: StateRecord): void => {
      if (listener.isDone || !wanted.every((state) => isIn(node, state))) return;
      listener.isDone = true;
      cluster.at(cluster.kernel.now, () => {
        cluster.trace.cause = id;
        start({ node: node as NodeId, text: `when ${node} has ${key}=${value}` });
      });
    },
  };
  cluster.trace.listen(listener);
}

interface Awaited {
  readonly matches: CallMatcher;
  readonly phase: "before" | "after";
  readonly start: Start;
  /** Matching calls until the one that is meant. */
  left: number;
  request?: CallRequest;
}

/** Starts faults at calls. It decodes the writes of processes, since a segment that a record shows has already left. */
export class CallTriggers {
  readonly #cluster: Cluster;
  readonly #options: CallOptions;
  /** By caller, its port and server. */
  readonly #conversations = new Map<string, Conversation>();
  readonly #awaited = new Set<Awaited>();

  constructor(cluster: Cluster, options: CallOptions) {
    this.#cluster = cluster;
    this.#options = options;
    cluster.services.onStart.push((service) => {
      if (service instanceof TcpStack) service.barrier = new WriteBarrier(service.env, this.#onWrite);
    });
  }

  await({ before, after, nth = 1 }: AtCall, start: Start): void {
    const pattern = parseCallPattern(before ?? after ?? "");
    if (pattern === undefined) throw new RangeError(`Invalid call pattern "${before ?? after ?? ""}".`);
    const matches = createCallMatcher(pattern, this.#options.names);
    this.#awaited.add({ matches, phase: before === undefined ? "after" : "before", start, left: nth });
  }

  readonly #onWrite: WriteTap = (barrier, connection, data) => {
    if (this.#awaited.size === 0 || data === "") return undefined;
    const { id } = barrier.env;
    const { peer, port, peerPort, isClient } = connection;
    const key = isClient ? `${id} ${port} ${peer}` : `${peer} ${peerPort} ${id}`;
    if (isClient && connection.bytesWritten === 0)
      this.#conversations.set(key, new Conversation(this.#options.decoders, peerPort));
    const conversation = this.#conversations.get(key);
    if (conversation === undefined) return undefined;
    return isClient
      ? this.#onRequests(barrier, connection, conversation.readRequests(data))
      : this.#onAnswers(barrier, connection, conversation, data);
  };

  #onRequests(barrier: WriteBarrier, connection: Connection, requests: readonly CallRequest[]): number | undefined {
    let cut: number | undefined;
    for (const request of requests) {
      for (const awaited of this.#awaited) {
        if (!awaited.matches(barrier.env.id, connection.peer, request.operation) || --awaited.left !== 0) continue;
        awaited.request = request;
        if (awaited.phase === "after") continue;
        cut ??= request.offset ?? 0;
        this.#fire(awaited, request, barrier, connection);
      }
    }
    return cut;
  }

  #onAnswers(
    barrier: WriteBarrier,
    connection: Connection,
    conversation: Conversation,
    data: string,
  ): number | undefined {
    const answers = conversation.readAnswers(data);
    const due = answers.flatMap(({ request }) => [...this.#awaited].filter((one) => one.request === request));
    if (due.length === 0) return undefined;
    // The answer may never become a segment, and rules must still know that the call had its effect.
    const { peer, peerPort: port, bytesWritten: seq } = connection;
    this.#cluster.trace.point(1, barrier.env.id, "call.withheld", { peer, port, seq, data });
    for (const awaited of due) this.#fire(awaited, awaited.request as CallRequest, barrier, connection);
    return 0;
  }

  #fire(awaited: Awaited, { operation }: CallRequest, barrier: WriteBarrier, connection: Connection): void {
    const cluster = this.#cluster;
    const { cause } = cluster.trace;
    const writer = barrier.env.id;
    const [node, server] = connection.isClient ? [writer, connection.peer] : [connection.peer, writer];
    const text = `${awaited.phase} ${node} → ${server} ${truncate(operation, 60)}`;
    this.#awaited.delete(awaited);
    cluster.at(cluster.kernel.now, () => {
      cluster.trace.cause = cause;
      awaited.start({ node, call: { server, connection, writer }, text });
      barrier.release();
    });
  }
}
