import type { Micros } from "../../../trace/record.ts";
import { findGroup } from "../calls/calls-view.ts";
import type { RunFacts } from "../facts.ts";
import type { Exchange, Task } from "./tasks.ts";

/** Successes after which any circuit breaker counts as closed. */
export const SUCCESSES_KEPT = 3;
/** Successes of a route whose kinds of calls are noted. A kind takes time to derive. */
const SAMPLES_MAX = 16;

/** The needs of one kind of request to one group, as its successes show them. */
export class Route {
  /** Groups of the servers that it called. */
  readonly servers = new Set<string>();
  readonly kinds = new Set<string>();
  samples = 0;
  /** Kinds of calls whose conflicts it has handled. */
  readonly handledConflicts = new Set<string>();
  /** Starts of its last successes, latest first, by the links of their calls. */
  readonly #successes = new Map<string, Micros[]>();

  /** Returns the time since which it has succeeded so often with a call on this link. */
  findRecovery(key: string, count = 1): Micros {
    return this.#successes.get(key)?.[Math.min(count, SUCCESSES_KEPT) - 1] ?? -Infinity;
  }

  addSuccess(key: string, begunAt: Micros): void {
    this.#successes.set(key, [begunAt, ...(this.#successes.get(key) ?? []).slice(0, SUCCESSES_KEPT - 1)]);
  }
}

export function nameLink({ from, to }: Pick<Exchange, "from" | "to">): string {
  return `${from} ${to}`;
}

/** The routes that have succeeded. */
export class Routes {
  readonly #run: RunFacts;
  readonly #routes = new Map<string, Route>();

  constructor(run: RunFacts) {
    this.#run = run;
  }

  find(task: Task): Route | undefined {
    return this.#routes.get(this.#name(task));
  }

  learn(task: Task): void {
    const name = this.#name(task);
    const route = this.#routes.get(name) ?? new Route();
    this.#routes.set(name, route);
    const keys = new Set<string>();
    const isSample = route.samples++ < SAMPLES_MAX;
    for (const exchange of task.exchanges) {
      const { to, call, repliedAt, owner } = exchange;
      route.servers.add(findGroup(this.#run, to));
      if (owner === task && call?.answered?.isConflict === true) route.handledConflicts.add(call.request.kind);
      if (repliedAt === undefined || call?.answered?.outcome === "failed") continue;
      keys.add(nameLink(exchange));
      if (isSample && call !== undefined) route.kinds.add(call.request.kind);
    }
    for (const key of keys) route.addSuccess(key, task.begunAt);
  }

  #name({ node, call }: Task): string {
    return `${findGroup(this.#run, node)} ${call.request.kind}`;
  }
}
