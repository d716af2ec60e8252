// Assigns the calls of a process to the requests that it handles, by the causes of records.
//
// Models: a request leads to timers, connections and calls, whose answers lead to further ones. A pool or a shared promise moves
// a request into the events of another one; it then adopts the calls that may be its own.
// Omits: asynchronous contexts, which only the explaining run follows.

import type { Call, CallPhase } from "../../../trace/calls/call.ts";
import { STEP_TEXT_MAX } from "../../../trace/calls/step.ts";
import { truncate } from "../../../trace/decoder.ts";
import type { CallTracker } from "../../../trace/calls/tracker.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import { isProcessRecord } from "../../../trace/process-ends.ts";
import type {
  DeliveredRecord,
  FaultRecord,
  Micros,
  RecordId,
  SentRecord,
  TimerRecord,
  TraceRecord,
} from "../../../trace/record.ts";
import { callsView } from "../calls/calls-view.ts";
import { textOf } from "../views/fields.ts";
import { defineView } from "../views/views.ts";
import { faultLog, type FaultLog, type StartedFault } from "./fault-log.ts";

/** A timer that fires sooner after a call began is no time limit for it. */
const TIMEOUT_MIN: Micros = 5_000;
/** Exchanges that are kept for each node, at least. */
const RECENT_MAX = 512;

/** A call, or traffic that is none yet: an attempt to connect, a held write, or bytes of an unknown protocol. */
export interface Exchange {
  readonly from: string;
  readonly to: string;
  /** Start of the call, or of the attempt to connect for it. */
  readonly begunAt: Micros;
  /** The previous use of its connection. */
  idleSince: Micros;
  readonly owner: Task | undefined;
  call?: Call;
  /** The fault that keeps its write from leaving. */
  heldBy?: StartedFault;
  /** Of a write whose connection a fault broke before it left: the words of that step. */
  brokenStep?: string;
  /** The work of the server for it. */
  served?: Task;
  /** True if it carried bytes that are no call. */
  isOpaque?: boolean;
  /** The server's machine accepted the connection. That is no reply yet, because its process may still have to speak first. */
  acceptedAt?: Micros;
  /** The end of its connection reached the caller, as a reset or a FIN. */
  cutAt?: Micros;
  /** Arrival of the answer, or without a call of any reply. */
  repliedAt?: Micros | undefined;
  /** A timer of its owner fired at this time, while it had no answer. */
  overdueAt?: Micros;
  /** The server closed the connection at this time, after its answer. */
  closedAt?: Micros;
}

/** The work of a server for one call. */
export interface Task {
  readonly node: string;
  readonly call: Call;
  readonly begunAt: Micros;
  /** Its own calls, in the order of their starts. */
  exchanges: Exchange[];
  /** True if it answered in the events of another task, so that its own timers are unknown. */
  hasAdopted: boolean;
  hasTimer: boolean;
  isOver: boolean;
  /** Records whose events belong to it. */
  readonly records: RecordId[];
}

export interface TaskListener {
  /** A server has answered. */
  onAnswer(task: Task): void;
  /** An answer has returned, or the connection has ended without one. */
  onEnd(exchange: Exchange, time: Micros): void;
}

export class Tasks implements TraceListener {
  readonly triggers: readonly string[];
  listener: TaskListener | undefined;
  readonly #faults: FaultLog;
  readonly #owners = new Map<RecordId, Task>();
  readonly #exchanges = new WeakMap<Call, Exchange>();
  /** The latest exchange of each connection, by its caller and port. */
  readonly #latest = new Map<string, Map<number, Exchange>>();
  readonly #recent = new Map<string, Exchange[]>();
  /** Writes at which a fault began. A held one has no record until it is released. */
  #withheld: Exchange[] = [];
  /** Those of them whose connection broke now. They are never sent later, so the next call is another one. */
  readonly #broken: Exchange[] = [];
  /** Phases of the current record, which the tracker sees first. */
  readonly #phases: (readonly [Call, CallPhase])[] = [];
  /** Tasks that ended at the current time. Other tasks may still answer in their events. */
  #ended: Task[] = [];
  #now: Micros = 0;
  /** The latest start or stop of a fault, which may release a held write. */
  #faultRecord: RecordId | undefined;

  constructor(calls: CallTracker, faults: FaultLog) {
    this.triggers = [...calls.triggers, "delivered:tcp.accept", "timer", "fault", "state:process"];
    this.#faults = faults;
    calls.listen((call, phase) => this.#phases.push([call, phase]));
  }

  /** The exchanges that a node began from this time on, or that are still open. */
  listRecent(node: string, since: Micros): Exchange[] {
    return (this.#recent.get(node) ?? []).filter(
      (exchange) => exchange.begunAt >= since || (findEnd(exchange) ?? Infinity) >= since,
    );
  }

  on(record: TraceRecord): void {
    if (record.time > this.#now) this.#forgetEnded(record.time);
    if (record.kind === "fault" && record.phase !== "touch") this.#faultRecord = record.id;
    if (record.kind === "timer") this.#onTimer(record);
    else if (record.kind === "sent") this.#onSent(record);
    else if (record.kind === "delivered") this.#onDelivered(record);
    else if (record.kind === "fault" && textOf(record.fields["trigger"]).startsWith("before ")) this.#withhold(record);
    else if (isProcessRecord(record) && record.value === "down") this.#latest.delete(record.node);
    if (this.#phases.length === 0) return;
    for (const [call, phase] of this.#phases.splice(0)) this.#onPhase(call, phase, record);
  }

  #forgetEnded(now: Micros): void {
    this.#now = now;
    for (const lost of this.#broken.splice(0)) this.#withheld = this.#withheld.filter((one) => one !== lost);
    if (this.#ended.length === 0) return;
    for (const task of this.#ended) for (const id of task.records.splice(0)) this.#owners.delete(id);
    this.#ended = [];
  }

  #findOwner(node: string, { cause }: TraceRecord): Task | undefined {
    const task = this.#owners.get(cause);
    return task?.node === node && !task.isOver ? task : undefined;
  }

  #assign({ id }: TraceRecord, task: Task | undefined): void {
    if (task === undefined || task.isOver) return;
    this.#owners.set(id, task);
    task.records.push(id);
  }

  #onTimer(record: TimerRecord): void {
    const task = this.#findOwner(record.node, record);
    if (task === undefined || record.name.startsWith("tcp ")) return;
    this.#assign(record, task);
    task.hasTimer = true;
    for (const exchange of task.exchanges)
      if (exchange.repliedAt === undefined && record.time - exchange.begunAt >= TIMEOUT_MIN)
        exchange.overdueAt = record.time;
  }

  #onSent(record: SentRecord): void {
    const { node, to, type, time } = record;
    const { sport, dport } = record.message as unknown as Ports;
    if (type === "tcp.connect") {
      this.#setLatest(sport, this.#begin(node, to, this.#findOwner(node, record)));
      return;
    }
    const latest = this.#findLatest(node, sport, to);
    if (latest === undefined) {
      const served = type === "tcp.data" ? undefined : this.#findLatest(to, dport, node);
      if (served?.call?.answered !== undefined && served.call.answered.time < time) served.closedAt ??= time;
    } else if (type === "tcp.data" && latest.call === undefined && this.#phases.length === 0) {
      const owner = this.#findOwner(node, record);
      latest.repliedAt ??= latest.isOpaque === true ? undefined : latest.acceptedAt;
      const exchange = latest.owner === owner && owner !== undefined ? latest : this.#begin(node, to, owner);
      exchange.idleSince = Math.min(exchange.idleSince, latest.repliedAt ?? latest.begunAt);
      exchange.isOpaque = true;
      exchange.repliedAt = undefined;
      this.#setLatest(sport, exchange);
    }
  }

  #onDelivered(record: DeliveredRecord): void {
    const exchange = this.#findLatest(record.node, (record.message as unknown as Ports).dport, record.from);
    if (exchange === undefined) return;
    // On a shared connection, an answer may be for an earlier call than the latest. It then belongs to the task of that call, or to none.
    if (!this.#phases.some(([, phase]) => phase === "returned")) this.#assign(record, exchange.owner);
    if (record.type === "tcp.reset" || record.type === "tcp.end") exchange.cutAt ??= record.time;
    if (exchange.call !== undefined) return;
    if (record.type === "tcp.accept") exchange.acceptedAt = record.time;
    if (record.type === "tcp.data") exchange.repliedAt = record.time;
  }

  #withhold(record: FaultRecord): void {
    const fault = this.#faults.started.at(-1);
    const [[caller] = [], [server] = []] = fault?.groups ?? [];
    if (fault?.isOfNetwork !== true || caller === undefined || server === undefined) return;
    const exchange = this.#begin(caller, server, this.#findOwner(caller, record));
    if (fault.facts?.kind === "hold") exchange.heldBy = fault;
    this.#withheld.push(exchange);
    if (fault.harm !== "breaks") return;
    exchange.brokenStep = textOf(record.fields["trigger"]);
    this.#broken.push(exchange);
  }

  #onPhase(call: Call, phase: CallPhase, record: TraceRecord): void {
    if (phase === "sent") return this.#onCall(call, record);
    const exchange = this.#exchanges.get(call);
    if (exchange === undefined) return;
    const { served, owner } = exchange;
    if (phase === "received" && call.answered === undefined) {
      const work = { exchanges: [], hasAdopted: false, hasTimer: false, isOver: false, records: [] };
      this.#assign(record, (exchange.served = { node: call.to, call, begunAt: record.time, ...work }));
    } else if (phase === "answered" && served !== undefined) {
      if (this.#owners.get(record.cause) !== served) this.#adopt(served, this.#owners.get(record.cause));
      served.isOver = true;
      this.#ended.push(served);
      this.listener?.onAnswer(served);
    } else if (phase === "returned" || phase === "lost") {
      if (phase === "returned") {
        exchange.repliedAt = record.time;
        this.#assign(record, owner);
      }
      this.listener?.onEnd(exchange, record.time);
    }
  }

  #onCall(call: Call, record: TraceRecord): void {
    const { from, to, port } = call;
    const owner = this.#findOwner(from, record);
    const latest = this.#findLatest(from, port, to);
    const opening = latest?.call === undefined ? latest : undefined;
    // A call that leaves while the hold lasts is on another connection.
    const isReleased = ({ heldBy }: Exchange): boolean =>
      (heldBy?.to ?? 0) <= record.time || record.cause === this.#faultRecord;
    const withheld = this.#withheld.find(
      (one) =>
        one.from === from &&
        one.to === to &&
        (owner === undefined || one.owner === owner) &&
        isReleased(one) &&
        mayBeFor(one, call),
    );
    if (withheld !== undefined) this.#withheld = this.#withheld.filter((one) => one !== withheld);
    if (opening !== undefined) {
      // A client that speaks first waited only for the connection.
      if (opening.isOpaque !== true) opening.repliedAt ??= opening.acceptedAt;
      opening.isOpaque = false;
    }
    const isContinued = opening?.owner === owner && opening?.repliedAt === record.time;
    const exchange = withheld ?? (isContinued ? opening : this.#begin(from, to, owner));
    exchange.call = call;
    exchange.repliedAt = undefined;
    if (latest !== undefined) exchange.idleSince = Math.min(exchange.begunAt, latest.repliedAt ?? latest.begunAt);
    this.#exchanges.set(call, exchange);
    this.#setLatest(port, exchange);
  }

  #adopt(task: Task, other: Task | undefined): void {
    const recent = this.#recent.get(task.node);
    if (recent === undefined) return;
    const first = recent.findLastIndex(({ begunAt }) => begunAt < task.begunAt) + 1;
    const unowned = recent.slice(first).filter(({ owner }) => owner === undefined);
    const shared = other?.node === task.node ? other.exchanges : [];
    task.exchanges = [...new Set([...task.exchanges, ...shared, ...unowned])].sort((a, b) => a.begunAt - b.begunAt);
    task.hasAdopted = true;
  }

  #begin(from: string, to: string, owner: Task | undefined): Exchange {
    const exchange = { from, to, begunAt: this.#now, idleSince: this.#now, owner };
    owner?.exchanges.push(exchange);
    const recent = this.#recent.get(from) ?? [];
    if (recent.push(exchange) === 1) this.#recent.set(from, recent);
    if (recent.length > 2 * RECENT_MAX) recent.splice(0, RECENT_MAX);
    return exchange;
  }

  #findLatest(caller: string, port: number, server: string): Exchange | undefined {
    const exchange = this.#latest.get(caller)?.get(port);
    return exchange?.to === server ? exchange : undefined;
  }

  #setLatest(port: number, exchange: Exchange): void {
    const ports = this.#latest.get(exchange.from) ?? new Map<number, Exchange>();
    this.#latest.set(exchange.from, ports.set(port, exchange));
  }
}

/** False if an exchange that has no call is known to have been meant for another one. */
export function mayBeFor({ brokenStep }: Exchange, { request }: Call): boolean {
  return brokenStep?.endsWith(truncate(request.operation, STEP_TEXT_MAX)) ?? true;
}

/** Returns the time at which the caller knew the result; `undefined` while it may still wait. */
export function findEnd({ repliedAt, cutAt, call }: Exchange): Micros | undefined {
  if (repliedAt !== undefined) return repliedAt;
  return call?.lost?.by === "caller" ? call.lost.time : (cutAt ?? call?.lost?.time);
}

interface Ports {
  readonly sport: number;
  readonly dport: number;
}

export const tasksView = defineView((views) => new Tasks(views.of(callsView), views.of(faultLog)));
