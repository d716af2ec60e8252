// The view behind all rules of this folder: the calls of each node that has a lock, a fence or a breaker, with their strands.
import { Effects } from "../../../lab/checkers/calls/effects.ts";
import { callsView } from "../../../lab/checkers/calls/calls-view.ts";
import { faultLog, type FaultLog, type StartedFault } from "../../../lab/checkers/causes/fault-log.ts";
import { neighbourhoodsView, type Neighbourhoods } from "../../../lab/checkers/causes/neighbourhoods.ts";
import type { RunFacts } from "../../../lab/checkers/facts.ts";
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import { defineView, type Views } from "../../../lab/checkers/views/views.ts";
import { STATEMENT_START } from "../../../system/components/lock/postgres/lock-statements.ts";
import { nameConnection, nameSession, type Call, type CallEvent, type CallPhase } from "../../../trace/calls/call.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import { getOrAdd } from "../../../trace/maps.ts";
import type {
  DeliveredRecord,
  Micros,
  PointRecord,
  RecordId,
  SentRecord,
  StateRecord,
  TraceRecord,
} from "../../../trace/record.ts";
import { Declarations } from "./declarations.ts";
import { Holdings } from "./holdings.ts";
import { listEarlier, mergeStrands, Strands, type Action, type Link, type Strand } from "./strands.ts";
import { readContent } from "./tokens.ts";

const ANNOUNCEMENTS = ["lock.config", "fence.config", "breaker.config", "election.config", "detector.config"];
const STATES = ["lock>*", "fence", "fence>*", "breaker", "breaker>*", "role", "role>*", "process"];
const POINTS = ["lock.unavailable", "fence.pass", "breaker.*", "token.accept", "token.reject", "disk.*", "hlc.reject"];
/** A guard's check belongs to a message that arrived at most this long before it. */
const HANDLING: Micros = 20_000;

/** A connection that a watched node has opened. */
interface Connection {
  /** The strand that its next segment continues, unless that answers a call. */
  strand: Strand;
  /** Present until its first call. */
  opening?: { readonly link: Link; readonly start: CallEvent; readonly strand: Strand; arrival?: RecordId } | undefined;
}

/** A message that is no call, and may turn out to be a write. */
interface Message {
  readonly link: Link;
  readonly sent: CallEvent;
  readonly strand: Strand;
}

/** A connection that a watched node has tried to open in vain. The records do not show which call it was for. */
export type Attempt = Pick<Action, "node" | "to" | "start" | "strand">;

interface Ports {
  readonly sport: number;
  readonly dport: number;
}

export class Activity implements TraceListener {
  readonly triggers: readonly string[];
  readonly run: RunFacts;
  readonly faults: FaultLog;
  readonly declarations: Declarations;
  readonly holdings = new Holdings();
  readonly effects = new Effects();
  /** The announcements of the watched nodes. */
  readonly announcements: PointRecord[] = [];
  /** The nodes whose process is down, each with the record that says so. */
  readonly down = new Map<string, StateRecord>();
  /** By the name of the connection. */
  readonly attempts = new Map<string, Attempt>();
  /** The time of the last call that a client made. */
  clientsEnd: Micros | undefined;
  /** The last time at which an HLC rejected a timestamp. */
  lastStampRejection: Micros = -1;
  /** The longest lifetime of a grant, ms. */
  longestTtlMs = 0;
  lastUnavailable: PointRecord | undefined;
  readonly #own: ReadonlySet<string>;
  readonly #neighbourhoods: Neighbourhoods | undefined;
  readonly #clients: ReadonlySet<string>;
  /** The user's programs that have used a component so far, each with its connections by port. */
  readonly #watched = new Map<string, Map<number, Connection>>();
  readonly #strands = new Strands();
  readonly #actions: Action[] = [];
  readonly #lockKeys = new Set<string>();
  readonly #calls = new WeakMap<Call, { readonly action: Action | undefined; readonly strand: Strand }>();
  /** The first write of each open transaction. */
  readonly #openers = new Map<string, Action>();
  /** By server: the calls that it is handling. */
  readonly #handled = new Map<string, Set<Action>>();
  /** For each node, the kinds of call that its guards were seen to decide. */
  readonly #guardedKinds = new Map<string, Set<string>>();
  readonly #messages = new Map<RecordId, Message>();
  /** By receiver and sender: the last message with content. */
  readonly #arrivals = new Map<string, Map<string, DeliveredRecord>>();
  /** Phases of the current record, which the tracker sees first. */
  readonly #phases: (readonly [Call, CallPhase])[] = [];

  constructor(views: Views) {
    const { run } = views;
    const { files = [], ownPrograms = [], scripts = [] } = run.stack ?? {};
    const undeclared = run.nodes.filter(({ id, components }) => components === undefined && ownPrograms.includes(id));
    this.run = run;
    this.faults = views.of(faultLog);
    this.declarations = new Declarations(run);
    this.#own = new Set([...files, ...scripts, ...undeclared.map(({ id }) => id)]);
    this.#clients = new Set(run.nodes.flatMap(({ id, role }) => (role === "client" ? id : [])));
    if (this.#own.size === 0) {
      this.triggers = [];
      return;
    }
    this.#neighbourhoods = views.of(neighbourhoodsView);
    const calls = views.of(callsView);
    calls.listen((call, phase) => this.#phases.push([call, phase]));
    // Program files send only TCP, and most of its segments are acknowledgements.
    const messages = undeclared.length > 0 ? ["sent", "delivered"] : ["delivered:tcp.accept"];
    const points = [...ANNOUNCEMENTS, ...POINTS].map((name) => `point:${name}`);
    this.triggers = [...calls.triggers, ...messages, "timer", ...points, ...STATES.map((key) => `state:${key}`)];
  }

  /** The actions so far, without the traffic of the locks themselves. */
  listActions(): Action[] {
    return this.#actions.filter(({ call }) => call === undefined || !this.#isOfLock(call));
  }

  /** The faults that have had an effect, apart from those on nodes that have nothing to do with the watched ones. */
  listNearFaults(): StartedFault[] {
    const watched = [...this.#watched.keys()];
    return this.faults.effective.filter((fault) => watched.some((node) => this.#neighbourhoods?.isNear(node, fault)));
  }

  /** The records by which the watched nodes, or nodes that they depend on, are down. */
  listNearEnds(): StateRecord[] {
    const near = this.#neighbourhoods?.listNear(this.#watched.keys()) ?? [];
    return [...this.down.values()].filter(({ node }) => near.includes(node));
  }

  on(record: TraceRecord): void {
    const phases = this.#phases.length === 0 ? [] : this.#phases.splice(0);
    if (record.kind === "state") this.#onState(record);
    else if (record.kind === "point") this.#onPoint(record);
    if (this.#watched.size === 0) return;
    if (record.kind === "timer") this.#strands.inherit(record);
    else if (record.kind === "sent") this.#onSent(record, phases);
    else if (record.kind === "delivered") this.#onDelivered(record, phases);
    for (const [call, phase] of phases) this.#onPhase(call, phase);
  }

  #watch(node: string): boolean {
    if (this.#own.has(node)) getOrAdd(this.#watched, node, () => new Map<number, Connection>());
    return this.#own.has(node);
  }

  #onState(record: StateRecord): void {
    const { node, key, value, fields, cause } = record;
    if (key === "process") {
      if (value !== "down") return void this.down.delete(node);
      this.down.set(node, record);
      this.#handled.delete(node);
      return this.holdings.onProcessEnd(record);
    }
    // Any program may publish a state `role`.
    if (key.startsWith("role") ? !this.#watched.has(node) : !this.#watch(node)) return;
    const span = this.holdings.onState(record);
    if (!key.startsWith("lock>")) return;
    const lockKey = key.slice("lock>".length);
    this.#lockKeys.add(lockKey);
    if (fields["reason"] === "not granted") this.#onDenial(record, lockKey);
    if (span === undefined) return;
    this.longestTtlMs = Math.max(this.longestTtlMs, intOf(fields["ttlMs"]));
    const { grants } = this.#strands.find(record);
    const spans = grants?.event === cause ? [...grants.spans, span] : [span];
    this.#strands.extend(record, { grants: { event: cause, spans }, denial: undefined });
  }

  #onDenial(record: StateRecord | PointRecord, key: string): void {
    this.#lockKeys.add(key);
    const isUnavailable = record.kind === "point";
    this.#strands.extend(record, { denial: { key, isUnavailable, time: record.time, record: record.id } });
  }

  #onPoint(record: PointRecord): void {
    const { node, name, fields, cause } = record;
    if (name === "hlc.reject") this.lastStampRejection = record.time;
    else if (name.startsWith("token.")) this.#onGuard(record);
    else if (name.startsWith("disk.")) this.#strands.inherit(record);
    else if (name.startsWith("call.") || name === "request.end" || !this.#watch(node)) return;
    else if (ANNOUNCEMENTS.includes(name)) {
      this.announcements.push(record);
      if (name === "election.config") this.#lockKeys.add(textOf(fields["key"]));
    } else if (name === "lock.unavailable") {
      this.lastUnavailable = record;
      this.#onDenial(record, textOf(fields["key"]));
    } else if (name === "fence.pass") {
      const { check } = this.#strands.find(record);
      const first = { event: cause, fence: textOf(fields["name"]), time: record.time, record: record.id, count: 1 };
      if (check?.event === cause) check.count++;
      else this.#strands.extend(record, { check: first });
    } else this.#onBreaker(record);
  }

  #onBreaker(record: PointRecord): void {
    const { name, fields, cause } = record;
    const strand = this.#strands.find(record);
    if (name === "breaker.result") {
      const admitted = this.holdings.onResult(record);
      if (admitted === undefined || fields["result"] === "timeout") return;
      for (const action of listEarlier(strand, admitted.begin.record))
        if (action.call?.returned !== undefined) action.isAwaitedByBreaker = true;
      return;
    }
    if (name === "breaker.call") this.holdings.onAdmission(record);
    const earlier = strand.breakers?.event === cause ? strand.breakers.names : [];
    this.#strands.extend(record, { breakers: { event: cause, names: [...earlier, textOf(fields["name"])] } });
  }

  #onSent(record: SentRecord, phases: readonly (readonly [Call, CallPhase])[]): void {
    const { id, time, node, type } = record;
    const connections = this.#watched.get(node);
    const isTcp = type.startsWith("tcp.");
    if (connections !== undefined && type === "tcp.connect") {
      const { link, strand, next } = this.#addLink(record);
      const opening = { link, strand, start: { time, record: id } };
      const { sport } = record.message as unknown as Ports;
      connections.set(sport, { strand: next, opening });
      // TCP repeats its first segment.
      const name = nameConnection({ from: node, port: sport, to: record.to });
      getOrAdd(this.attempts, name, () => ({ node, to: record.to, start: opening.start, strand }));
    } else if (connections !== undefined && phases.some(([, phase]) => phase === "sent")) {
      for (const [call, phase] of phases) if (phase === "sent") this.#onCall(call, record, connections);
    } else if (connections !== undefined && (!isTcp || (type === "tcp.data" && phases.length === 0))) {
      const { link, strand, next } = this.#addLink(record);
      this.#messages.set(id, { link, strand, sent: { time, record: id } });
      const connection = isTcp ? connections.get((record.message as unknown as Ports).sport) : undefined;
      if (connection !== undefined) connection.strand = next;
    }
    if (!isTcp) this.#strands.inherit(record);
  }

  #addLink(record: TraceRecord): { link: Link; strand: Strand; next: Strand } {
    const strand = this.#strands.find(record);
    const link = { record: record.id, previous: strand.last };
    return { link, strand, next: this.#strands.extend(record, { last: link }) };
  }

  #onCall(call: Call, record: SentRecord, connections: Map<number, Connection>): void {
    const { from, to, port, request, sent } = call;
    // The script that grants a lock names its key, with the prefix of the client, and then `fence:{KEY}`.
    if (call.protocol === "resp" && request.field?.("args.3")?.includes("fence:{") === true) {
      this.#lockKeys.add(request.field("key") ?? "");
      this.#strands.extend(record, { denial: undefined });
    }
    // Of the statements of a PostgresLock, only that of a grant inserts.
    if (isLockStatement(call) && request.kind.includes(" INSERT ")) this.#strands.extend(record, { denial: undefined });
    const { link, strand, next } = this.#addLink(record);
    const connection = getOrAdd(connections, port, (): Connection => ({ strand: next }));
    connection.strand = next;
    if (request.isHandshake === true) return void this.#calls.set(call, { action: undefined, strand: next });
    // A call that leaves as soon as its connection is ready has waited for it.
    const opening = connection.opening?.arrival === record.cause ? connection.opening : undefined;
    connection.opening = undefined;
    const isWrite = request.isRead !== true && request.control === undefined;
    const session = nameSession(call);
    if (request.isTentative !== true || request.control !== undefined) this.#openers.delete(session);
    const action: Action = {
      node: from,
      to,
      kind: request.kind,
      call,
      isWrite,
      sent,
      start: opening?.start ?? sent,
      strand: opening?.strand ?? strand,
      opener: this.#openers.get(session),
    };
    if (isWrite && request.isTentative === true && action.opener === undefined) this.#openers.set(session, action);
    const isExempt = this.declarations.find(action).includes("none");
    this.#calls.set(call, { action: isExempt ? undefined : action, strand: next });
    if (isExempt) return;
    link.action = action;
    if (opening !== undefined) opening.link.action = action;
    this.#actions.push(action);
  }

  #onDelivered(record: DeliveredRecord, phases: readonly (readonly [Call, CallPhase])[]): void {
    const { id, time, node, from, type } = record;
    const isTcp = type.startsWith("tcp.");
    if (this.#watched.has(from) && (!isTcp || type === "tcp.data"))
      getOrAdd(this.#arrivals, node, () => new Map<string, DeliveredRecord>()).set(from, record);
    if (!isTcp) return this.#strands.inherit(record);
    const connections = this.#watched.get(node);
    if (connections === undefined) return;
    if (phases.some(([{ decoder }, phase]) => phase === "received" && decoder.isForServices === true))
      return this.#strands.begin(id, { node, request: { time, record: id } });
    const { dport } = record.message as unknown as Ports;
    if (type === "tcp.accept") this.attempts.delete(nameConnection({ from: node, port: dport, to: from }));
    const connection = connections.get(dport);
    if (connection === undefined) return;
    const answered = phases.flatMap(([call, phase]) => (phase === "returned" && this.#calls.get(call)?.strand) || []);
    connection.strand = mergeStrands(answered) ?? connection.strand;
    if (connection.opening !== undefined) connection.opening.arrival = id;
    this.#strands.begin(id, connection.strand);
  }

  #onPhase(call: Call, phase: CallPhase): void {
    if (phase === "sent" && this.#clients.has(call.from)) this.clientsEnd = call.sent.time;
    if (!this.#watched.has(call.from)) return;
    const action = this.#calls.get(call)?.action;
    if (phase === "received") {
      this.effects.onReceived(call);
      if (action !== undefined) getOrAdd(this.#handled, call.to, () => new Set<Action>()).add(action);
    } else if (phase === "answered") {
      this.effects.onAnswered(call);
      if (action !== undefined) this.#handled.get(call.to)?.delete(action);
    } else if (phase === "effect") this.effects.onReported(call);
  }

  /** Gives the decision of a guard to the call or message that brought its token. */
  #onGuard(record: PointRecord): void {
    const { id, time, node, name, fields } = record;
    const token = textOf(fields["fencing"]);
    const isHolder = (sender: string): boolean => this.holdings.listWithToken(sender, token).length > 0;
    const guard = { time, record: id, token, name: textOf(fields["name"]), isAccepted: name === "token.accept" };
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
    const message = arrival !== undefined && others.length === 0 ? this.#messages.get(arrival.sent) : undefined;
    const local = message === undefined && isHolder(node) ? { ...this.#addLink(record), sent: guard } : undefined;
    const { link, strand, sent } = message ?? local ?? {};
    if (link === undefined || strand === undefined || sent === undefined) return;
    link.action = { node: strand.node, to: node, kind: "a write", isWrite: true, sent, start: sent, strand, guard };
    this.#actions.push(link.action);
  }

  /** Other calls may carry the token too, such as the renewals of a lease that have queued up beside the writes at a paused server. */
  #narrowCarriers({ node, cause }: PointRecord, carrying: readonly Action[]): readonly Action[] {
    const kinds = getOrAdd(this.#guardedKinds, node, () => new Set<string>());
    const causing = carrying.filter(({ call }) => call?.received?.record === cause);
    const candidates = causing.length > 0 ? causing : carrying;
    const [only, another] = candidates;
    if (only !== undefined && another === undefined) kinds.add(only.kind);
    const known = candidates.filter(({ kind }) => kinds.has(kind));
    return known.length > 0 ? known : candidates;
  }

  #isOfLock(call: Call): boolean {
    return call.protocol === "resp" ? this.#lockKeys.has(call.request.field?.("key") ?? "") : isLockStatement(call);
  }
}

function isLockStatement({ protocol, request }: Call): boolean {
  return protocol === "postgres" && request.kind.startsWith(STATEMENT_START);
}

export const ACTIVITY = defineView((views) => new Activity(views));
