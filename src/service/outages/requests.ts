// Follows the operations of the workloads' clients. Unlike calls, these include refused connections and requests to a balancer.
import type { TraceListener } from "../../trace/listeners.ts";
import { OpenCalls } from "../../trace/open-calls.ts";
import { isStart } from "../../trace/process-ends.ts";
import type { CompleteRecord, StateRecord, TraceRecord } from "../../trace/record.ts";
import { faultLog, type StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import type { BegunOperation } from "../downtime/step-log.ts";
import { isTimeout, type Attempt } from "./attempt.ts";
import { Load } from "./load.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";

interface Client {
  readonly load: Load;
  /** False during a set-up and the final reads, which have no rate. */
  isLoading: boolean;
  last?: Attempt;
  /** The operation that it began last. A client that is killed never completes it. */
  latest?: BegunOperation;
}

export class RequestLog implements TraceListener {
  readonly triggers: readonly string[];
  readonly loads: readonly Load[];
  /** `failed`: those whose outcome is not `ok`. */
  readonly counts = { attempts: 0, failed: 0 };
  readonly #faults: readonly StartedFault[];
  readonly #clients = new Map<string, Client>();
  readonly #open = new OpenCalls<BegunOperation>();

  constructor(views: Views) {
    this.#faults = views.of(faultLog).effective;
    this.loads = (views.run.stack?.loads ?? []).map((facts) => new Load(facts));
    for (const load of this.loads)
      for (const id of load.facts.clients) this.#clients.set(id, { load, isLoading: true });
    const timers = new Set(this.loads.flatMap(({ facts }) => facts.roundTimer ?? []));
    this.triggers = [
      "invoke",
      "complete",
      "fault",
      "state:process",
      "state:workload",
      "point:client.skipped",
      ...[...timers].map((name) => `timer:${name}`),
    ];
  }

  findLoad(client: string): Load | undefined {
    return this.#clients.get(client)?.load;
  }

  findLast(client: string): Attempt | undefined {
    return this.#clients.get(client)?.last;
  }

  on(record: TraceRecord): void {
    const { node, time } = record;
    if (record.kind === "fault") {
      if (this.#faults.some(({ id }) => id === record.fault)) for (const load of this.loads) load.onFault(time);
      return;
    }
    const client = this.#clients.get(node);
    if (client === undefined) return;
    if (record.kind === "invoke")
      this.#open.add(record.id, (client.latest = client.load.steps.begin(record.name, time)));
    else if (record.kind === "complete") this.#onComplete(client, record);
    else if (record.kind === "timer") client.load.demand.beginTurn(node, time);
    else if (record.kind === "point") client.load.steps.skip(textOf(record.fields["step"]), time);
    else if (record.kind === "state") this.#onState(client, record);
  }

  #onComplete(client: Client, { node, time, id, invoke, outcome, value }: CompleteRecord): void {
    const begun = this.#open.take(invoke);
    if (begun === undefined) return;
    const { load } = client;
    const { grade, text, step = begun.name } = load.facts.readReply(outcome, value);
    const hasGivenUp = grade === "unanswered" && isTimeout(value);
    const { waitedMs } = Object(value) as { readonly waitedMs?: number };
    const wait = waitedMs !== undefined && { waitsSince: time - 1_000 * waitedMs };
    client.last = { client: node, step, grade, text, begunAt: begun.begunAt, time, record: id, hasGivenUp, ...wait };
    if (!client.isLoading) return load.steps.drop(begun);
    this.counts.attempts++;
    if (outcome !== "ok") this.counts.failed++;
    if (load.facts.roundTimer === undefined) load.demand.beginTurn(node, begun.begunAt);
    load.add(client.last, begun);
  }

  #onState(client: Client, record: StateRecord): void {
    const { node, time, key, value } = record;
    const { load } = client;
    if (key === "workload") client.isLoading = value !== "setup" && value !== "final";
    if (key === "workload" ? value === "running" : isStart(record)) load.demand.setEnd(node, time + load.facts.length);
    else if (value === "done" || value === "final" || value === "down") {
      load.demand.setEnd(node, Math.min(time, load.demand.findEnd(node)));
      load.steps.endFailuresBy(Math.max(load.lastAttemptAt, load.demand.findEnd(node)));
      if (value === "down" && client.latest !== undefined) load.steps.drop(client.latest);
    }
  }
}

export const requestLog = defineView((views) => new RequestLog(views));

/** The reasons that clients give why the run proves nothing about their steps, such as a step that never succeeded. */
export class ClientDoubts implements TraceListener {
  readonly triggers = ["state:undecided>*"];
  /** The last value of each state `undecided>NAME`, by client. */
  readonly #reasons = new Map<string, Map<string, string>>();

  on(record: TraceRecord): void {
    if (record.kind === "state")
      this.#reasons.getOrInsertComputed(record.key, () => new Map<string, string>()).set(record.node, record.value);
  }

  /** One client without a doubt settles it for all that have the same steps. */
  findFirst(): string | undefined {
    const all = [...this.#reasons.values()].map((byClient) => [...byClient.values()]);
    return all.find((reasons) => !reasons.includes(""))?.[0];
  }
}

export const clientDoubtsView = defineView(() => new ClientDoubts());
