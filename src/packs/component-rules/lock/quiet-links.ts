import { NODES, type NodeWorld } from "../../../lab/checkers/views/node-world.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import type { Micros, StateRecord, TraceRecord } from "../../../trace/record.ts";

/** TCP repeats a lost SYN after one second. */
const FIRST_RETRY: Micros = 1_000_000;

/** Retries double their intervals, so the last one can come as long after an outage as the outage has lasted. */
export class Backoff {
  /** Latest time of a retry after the outages that have ended. */
  lastRetry: Micros = 0;
  readonly #causes = new Set<string>();
  #from: Micros = 0;

  /** `Infinity` during an outage. */
  get quietSince(): Micros {
    return this.#causes.size > 0 ? Infinity : this.lastRetry;
  }

  set(cause: string, isActive: boolean, time: Micros): void {
    if (isActive) {
      if (time >= this.quietSince) this.#from = time;
      this.#causes.add(cause);
    } else if (this.#causes.delete(cause)) this.lastRetry = time + (time - this.#from) + FIRST_RETRY;
  }
}

/** Since when the connections of a user's program have recovered from all faults. The time may lie in the future. */
export class QuietLinks implements TraceListener {
  readonly triggers = ["state:process", "state:link>*", "fault"];
  readonly #world: NodeWorld;
  readonly #all = new Backoff();
  readonly #nodes: readonly string[];
  /** By node, and by pair of nodes. */
  readonly #parts = new Map<string, Backoff>();

  constructor(world: NodeWorld, nodes: readonly string[]) {
    this.#world = world;
    this.#nodes = nodes;
  }

  /** For all nodes and links of the run. */
  get allSince(): Micros {
    return this.#all.quietSince;
  }

  since(a: string, b: string): Micros {
    return Math.max(...[a, b, namePair(a, b)].map((name) => this.#parts.get(name)?.quietSince ?? 0));
  }

  on(record: TraceRecord): void {
    if (record.kind === "fault") {
      this.#all.set("fault", !this.#world.isCalm, record.time);
      for (const node of this.#nodes) this.#findPart(node).set("fault", !this.#world.isCalmAt([node]), record.time);
    } else if (record.kind === "state" && record.origin === "world") this.#onState(record);
  }

  #onState(record: StateRecord): void {
    const { node, key, value, time } = record;
    const name = key === "process" ? node : namePair(node, key.slice("link>".length));
    const cause = `${node} ${key}`;
    this.#findPart(name).set(cause, value !== "up", time);
    this.#all.set(cause, isOutage(record), time);
  }

  #findPart(name: string): Backoff {
    const part = this.#parts.get(name) ?? new Backoff();
    this.#parts.set(name, part);
    return part;
  }
}

/** For the state of a process or a link. A job that has finished is no outage. */
export function isOutage({ value, fields }: StateRecord): boolean {
  return value !== "up" && fields["reason"] !== "exit";
}

function namePair(a: string, b: string): string {
  return a < b ? `${a} ${b}` : `${b} ${a}`;
}

export const QUIET_LINKS = defineView(
  (views) =>
    new QuietLinks(
      views.of(NODES),
      views.run.nodes.map(({ id }) => id),
    ),
);
