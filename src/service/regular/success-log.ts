// Start here. This folder knows the *regular work* of a service: the calls and messages that succeed again and again.
//
// An example. Two replicas take turns at sending `POST /tenants/7/sync` for three tenants:
//
// 1. This log counts the successes of that *kind* of work since the last fault: in all, for each node, and for each id.
// 2. `regular-work.ts` reads the log of a run without faults. The kind is regular there, and so are its three ids.
// 3. `normal.ts` compares the log of any other run with that. It says when work is back to normal.
// 4. `solo-worker.ts` names the replica that does some work alone, as the leader of a service that names none.
import { findClusterName } from "../../topology/clusters.ts";
import { maskIds, type Call, type CallEvent, type CallId, type CallPhase } from "../../trace/calls/call.ts";
import { createCallMatcher, parseCallPattern, type CallMatcher, type CallPattern } from "../../trace/calls/pattern.ts";
import type { Delivery } from "../../trace/calls/tracker.ts";
import { listAccessedIds } from "../../trace/calls/use.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros, StateRecord, TraceRecord } from "../../trace/record.ts";
import { PROBE_NODE, SCRIPT_NODE } from "../../trace/script-records.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import { faultLog, type FaultLog } from "../../lab/checkers/faults/fault-log.ts";
import { neighbourhoodsView, type Neighbourhoods } from "../../lab/checkers/faults/neighbourhoods.ts";
import type { RunFacts } from "../../lab/checkers/facts.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { ServiceWork } from "../downtime/service-work.ts";
import type { KindHistory, WorkAttempt } from "../downtime/work-log.ts";
import { Tally, type Sighting } from "./tally.ts";

/** More kinds than these come from ids without digits. */
const KINDS_MAX = 5_000;
/** A field with more values than these has ids of single jobs, and not of tenants. */
const IDS_MAX = 200;
const FIELDS_MAX = 8;
/** All clients count as one cluster. */
export const CLIENTS = "clients";

/** A place for ids in a kind of call, such as a column or a part of the path. */
export interface IdField {
  readonly isPayload: boolean;
  /** Absent once there were too many. */
  values: Map<string, Tally> | undefined;
}

/** What the nodes of one cluster do with those of another, without ids. */
export interface WorkKind {
  /** Equal in all runs of a scenario. */
  readonly id: string;
  /** Equal for all clusters that do this. */
  readonly name: string;
  readonly cluster: string;
  /** `POST /prices`, or for messages their direction. */
  readonly operation: string;
  readonly successes: Tally;
  readonly byNode: Map<string, Tally>;
  /** The calls of each node since the last reset, whatever their answers. */
  readonly callsByNode: Map<string, number>;
  readonly fields: Map<string, IdField>;
  /** Absent for messages. */
  lastCall: Call | undefined;
  firstCallAt?: Micros;
  /** The calls that were sent since the last success, and the last answer to one of them. */
  attempts: number;
  /** True if a service has sent it while it had no request to answer. */
  hasOwnCalls?: true;
  refusal: string | undefined;
}

/** Plain data. */
export interface WorkHistory {
  readonly now: Micros;
  /** The last call of a client. */
  readonly loadEnd: Micros | undefined;
  /** By {@link WorkKind.name}. */
  readonly kinds: ReadonlyMap<string, KindHistory>;
}

export class SuccessLog implements TraceListener {
  readonly triggers = ["fault", "state:process", ...ServiceWork.triggers];
  readonly run: RunFacts;
  /** The interruptions of each kind in the whole run, by its name. */
  readonly work = new ServiceWork((node) => this.findCluster(node));
  /** By name, one for each cluster. */
  readonly kinds = new Map<string, WorkKind[]>();
  /** All calls of each node, whatever their kinds and answers. */
  readonly callers = new Map<string, Tally>();
  /** The nodes that clients have called. */
  readonly asked = new Set<string>();
  /** The nodes whose process is down, each with the record that says so. */
  readonly down = new Map<string, StateRecord>();
  /** From the first call of a client to the last. */
  load: { readonly from: Micros; to: Micros } | undefined;
  onSuccess: ((kind: WorkKind, sighting: Sighting) => void) | undefined;
  readonly #faults: FaultLog;
  readonly #neighbourhoods: Neighbourhoods;
  readonly #clusters = new Map<string, string>();
  readonly #services: ReadonlySet<string>;
  /** Balancers and proxies that have passed a request on to a service. */
  readonly #gateways = new Set<string>();
  /** Those of workloads. Final checks and a test's script make no regular requests. */
  readonly #clients: ReadonlySet<string>;
  readonly #exemptions: readonly CallMatcher[];
  /** By service: the requests that it has not answered yet. */
  readonly #serving = new Map<string, Set<Call>>();
  readonly #open = new WeakMap<Call, { readonly kind: WorkKind; attempt: WorkAttempt | undefined }>();

  constructor(views: Views) {
    const { run } = views;
    const { services = [], finals = [] } = run.stack ?? {};
    this.run = run;
    this.#faults = views.of(faultLog);
    this.#neighbourhoods = views.of(neighbourhoodsView);
    this.#services = new Set(services);
    const clients = run.nodes.filter(({ id, role }) => role === "client" && id !== PROBE_NODE);
    this.#clients = new Set(clients.map(({ id }) => id).filter((id) => id !== SCRIPT_NODE && !finals.includes(id)));
    for (const node of run.nodes) this.#clusters.set(node.id, node.role === "client" ? CLIENTS : findClusterName(node));
    this.#exemptions = (run.protectedCalls ?? [])
      .filter(({ by }) => by === "none")
      .map(({ call }) => createCallMatcher(parseCallPattern(call) as CallPattern, run.names ?? ((node) => [node])));
    const calls = views.of(callsView);
    calls.listen((call, phase) => this.#onCall(call, phase));
    calls.listenToDeliveries((delivery, arrival) => this.#onDelivery(delivery, arrival));
  }

  /** True if further kinds are no longer counted. */
  get isFull(): boolean {
    return this.kinds.size >= KINDS_MAX;
  }

  /** Replicas have one cluster, also if they are in several groups. */
  findCluster(node: string): string {
    return this.#clusters.get(node) ?? node;
  }

  /** The {@link WorkKind.id} of a call. */
  nameKind({ from, to, request }: Call): string {
    return `${this.findCluster(from)} ${this.findCluster(to)} ${request.kind}`;
  }

  listKinds(): WorkKind[] {
    return [...this.kinds.values()].flat();
  }

  readHistory(now: Micros): WorkHistory {
    return { now, loadEnd: this.load?.to, kinds: this.work.read(now) };
  }

  /** Begins to count afresh. */
  reset(kinds = this.listKinds()): void {
    for (const { successes, byNode, callsByNode, fields } of kinds) {
      successes.reset();
      for (const node of callsByNode.keys()) this.callers.get(node)?.reset();
      callsByNode.clear();
      for (const tally of byNode.values()) tally.reset();
      for (const { values } of fields.values()) for (const tally of values?.values() ?? []) tally.reset();
    }
  }

  on(record: TraceRecord): void {
    this.work.on(record);
    if (record.kind === "state") {
      if (record.value === "down") this.down.set(record.node, record);
      else this.down.delete(record.node);
    } else if (record.kind === "fault") {
      const fault = this.#faults.effective.findLast(({ id }) => id === record.fault);
      if (fault === undefined) return;
      this.work.onFault(fault);
      const isNear = ({ successes: { latest } }: WorkKind): boolean =>
        latest !== undefined && this.#neighbourhoods.isNear(latest.node, fault);
      this.reset(this.listKinds().filter(isNear));
    }
  }

  #onCall(call: Call, phase: CallPhase): void {
    if (phase === "sent") return this.#onSent(call);
    if (phase === "returned" || phase === "lost") this.#serving.get(call.to)?.delete(call);
    const open = phase === "returned" || phase === "lost" ? this.#open.get(call) : undefined;
    if (open === undefined) return;
    const { kind, attempt } = open;
    const isSuccess = phase === "returned" && hasSucceeded(call);
    if (attempt !== undefined) this.work.end(attempt, call, { hasSucceeded: isSuccess });
    open.attempt = undefined;
    const { id, from, to, sent, request, answered, returned = sent } = call;
    if (!isSuccess) {
      if (call.lost === undefined) kind.refusal = answered?.text;
      return;
    }
    const sighting = { time: sent.time, record: sent.record, node: from, peer: to, call: id };
    this.#countSuccess(kind, returned.time, sighting);
    if (mayHaveIds(kind)) countIds(kind, request.listIds?.() ?? listAccessedIds(request));
  }

  #onSent(call: Call): void {
    if (this.#clients.has(call.from)) this.asked.add(call.to);
    const { from, to, request, sent } = call;
    const isClient = this.#clients.has(from);
    if (isClient) (this.load ??= { from: sent.time, to: sent.time }).to = sent.time;
    if (!isClient && !this.#services.has(from) && this.#services.has(to)) this.#gateways.add(from);
    if (this.#services.has(to) && !this.#services.has(from))
      this.#serving.getOrInsertComputed(to, () => new Set<Call>()).add(call);
    const isWork = isClient ? this.#services.has(to) || this.#gateways.has(to) : this.#services.has(from);
    if (!isWork || request.isHandshake === true) return;
    const { kind: operation } = request;
    if (this.#exemptions.some((matches) => matches(from, to, request.operation) || matches(from, to, operation)))
      return;
    const kind = this.#findKind(operation, { node: from, peer: to });
    if (kind === undefined) return;
    kind.lastCall = call;
    kind.firstCallAt ??= sent.time;
    kind.attempts++;
    if ((this.#serving.get(from)?.size ?? 0) === 0) kind.hasOwnCalls = true;
    kind.callsByNode.set(from, (kind.callsByNode.get(from) ?? 0) + 1);
    const sighting = { time: sent.time, record: sent.record, node: from, peer: to };
    this.callers.getOrInsertComputed(from, () => new Tally()).add(sent.time, sighting);
    this.#open.set(call, { kind, attempt: this.work.begin(kind.name, call) });
  }

  #onDelivery({ from, to, name }: Delivery, arrival: CallEvent): void {
    if (this.#clients.has(from)) (this.load ??= { from: arrival.time, to: arrival.time }).to = arrival.time;
    const isReceived = this.#services.has(to);
    if (!isReceived && !this.#services.has(from)) return;
    const ends = isReceived ? { node: to, peer: from } : { node: from, peer: to };
    const kind = this.#findKind(isReceived ? "messages from" : "messages to", ends);
    if (kind === undefined) return;
    this.work.addMessage(kind.name, { caller: ends.node, server: ends.peer }, arrival.time);
    this.#countSuccess(kind, arrival.time, { ...arrival, ...ends });
    if (name !== undefined) countIds(kind, [{ name: "name", value: maskIds(name) }]);
  }

  #countSuccess(kind: WorkKind, time: Micros, sighting: Sighting): void {
    kind.successes.add(time, sighting);
    kind.byNode.getOrInsertComputed(sighting.node, () => new Tally()).add(time, sighting);
    kind.attempts = 0;
    kind.refusal = undefined;
    this.onSuccess?.(kind, sighting);
  }

  #findKind(operation: string, { node, peer }: Pick<Sighting, "node" | "peer">): WorkKind | undefined {
    // Work may move to another server of the same cluster.
    const name = `${this.findCluster(peer)} ${operation}`;
    if (this.isFull && !this.kinds.has(name)) return undefined;
    const cluster = this.findCluster(node);
    const alike = this.kinds.getOrInsertComputed(name, () => []);
    const known = alike.find((kind) => kind.cluster === cluster);
    if (known !== undefined) return known;
    const counts = {
      successes: new Tally(),
      byNode: new Map(),
      callsByNode: new Map(),
      fields: new Map(),
      attempts: 0,
    };
    alike.push({
      id: `${cluster} ${name}`,
      name,
      cluster,
      operation,
      ...counts,
      lastCall: undefined,
      refusal: undefined,
    });
    return alike.at(-1);
  }
}

export const successLog = defineView((views) => new SuccessLog(views));

/** An error is no success. Neither is a refused lock, a write that changed nothing, or an answer whose caller had hung up. */
export function hasSucceeded({ request, answered, lost }: Call): boolean {
  if (answered === undefined || answered.isLocked === true || lost?.by === "caller") return false;
  // A blocking call that ends without a job still shows that its worker listens.
  if (request.mayWait === true) return answered.outcome !== "failed" && answered.isError !== true;
  if (answered.outcome !== "ok") return false;
  return request.changes?.every((change) => change === "unchanged") !== true || request.isRead === true;
}

/** Reading ids takes time, which is saved once all fields have had too many. */
function mayHaveIds({ fields, successes }: WorkKind): boolean {
  for (const { values } of fields.values()) if (values !== undefined) return true;
  return successes.count === 1;
}

/** Counts the ids of the kind's latest success. */
function countIds({ fields, successes }: WorkKind, ids: readonly CallId[]): void {
  for (const { name, value, isPayload = false } of ids) {
    if (fields.size >= FIELDS_MAX && !fields.has(name)) continue;
    const field = fields.getOrInsertComputed(name, (): IdField => ({ isPayload, values: new Map() }));
    if (field.values === undefined) continue;
    field.values.getOrInsertComputed(value, () => new Tally()).add(successes.last, successes.latest as Sighting);
    if (field.values.size > IDS_MAX) field.values = undefined;
  }
}
