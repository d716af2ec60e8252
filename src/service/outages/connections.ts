// Counts the connections of each Node.js service to each group of servers.
import { findClusterName } from "../../topology/clusters.ts";
import { nameConnection, type CallEnds } from "../../trace/calls/call.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { DeliveredRecord, Micros, SentRecord, TraceRecord } from "../../trace/record.ts";
import { PROMPT } from "../calls/handlers-view.ts";
import { callsView, findGroup } from "../../lab/checkers/views/calls-view.ts";
import type { RunFacts } from "../../lab/checkers/facts.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";

/** Plain data. */
export interface LinkUse {
  /** The two groups: `api to db`. */
  readonly id: string;
  /** Equal for the links of all replicas of a service to these servers, also if the replicas are in several groups. */
  readonly kind: string;
  readonly callers: readonly string[];
  readonly servers: readonly string[];
  readonly open: number;
  /** The most connections that one caller has had at a time. */
  readonly openMax: number;
  /** The attempts to connect in the whole run, and those since the last start or end of a fault. Connections that did their work and expired when idle do not count. */
  readonly attempts: number;
  readonly recentAttempts: number;
  readonly time: Micros;
}

interface Link {
  readonly kind: string;
  /** By caller: the names of its open connections. */
  readonly open: Map<string, Set<string>>;
  readonly servers: Set<string>;
  openMax: number;
  attempts: number;
  recentAttempts: number;
}

export class ConnectionLog implements TraceListener {
  readonly triggers = [
    "fault",
    "state:process",
    "sent:tcp.connect",
    "sent:tcp.end",
    "sent:tcp.reset",
    "delivered:tcp.accept",
    "delivered:tcp.reset",
  ];
  readonly #run: RunFacts;
  /** The cluster of each service's node. */
  readonly #services: ReadonlyMap<string, string>;
  readonly #links = new Map<string, Link>();
  /** The connections that wait for their SYN-ACK. A late copy of one must not open a closed connection again. */
  readonly #connecting = new Set<string>();
  /** By open connection: the time of its last answer. */
  readonly #usedAt = new Map<string, Micros>();

  constructor(views: Views) {
    const { run } = views;
    this.#run = run;
    const services = new Set(run.stack?.services);
    this.#services = new Map(
      run.nodes.filter(({ id }) => services.has(id)).map((node) => [node.id, findClusterName(node)]),
    );
    views.of(callsView).listen((call, phase) => {
      if (phase === "returned" && call.request.isHandshake !== true && this.#services.has(call.from))
        this.#usedAt.set(nameConnection(call), call.returned?.time ?? 0);
    });
  }

  list(time: Micros): LinkUse[] {
    return [...this.#links].map(([id, { open, servers, ...counts }]) => ({
      ...counts,
      id,
      time,
      callers: [...open.keys()],
      servers: [...servers],
      open: [...open.values()].reduce((sum, { size }) => sum + size, 0),
    }));
  }

  on(record: TraceRecord): void {
    if (record.kind === "fault") for (const link of this.#links.values()) link.recentAttempts = 0;
    else if (record.kind === "sent" || record.kind === "delivered") this.#onSegment(record);
    else if (record.kind === "state" && record.value === "down")
      for (const { open } of this.#links.values()) open.get(record.node)?.clear();
  }

  #onSegment(record: SentRecord | DeliveredRecord): void {
    const { node, type } = record;
    if (!this.#services.has(node)) return;
    const { sport, dport } = record.message as unknown as Readonly<Record<"sport" | "dport", number>>;
    const ends =
      record.kind === "sent"
        ? { from: node, port: sport, to: record.to }
        : { from: node, port: dport, to: record.from };
    const id = `${findGroup(this.#run, node)} to ${findGroup(this.#run, ends.to)}`;
    if (type === "tcp.end" || type === "tcp.reset") return this.#close(this.#links.get(id), ends, record.time);
    const link = this.#links.getOrInsertComputed(id, (): Link => ({
      kind: `${this.#services.get(node)} to ${findGroup(this.#run, ends.to)}`,
      open: new Map(),
      servers: new Set(),
      openMax: 0,
      attempts: 0,
      recentAttempts: 0,
    }));
    const own = link.open.getOrInsertComputed(node, () => new Set<string>());
    link.servers.add(ends.to);
    const name = nameConnection(ends);
    if (type === "tcp.connect") {
      this.#connecting.add(name);
      link.attempts++;
      link.recentAttempts++;
    } else if (this.#connecting.delete(name)) link.openMax = Math.max(link.openMax, own.add(name).size);
  }

  /** A call every 5 s needs a new connection each time, or never, depending on what else keeps one alive. */
  #close(link: Link | undefined, ends: CallEnds, time: Micros): void {
    const name = nameConnection(ends);
    const idle = time - (this.#usedAt.get(name) ?? time);
    this.#usedAt.delete(name);
    this.#connecting.delete(name);
    if (link?.open.get(ends.from)?.delete(name) !== true || idle < PROMPT) return;
    link.attempts--;
    link.recentAttempts--;
  }
}

export const connectionLog = defineView((views) => new ConnectionLog(views));
