// Decides when each node first starts, and when the whole stack is ready. A fault with `since: ready` is scheduled only then, so take the
// times of faults from their records, and not from the scenario.
import type { SimWorld } from "../../sim/world.ts";
import type { NodeId } from "../../ports/node.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import {
  describeEnd,
  isCleanExit,
  isOwnEnd,
  isProcessRecord,
  isStart,
  type LastLines,
} from "../../trace/process-ends.ts";
import type { Micros, StateRecord, TraceRecord } from "../../trace/record.ts";
import { matchesLine } from "../../sim/node/loader/observe.ts";
import type { Hook } from "../scenario/image-schema.ts";
import type { HealthCheck, ReadyRequest } from "../scenario/ready-schema.ts";
import { HealthChecks } from "./health-checks.ts";
import { PostStart } from "./post-start.ts";
import { ProbeClient } from "./probe-client.ts";
import { ReadyProbes } from "./ready-probes.ts";
import type { Warning } from "../../results/warning-kinds.ts";

/** Start and readiness of one node. */
export interface StartRule {
  readonly id: NodeId;
  /** Nodes that must be ready before it first starts. */
  readonly after: readonly string[];
  /** Time between that moment and its start. */
  readonly delay: Micros;
  /** `listens` and a health check also include an exit with code 0. A client is `prepared` with its state `workload=running`. */
  readonly ready:
    | "listens"
    | "prepared"
    | { readonly line: string }
    | { readonly after: Micros }
    | { readonly exit: true }
    | ReadyRequest
    | HealthCheck;
  readonly postStart?: readonly Hook[] | undefined;
  /** True for a node that only an operator starts. */
  readonly isSpare?: boolean;
  /** True if the stack is not ready without it, even if no other node waits for it. */
  readonly isNeeded?: boolean;
}

/** Receives the signs of readiness of some nodes at each of their starts, and decides when others may follow them. */
export interface Delegate {
  readonly ids: readonly string[];
  onReady(id: string): void;
}

/** The end of the start-up: every node that others wait for is ready, and every other one that the stack needs. */
export interface Readiness {
  /** Calls the listener as soon as that moment is known. It may be past, or still to come. */
  whenReady(listener: (time: Micros) => void): void;
  /** One sentence on a node that is not ready; `undefined` if all are. */
  describeObstacle(): string | undefined;
  /** When each watched node first gave its sign of being ready. */
  readonly times: ReadonlyMap<string, Micros>;
}

/** Starts each node for the first time when those before it are ready. A node that was ready once stays so. */
export class StartOrder implements TraceListener, Readiness {
  readonly triggers = ["state:process", "state:workload", "point:stdout", "point:stderr"];
  readonly times = new Map<string, Micros>();
  readonly #cluster: SimWorld;
  readonly #output: LastLines;
  readonly #health: HealthChecks;
  readonly #probes: ReadyProbes;
  readonly #postStart: PostStart;
  /** Nodes that have not started. */
  readonly #waiting: Set<StartRule>;
  /** Nodes that others wait for, until they are ready. */
  readonly #unready: Map<string, StartRule>;
  /** Nodes with a line or a request in `ready` that no other waits for, until they are ready. */
  readonly #unawaited: Map<string, StartRule>;
  /** Further nodes that the stack needs. Watching them adds no event to the run. */
  readonly #needed: Map<string, StartRule>;
  /** The latest time at which a node of the start-up was ready, or will be. */
  #readyAt: Micros = 0;
  readonly #onReady: ((time: Micros) => void)[] = [];
  readonly #ends = new Map<string, StateRecord>();
  readonly #rules: readonly StartRule[];
  /** The nodes that have ever listened on a port. */
  readonly #servers = new Set<string>();
  /** The nodes whose next process a deployment waits for. */
  readonly #deployed = new Map<string, StartRule & { readonly onReady: () => void }>();
  readonly #delegate: Delegate | undefined;
  readonly #delegated: ReadonlyMap<string, StartRule>;

  /**
   * @param options.awaited  The nodes whose readiness matters; by default those that the rules wait for.
   * @param options.tellsReadiness  True if anybody may call {@link whenReady}.
   */
  constructor(
    cluster: SimWorld,
    rules: readonly StartRule[],
    options: {
      output: LastLines;
      awaited?: readonly string[];
      delegate?: Delegate;
      tellsReadiness?: boolean;
      client?: ProbeClient;
    },
  ) {
    this.#cluster = cluster;
    this.#output = options.output;
    this.#health = new HealthChecks(cluster);
    this.#probes = new ReadyProbes(cluster, options.client ?? new ProbeClient(cluster));
    const hooks = new Map(rules.flatMap(({ id, postStart }) => (postStart === undefined ? [] : [[id, postStart]])));
    this.#postStart = new PostStart(cluster, hooks);
    this.#waiting = new Set(rules.filter(({ isSpare }) => isSpare !== true));
    this.#delegate = options.delegate;
    this.#delegated = new Map(
      rules.filter(({ id }) => options.delegate?.ids.includes(id)).map((rule) => [rule.id, rule]),
    );
    const awaited = new Set(options.awaited ?? rules.flatMap(({ after }) => after));
    for (const id of awaited) cluster.node(id).isAwaited = true;
    this.#unready = new Map(rules.filter(({ id }) => awaited.has(id)).map((rule) => [rule.id, rule]));
    const unawaited = rules.filter(
      ({ id, ready }) =>
        typeof ready === "object" &&
        ("line" in ready || isRequest(ready)) &&
        !awaited.has(id) &&
        !this.#delegated.has(id),
    );
    this.#unawaited = new Map(unawaited.map((rule) => [rule.id, rule]));
    const needed = rules.filter(
      ({ id, isNeeded }) => options.tellsReadiness === true && isNeeded === true && !awaited.has(id),
    );
    // The command of a health check runs only for a node that others wait for.
    this.#needed = new Map(
      needed.map((rule) => [rule.id, isHealthCheck(rule.ready) ? { ...rule, ready: "listens" } : rule]),
    );
    this.#rules = rules;
    const requests = new Map(rules.flatMap(({ id, ready }) => (isRequest(ready) ? [[id, ready]] : [])));
    cluster.onListen = (id, port) => {
      this.#servers.add(id);
      const check = requests.get(id);
      const onReady = (): void => {
        if (this.#findRule(id) !== undefined) this.#becomeReady(id);
      };
      // Even if no deployment waits for a restart, the rules read the answers to its probes.
      if (check !== undefined) this.#probes.onListen(id, { port, check, onReady });
      else if (this.#findRule(id)?.ready === "listens") onReady();
    };
  }

  whenReady(listener: (time: Micros) => void): void {
    if (this.#unready.size + this.#needed.size === 0) listener(this.#readyAt);
    else this.#onReady.push(listener);
  }

  /**
   * Calls the listener when the node's next process is ready.
   *
   * @param predecessors  The nodes that have run its program. If those never listened, it is a worker, which is ready at its start.
   */
  awaitNextReady(id: string, predecessors: readonly string[], onReady: () => void): void {
    const rule = this.#rules.find((own) => own.id === id);
    if (rule === undefined) return onReady();
    const isWorker = rule.ready === "listens" && !predecessors.some((node) => this.#servers.has(node));
    this.#deployed.set(id, { ...rule, ready: isWorker ? { after: 0 } : rule.ready, onReady });
  }

  describeObstacle(): string | undefined {
    const ids = [...this.#unready.keys(), ...this.#needed.keys()];
    const id = ids.find((one) => this.#cluster.board.get(one, "process") !== undefined);
    if (id === undefined) return ids[0] && `${ids[0]} had not started.`;
    return `${id} was not ready: ${this.describeUnready(id)}`;
  }

  /** Starts the nodes that wait for no other. */
  startDue(): void {
    for (const rule of this.#waiting) {
      if (rule.after.some((id) => this.#unready.has(id))) continue;
      this.#waiting.delete(rule);
      if (rule.delay === 0) this.#cluster.start(rule.id);
      else this.#cluster.at(this.#cluster.kernel.now + rule.delay, () => this.#cluster.start(rule.id));
    }
  }

  on(record: TraceRecord): void {
    const { node, time } = record;
    if (isProcessRecord(record)) this.#postStart.onProcess(record);
    const ready = this.#findRule(node)?.ready;
    if (ready === undefined) return;
    if (record.kind === "point") {
      if (typeof ready === "object" && "line" in ready && matchesLine(ready.line, String(record.fields["text"])))
        this.#becomeReady(node);
    } else if (record.kind === "state" && record.key === "workload") {
      if (ready === "prepared" && record.value === "running") this.#becomeReady(node);
    } else if (isProcessRecord(record)) {
      if (record.value === "down") this.#ends.set(node, record);
      // A job that obeys a stop exits with code 0 too, but has not done its work.
      const isDone = isJob(ready) ? isOwnEnd(record) : ready === "listens" || isHealthCheck(ready);
      if (isDone && isCleanExit(record)) this.#announce(node);
      if (!isStart(record)) return;
      this.#ends.delete(node);
      if (isHealthCheck(ready)) this.#health.begin(node, ready, () => this.#becomeReady(node));
      // A delegate counts that time from its release of the program.
      if (typeof ready === "object" && "after" in ready && !this.#delegated.has(node))
        this.#becomeReadyAt(node, time + ready.after);
    }
  }

  /** {@link PostStart.failure} */
  get hookFailure(): string | undefined {
    return this.#postStart.failure;
  }

  /** Nodes that others still wait for. */
  get unready(): string[] {
    return [...this.#unready.keys()];
  }

  /** Nodes that others wait for, and whose process has ended. */
  get ended(): string[] {
    return this.unready.filter((id) => this.#ends.has(id));
  }

  /** One sentence for each started node that others still wait for. */
  describeWaits(): string[] {
    const blocking = [...this.#unready.values()].filter((rule) => !this.#waiting.has(rule));
    // The nodes of a group wait for the same reason.
    const seen = new Set<string>();
    return blocking.flatMap((rule) => {
      const waiting = [...this.#waiting].filter(({ after }) => after.includes(rule.id)).map(({ id }) => id);
      const reason = this.describeUnready(rule.id);
      if (seen.has(reason)) return [];
      seen.add(reason);
      return `${waiting.slice(0, 5).join(", ")} never started, because ${rule.id} was never ready: ${reason}`;
    });
  }

  /** One sentence for each started node that never printed its line, although no other waited for it. */
  warnOfUnready(): Warning[] {
    const started = [...this.#unawaited.keys()].filter((id) => this.#cluster.board.get(id, "process") !== undefined);
    return started.map((id) => ({
      kind: "setup",
      text: `${id} was never ready: ${this.describeUnready(id)}`,
      nodes: [id],
    }));
  }

  /** Continues "it was never ready:". */
  describeUnready(id: string): string {
    return `${this.#describeReason(this.#findRule(id) as StartRule)} ${this.#output.describeRefusedCalls(id)}${this.#output.quote(id)}`;
  }

  /** Starts the nodes that have waited for this one. */
  markReady(id: string): void {
    this.#unawaited.delete(id);
    if (this.#unready.delete(id)) this.startDue();
    else if (!this.#needed.delete(id)) return;
    this.#readyAt = Math.max(this.#readyAt, this.#cluster.kernel.now);
    for (const listener of this.#onReady.splice(0)) this.whenReady(listener);
  }

  #findRule(id: string): StartRule | undefined {
    return (
      this.#delegated.get(id) ??
      this.#deployed.get(id) ??
      this.#unready.get(id) ??
      this.#unawaited.get(id) ??
      this.#needed.get(id)
    );
  }

  #describeReason({ id, ready }: StartRule): string {
    const end = this.#ends.get(id);
    if (typeof ready === "object" && "line" in ready && /^[A-Z]+ \\\//.test(ready.line))
      return `no line matched "${ready.line}". For an HTTP request, write ready: { request: METHOD /PATH }.`;
    if (typeof ready === "object" && "line" in ready)
      return `no line matched "${ready.line}"${end === undefined ? "" : `, and it ${describeEnd(end)}`}.`;
    if (end !== undefined) return `it ${describeEnd(end)}.`;
    if (isJob(ready)) return "it had not exited when the run ended.";
    if (isHealthCheck(ready)) return this.#health.describe(id, ready);
    if (isRequest(ready)) return this.#probes.describe(id, ready);
    if (ready !== "listens") return "the run ended first.";
    return "it neither listened on a port nor exited. Set ready to a line that it prints, or to a duration.";
  }

  #becomeReadyAt(id: string, time: Micros): void {
    if (this.#needed.has(id)) {
      this.#readyAt = Math.max(this.#readyAt, time);
      this.times.set(id, time);
      return this.#becomeReady(id);
    }
    const node = this.#cluster.node(id);
    const { incarnation } = node;
    this.#cluster.at(time, () => {
      const end = this.#ends.get(id);
      if (node.incarnation === incarnation && (end === undefined || isCleanExit(end))) this.#becomeReady(id);
    });
  }

  #becomeReady(id: string): void {
    if (!this.times.has(id)) this.times.set(id, this.#cluster.kernel.now);
    this.#postStart.whenDone(id, () => this.#announce(id));
  }

  #announce(id: string): void {
    this.#deployed.get(id)?.onReady();
    this.#deployed.delete(id);
    if (this.#delegated.has(id)) this.#delegate?.onReady(id);
    else this.markReady(id);
  }
}

function isJob(ready: StartRule["ready"]): boolean {
  return typeof ready === "object" && "exit" in ready;
}

function isRequest(ready: StartRule["ready"]): ready is ReadyRequest {
  return typeof ready === "object" && "request" in ready;
}

function isHealthCheck(ready: StartRule["ready"]): ready is HealthCheck {
  return typeof ready === "object" && "exec" in ready;
}
