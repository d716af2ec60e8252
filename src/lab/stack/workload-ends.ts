import type { SimWorld } from "../../sim/world.ts";
import type { NodeId } from "../../ports/node.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";

/** Time after `until` for which a client's open operations are awaited. */
const ANSWER_WAIT: Micros = 120_000_000;

/** End of one client. */
export interface ClientEnd {
  readonly id: NodeId;
  readonly isScript: boolean;
  /** True if it records the state `workload=done`. */
  readonly reportsEnd?: boolean;
  /** True if it receives the order `workload.settled`, after which it may have the state `workload=final` for a while. */
  readonly hasFinalPhase?: boolean;
  /** Counted from its start; `undefined` for a script that ends by itself. */
  readonly until: Micros | undefined;
  /** Replaces `until`, for a search that lowers it during the run. */
  readonly findUntil?: () => Micros;
}

interface Progress extends ClientEnd {
  startedAt: Micros | undefined;
  isDown: boolean;
  hasReported: boolean;
  isFinal?: boolean;
  open: number;
}

/** Follows the clients to their ends, and stops a script at its `until`. */
export class WorkloadEnds implements TraceListener {
  readonly triggers = ["state:process", "state:workload", "invoke", "complete"];
  readonly #cluster: SimWorld;
  readonly #clients: ReadonlyMap<string, Progress>;

  constructor(cluster: SimWorld, clients: readonly ClientEnd[]) {
    this.#cluster = cluster;
    this.#clients = new Map(
      clients.map((one) => [one.id, { ...one, startedAt: undefined, isDown: false, hasReported: false, open: 0 }]),
    );
  }

  /** Clients that have not started, or are still at work. */
  unfinished(now: Micros): string[] {
    const isDone = (client: Progress): boolean => {
      const { startedAt = Infinity, until = Infinity, isDown, open } = client;
      if (client.isScript) return isDown;
      if (client.hasReported) return true;
      const isBusy = !isDown && (client.reportsEnd === true || open > 0);
      return now >= startedAt + (client.findUntil?.() ?? until) + (isBusy ? ANSWER_WAIT : 0);
    };
    return [...this.#clients.values()].filter((client) => !isDone(client)).map(({ id }) => id);
  }

  /** Lets the clients begin their final phase. @param order  The time that is left of the run, and more time to recover. */
  settle(order: { readonly leftMs: number; readonly extraMs: number }): void {
    for (const { id, hasFinalPhase } of this.#clients.values())
      if (hasFinalPhase === true) this.#cluster.node(id).control({ type: "workload.settled", ...order });
  }

  /** True while a client is in its final phase. */
  get isFinalPhase(): boolean {
    return [...this.#clients.values()].some(({ isFinal, isDown }) => isFinal === true && !isDown);
  }

  on(record: TraceRecord): void {
    const client = this.#clients.get(record.node);
    if (client === undefined) return;
    if (record.kind === "invoke") client.open++;
    else if (record.kind === "complete") client.open--;
    else if (record.kind === "state" && record.key === "workload") {
      client.hasReported = client.reportsEnd === true && record.value === "done";
      client.isFinal = client.hasFinalPhase === true && record.value === "final";
      if (record.value === "setup") client.startedAt = undefined;
      if (record.value === "running") client.startedAt = record.time;
    } else if (isProcessRecord(record)) {
      client.isDown = record.value === "down";
      if (!isStart(record)) return;
      client.startedAt = record.time;
      client.open = 0;
      if (client.isScript && client.until !== undefined)
        this.#cluster.at(record.time + client.until, () => this.#cluster.stop(client.id));
    }
  }
}
