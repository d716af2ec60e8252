// The view behind all rules of this folder: the calls of each node that has a lock, a fence or a breaker.
import { Effects } from "../../../service/calls/effects.ts";
import { callsView } from "../../../lab/checkers/views/calls-view.ts";
import { faultLog, type FaultLog, type StartedFault } from "../../../lab/checkers/faults/fault-log.ts";
import { neighbourhoodsView, type Neighbourhoods } from "../../../lab/checkers/faults/neighbourhoods.ts";
import type { RunFacts } from "../../../lab/checkers/facts.ts";
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import { defineView, type Views } from "../../../lab/checkers/views/views.ts";
import { ANNOUNCEMENTS, inferredStepsView, type InferredSteps } from "../../../service/inferred-steps.ts";
import { leasesView, type Leases } from "../../../service/leases.ts";
import type { SiteCall } from "../../../service/sites.ts";
import { workView, type WorkView } from "../../../service/work.ts";
import {
  nameConnection,
  nameSession,
  type Call,
  type CallEnds,
  type CallEvent,
  type CallPhase,
} from "../../../trace/calls/call.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import type {
  DeliveredRecord,
  Micros,
  PointRecord,
  RecordId,
  SentRecord,
  StateRecord,
  TraceRecord,
} from "../../../trace/record.ts";
import { BreakerLog } from "./breaker-log.ts";
import { Declarations } from "./declarations.ts";
import { readContent } from "./tokens.ts";

const STATES = ["lock>*", "breaker", "breaker>*", "process"];
const POINTS = ["lock.unavailable", "fence.pass", "breaker.*", "token.accept", "token.reject", "hlc.reject"];
/** A guard's check belongs to a message that arrived at most this long before it. */
const HANDLING: Micros = 20_000;
/** Statements that take a lock of their transaction, and change no data. */
const ONLY_LOCKS = /^(LOCK TABLE |SELECT (CASE WHEN NOT )?pg_(try_)?advisory_xact_lock)/i;

/** A call of a node, or a message that a `FencingGuard` has shown to be a write. */
export interface Action extends SiteCall {
  /** Only for a call whose connection never opened, and which has no `call`. */
  readonly unsent?: CallEnds;
  /** The first write of its transaction, if that is another. A transaction counts as one write. */
  readonly opener?: Action | undefined;
  /** The decision of the `FencingGuard` that it reached. */
  guard?: CallEvent & {
    readonly name: string;
    readonly key: string;
    readonly token: string;
    readonly isAccepted: boolean;
  };
}

/** The calls of `fence.pass()` in one event. */
export interface Check extends CallEvent {
  readonly event: RecordId;
  count: number;
}

/** A connection that a watched node has tried to open in vain. The records do not show which call it was for. */
export type Attempt = Pick<Action, "node" | "to" | "sent">;

interface Ports {
  readonly sport: number;
  readonly dport: number;
}

export class Activity implements TraceListener {
  readonly triggers: readonly string[];
  readonly run: RunFacts;
  readonly faults: FaultLog;
  readonly declarations: Declarations;
  readonly leases: Leases;
  readonly steps: InferredSteps;
  readonly workView: WorkView;
  readonly breakers = new BreakerLog();
  /** By the record of each pass. */
  readonly checks = new Map<RecordId, Check>();
  readonly effects = new Effects();
  /** The announcements of the watched nodes. */
  readonly announcements: PointRecord[] = [];
  /** The nodes whose process is down, each with the record that says so. */
  readonly down = new Map<string, StateRecord>();
  /** By the name of the connection. */
  readonly attempts = new Map<string, Attempt>();
  /** The last time at which an HLC rejected a timestamp. */
  lastStampRejection: Micros = -1;
  /** The longest lifetime of a grant, ms. */
  longestTtlMs = 0;
  lastUnavailable: PointRecord | undefined;
  #lastCheck: Check | undefined;
  readonly #neighbourhoods: Neighbourhoods | undefined;
  readonly #clients: ReadonlySet<string>;
  readonly #watched: ReadonlyMap<string, unknown>;
  readonly #actions: Action[] = [];
  readonly #lockKeys = new Set<string>();
  readonly #calls = new WeakMap<Call, Action>();
  /** The first write of each open transaction. */
  readonly #openers = new Map<string, Action>();
  /** By server: the calls that it is handling. */
  readonly #handled = new Map<string, Set<Action>>();
  /** For each node, the kinds of call that its guards were seen to decide. */
  readonly #guardedKinds = new Map<string, Set<string>>();
  /** By receiver and sender: the last message with content. */
  readonly #arrivals = new Map<string, Map<string, DeliveredRecord>>();
  /** Phases of the current record, which the tracker sees first. */
  readonly #phases: (readonly [Call, CallPhase])[] = [];

  constructor(views: Views) {
    const { run } = views;
    this.run = run;
    this.faults = views.of(faultLog);
    this.declarations = new Declarations(run);
    this.leases = views.of(leasesView);
    this.steps = views.of(inferredStepsView);
    this.workView = views.of(workView);
    this.#watched = this.steps.watched;
    this.#clients = new Set(run.nodes.flatMap(({ id, role }) => (role === "client" ? id : [])));
    if (this.steps.triggers.length === 0) {
      this.triggers = [];
      return;
    }
    this.#neighbourhoods = views.of(neighbourhoodsView);
    const calls = views.of(callsView);
    calls.listen((call, phase) => this.#phases.push([call, phase]));
    const messages = this.steps.triggers.filter((trigger) => trigger.startsWith("delivered"));
    const points = [...ANNOUNCEMENTS, ...POINTS].map((name) => `point:${name}`);
    this.triggers = [...calls.triggers, ...messages, ...points, ...STATES.map((key) => `state:${key}`)];
  }

  /** The actions so far, without the traffic of the locks themselves. */
  listActions(): Action[] {
    return this.#actions.filter(({ call }) => call === undefined || !this.#isOfLock(call));
  }

  listLeaseCalls(): Call[] {
    return this.#actions.flatMap(({ call }) => (call !== undefined && this.#isOfLock(call) ? call : []));
  }

  /** The faults that have had an effect, apart from those on nodes that have nothing to do with the watched ones. */
  listNearFaults(): StartedFault[] {
    const watched = [...this.#watched.keys()];
    return this.faults.effective.filter((fault) => watched.some((node) => this.#neighbourhoods?.isNear(node, fault)));
  }

  /** The records by which the watched nodes, or nodes that they depend on, are down. */
  listNearEnds(): StateRecord[] {
    const near = this.#neighbourhoods?.listNear(this.#watched.keys()) ?? [];
    return [...this.down.values()].filter(({ node }) => near.includes(node) && !this.#clients.has(node));
  }

  on(record: TraceRecord): void {
    const phases = this.#phases.length === 0 ? [] : this.#phases.splice(0);
    if (record.kind === "state") this.#onState(record);
    else if (record.kind === "point") this.#onPoint(record);
    if (this.#watched.size === 0) return;
    if (record.kind === "sent") this.#onSent(record);
    else if (record.kind === "delivered") this.#onDelivered(record);
    for (const [call, phase] of phases) this.#onPhase(call, phase);
  }

  #onState(record: StateRecord): void {
    const { node, key, value, fields } = record;
    if (key === "process") {
      if (value !== "down") return void this.down.delete(node);
      this.down.set(node, record);
      this.#handled.delete(node);
      return this.breakers.onProcessEnd(record);
    }
    if (!this.#watched.has(node)) return;
    if (key.startsWith("breaker")) return this.breakers.onState(record);
    this.#lockKeys.add(key.slice("lock>".length));
    this.longestTtlMs = Math.max(this.longestTtlMs, intOf(fields["ttlMs"]));
  }

  #onPoint(record: PointRecord): void {
    const { id, time, node, name, fields, cause } = record;
    if (name === "hlc.reject") this.lastStampRejection = time;
    else if (name.startsWith("token.")) this.#onGuard(record);
    else if (!this.#watched.has(node)) return;
    else if (ANNOUNCEMENTS.includes(name)) {
      this.announcements.push(record);
      if (name === "election.config") this.#lockKeys.add(textOf(fields["key"]));
    } else if (name === "lock.unavailable") {
      this.lastUnavailable = record;
      this.#lockKeys.add(textOf(fields["key"]));
    } else if (name === "fence.pass") {
      if (this.#lastCheck?.event !== cause || cause < 0) this.#lastCheck = { event: cause, time, record: id, count: 0 };
      this.#lastCheck.count++;
      this.checks.set(id, this.#lastCheck);
    } else if (name.startsWith("breaker.")) this.breakers.onPoint(record);
  }

  #onSent({ id, time, node, to, type, message }: SentRecord): void {
    if (type !== "tcp.connect" || !this.#watched.has(node)) return;
    // TCP repeats its first segment.
    const name = nameConnection({ from: node, port: (message as unknown as Ports).sport, to });
    this.attempts.getOrInsertComputed(name, () => ({ node, to, sent: { time, record: id } }));
  }

  #onCall(call: Call): void {
    const { from, to, request, sent } = call;
    if (request.isHandshake === true) return;
    const { kind } = request;
    const isWrite =
      request.isRead !== true &&
      request.isOfSession !== true &&
      request.control === undefined &&
      !ONLY_LOCKS.test(kind);
    const session = nameSession(call);
    if (request.isTentative !== true || request.control !== undefined) this.#openers.delete(session);
    const action: Action = { node: from, to, kind, call, isWrite, sent, opener: this.#openers.get(session) };
    if (isWrite && request.isTentative === true && action.opener === undefined) this.#openers.set(session, action);
    if (this.declarations.find(action).includes("none")) return;
    this.#calls.set(call, action);
    this.#actions.push(action);
  }

  #onDelivered(record: DeliveredRecord): void {
    const { node, from, type } = record;
    if (type === "tcp.accept")
      this.attempts.delete(nameConnection({ from: node, port: (record.message as unknown as Ports).dport, to: from }));
    else if (this.#watched.has(from) && (!type.startsWith("tcp.") || type === "tcp.data"))
      this.#arrivals.getOrInsertComputed(node, () => new Map<string, DeliveredRecord>()).set(from, record);
  }

  #onPhase(call: Call, phase: CallPhase): void {
    if (!this.#watched.has(call.from)) return;
    const action = this.#calls.get(call);
    if (phase === "sent") this.#onCall(call);
    else if (phase === "received") {
      this.effects.onReceived(call);
      if (action !== undefined) this.#handled.getOrInsertComputed(call.to, () => new Set<Action>()).add(action);
    } else if (phase === "answered") {
      this.effects.onAnswered(call);
      if (action !== undefined) this.#handled.get(call.to)?.delete(action);
    } else if (phase === "effect") this.effects.onReported(call);
  }

  /** Gives the decision of a guard to the call or message that brought its token. */
  #onGuard(record: PointRecord): void {
    const { id, time, node, name, fields } = record;
    const token = textOf(fields["fencing"]);
    const isHolder = (sender: string): boolean => this.leases.listWithToken(sender, token).length > 0;
    const guard = {
      time,
      record: id,
      token,
      name: textOf(fields["name"]),
      key: textOf(fields["key"]),
      isAccepted: name === "token.accept",
    };
    const handled = [...(this.#handled.get(node) ?? [])].filter((one) => one.guard === undefined && isHolder(one.node));
    const isRecent = (arrival: Micros | undefined): boolean => time - (arrival ?? -Infinity) <= HANDLING;
    const carrying = handled.filter(({ call }) => readContent(call as Call).includes(token));
    const candidates = this.#narrowCarriers(record, carrying);
    const action =
      candidates.find(({ call }) => isRecent(call?.received?.time)) ??
      candidates.at(-1) ??
      handled.findLast(({ call }) => isRecent(call?.received?.time));
    if (action !== undefined) return void (action.guard = guard);

    const arrivals = [...(this.#arrivals.get(node)?.values() ?? [])];
    const [arrival, ...others] = arrivals.filter((one) => isHolder(one.from) && isRecent(one.time));
    const message = arrival !== undefined && others.length === 0 ? this.steps.records.get(arrival.sent) : undefined;
    const write = { to: node, kind: "a write", isWrite: true, guard };
    if (arrival !== undefined && message !== undefined)
      this.#actions.push({ ...write, node: arrival.from, sent: { time: message.time, record: message.record } });
    else if (isHolder(node) && this.#watched.has(node))
      this.#actions.push({ ...write, node, sent: { time, record: id } });
  }

  /** Other calls may carry the token too, such as the renewals of a lease that have queued up beside the writes at a paused server. */
  #narrowCarriers({ node, cause }: PointRecord, carrying: readonly Action[]): readonly Action[] {
    const kinds = this.#guardedKinds.getOrInsertComputed(node, () => new Set<string>());
    const causing = carrying.filter(({ call }) => call?.received?.record === cause);
    const candidates = causing.length > 0 ? causing : carrying;
    const [only, another] = candidates;
    if (only !== undefined && another === undefined) kinds.add(only.kind);
    const known = candidates.filter(({ kind }) => kinds.has(kind));
    return known.length > 0 ? known : candidates;
  }

  #isOfLock(call: Call): boolean {
    if (this.leases.isLeaseCall(call)) return true;
    const key = call.protocol === "resp" ? call.request.field?.("key") : undefined;
    if (key === undefined) return false;
    // The events of a lock name its key without the prefix of its client, which only its grants at the server show.
    return this.#lockKeys.has(key) || this.leases.holdersOf(call.to, key)[0]?.evidence === "protocol";
  }
}

/** True for a statement in which a `SqlFencingGuard` stores its token, copies it from a former table, or leaves its marker. */
export function isGuardStatement({ kind }: Pick<Action, "kind">): boolean {
  return /^(?:INSERT INTO \S+ AS stored \(name, key, token\)|WITH (?:guard_claim|table_marker) AS|DO table_marker$)/.test(
    kind,
  );
}

export const ACTIVITY = defineView((views) => new Activity(views));
