// The steps of tasks as far as the causes of records show them. A timer leads back to the event that set it, an answer to its call, and
// an incoming request begins a new task. Tasks that share a connection or a pool get mixed up, so a rule takes only a suspicion from
// these steps, unless the run cannot be followed.
import type { Call, CallPhase } from "../trace/calls/call.ts";
import type { TraceListener } from "../trace/listeners.ts";
import type { DeliveredRecord, Micros, RecordId, SentRecord, TraceRecord } from "../trace/record.ts";
import { STEP_EVENTS, type TaskStep, type TaskSteps } from "../trace/tasks/steps.ts";
import { callsView } from "../lab/checkers/views/calls-view.ts";
import { defineView, type Views } from "../lab/checkers/views/views.ts";
import { leasesView } from "./leases.ts";

/** The points by which components state their settings. */
export const ANNOUNCEMENTS = ["lock.config", "fence.config", "breaker.config", "election.config", "detector.config"];

/** A connection that a watched node has opened. */
interface Connection {
  /** The step that its next segment continues, unless that answers a call. */
  last: TaskStep;
  /** Present until its first call. */
  opening?: { readonly step: TaskStep; arrival?: RecordId } | undefined;
}

type Phases = readonly (readonly [Call, CallPhase])[];

export class InferredSteps implements TraceListener, TaskSteps {
  readonly triggers: readonly string[] = [];
  readonly all: TaskStep[] = [];
  /** By node: the requests that have reached it, in their order. */
  readonly requests = new Map<string, { readonly time: Micros; readonly kind: string }[]>();
  readonly calls = new Map<string, TaskStep>();
  /** Also has the attempts to connect, the messages that are no calls, and the decisions of guards. */
  readonly records = new Map<RecordId, TaskStep>();
  /** The user's programs that have used a component or a lock so far, each with its connections by port. */
  readonly watched = new Map<string, Map<number, Connection>>();
  readonly #own: ReadonlySet<string>;
  /** By the record that began an event: its last step so far. */
  readonly #byEvent = new Map<RecordId, { readonly node: string; readonly step: TaskStep }>();
  /** Phases of the current record, which the tracker sees first. */
  readonly #phases: (readonly [Call, CallPhase])[] = [];

  constructor(views: Views) {
    const { nodes, stack } = views.run;
    const { services = [], ownPrograms = [], scripts = [] } = stack ?? {};
    const undeclared = nodes.filter(({ id, components }) => components === undefined && ownPrograms.includes(id));
    this.#own = new Set([...services, ...scripts, ...undeclared.map(({ id }) => id)]);
    if (this.#own.size === 0) return;
    const calls = views.of(callsView);
    calls.listen((call, phase) => {
      if (this.watched.size > 0) this.#phases.push([call, phase]);
    });
    views.of(leasesView).listen(({ node, call }, lease) => {
      // Any program may publish a state `role`.
      if (lease?.kind === "leader" || !this.#watch(node) || call === undefined || this.calls.has(call.id)) return;
      this.calls.set(call.id, this.#create({ type: "call", ...call.sent, previous: undefined }));
    });
    // Program files send only TCP, and most of its segments are acknowledgements.
    const messages = undeclared.length > 0 ? ["sent", "delivered"] : ["delivered:tcp.accept"];
    const points = [...ANNOUNCEMENTS, "token.accept", "token.reject", "disk.*"].map((name) => `point:${name}`);
    this.triggers = [...calls.triggers, ...messages, "timer", ...STEP_EVENTS, ...points];
  }

  on(record: TraceRecord): void {
    if (record.kind === "state" && record.key.startsWith("lock>")) this.#onEvent(record);
    else if (record.kind === "point" && /^(lock|fence|breaker|election|detector)\./.test(record.name))
      this.#onEvent(record);
    if (this.watched.size === 0) return;
    const phases = this.#phases.splice(0);
    if (record.kind === "sent") this.#onSent(record, phases);
    else if (record.kind === "delivered") this.#onDelivered(record, phases);
    else if (record.kind === "timer" || (record.kind === "point" && record.name.startsWith("disk.")))
      this.#inherit(record);
    else if (record.kind === "point" && record.name.startsWith("token.")) {
      if (this.watched.has(record.node)) this.#onEvent(record);
    }
  }

  #watch(node: string): boolean {
    if (this.#own.has(node)) this.watched.getOrInsertComputed(node, () => new Map<number, Connection>());
    return this.#own.has(node);
  }

  #onEvent(record: TraceRecord): void {
    if (this.#watch(record.node)) this.records.set(record.id, this.#add("event", record));
  }

  #onSent(record: SentRecord, phases: Phases): void {
    const { id, node, type } = record;
    const connections = this.watched.get(node);
    const isTcp = type.startsWith("tcp.");
    const isNoCall = !isTcp || type === "tcp.connect" || (type === "tcp.data" && phases.length === 0);
    if (connections !== undefined && isNoCall) {
      const step = this.#add("call", record);
      const port = isTcp ? Number(record.message["sport"]) : -1;
      const connection = connections.get(port);
      this.records.set(id, step);
      if (type === "tcp.connect") connections.set(port, { last: step, opening: { step } });
      else if (connection !== undefined) connection.last = step;
    } else if (connections !== undefined) {
      for (const [call, phase] of phases) if (phase === "sent") this.#onCall(call, record, connections);
    }
    if (!isTcp) this.#inherit(record);
  }

  #onCall(call: Call, record: SentRecord, connections: Map<number, Connection>): void {
    const { opening } = connections.get(call.port) ?? {};
    const isHandshake = call.request.isHandshake === true;
    // A call that leaves as soon as its connection is ready has waited for it.
    const step = !isHandshake && opening?.arrival === record.cause ? opening.step : this.#add("call", record);
    connections.set(call.port, { last: step, opening: isHandshake ? opening : undefined });
    this.calls.set(call.id, step);
  }

  #onDelivered(record: DeliveredRecord, phases: Phases): void {
    const { id, time, node, type } = record;
    if (!type.startsWith("tcp.")) return this.#inherit(record);
    const connections = this.watched.get(node);
    if (connections === undefined) return;
    let step: TaskStep | undefined;
    for (const [call, phase] of phases) {
      if (phase === "received" && call.decoder.isForServices === true) {
        step = this.#create({ type: "request", time, record: id, previous: undefined });
        this.requests.getOrInsertComputed(call.to, () => []).push({ time, kind: call.request.kind });
      }
      if (phase !== "returned") continue;
      // One segment may answer the calls of several tasks.
      const other = this.#create({ type: "answer", time, record: id, previous: this.calls.get(call.id) });
      step = step === undefined ? other : this.#create({ type: "join", time, record: id, previous: step, other });
    }
    const connection = connections.get(Number(record.message["dport"]));
    if (connection !== undefined) step = connection.last = step ?? connection.last;
    if (connection?.opening !== undefined) connection.opening.arrival = id;
    if (step !== undefined) this.#byEvent.set(id, { node, step });
  }

  /** Adds a step to the event of a record. Whatever the event does from now on follows it. */
  #add(type: "call" | "event", { id, time, node, cause }: TraceRecord): TaskStep {
    const last = this.#byEvent.get(cause);
    const step = this.#create({ type, time, record: id, previous: last?.node === node ? last.step : undefined });
    if (cause >= 0) this.#byEvent.set(cause, { node, step });
    return step;
  }

  #create(step: TaskStep): TaskStep {
    this.all.push(step);
    return step;
  }

  /** Lets the event that a record begins continue the event that caused it, also on another node, so that a reply finds its way back. */
  #inherit({ id, cause }: TraceRecord): void {
    const last = this.#byEvent.get(cause);
    if (last !== undefined) this.#byEvent.set(id, last);
  }
}

export const inferredStepsView = defineView((views) => new InferredSteps(views));
