// Notices that a sharded store refuses most operations, because the client asks nodes that do not own the key.
import { formatCount } from "../../../text/words.ts";
import type { Completion } from "../kind.ts";
import { TIMED_OUT } from "./session.ts";

/** The answers of Redis Cluster and Valkey Cluster that name the owner. */
const REDIRECTION = /\b(?:MOVED|ASK) \d+ /;
/** Fewer refusals may come from a slot that was moving. */
const REFUSALS_MIN = 10;
const ROUTE_REFUSALS_MIN = 5;

/** The operations on one key at one node. */
interface Route {
  readonly node: string;
  succeeded: number;
  refused: number;
  redirected: number;
  /** The first redirection, or else the first error. */
  error: string;
}

/** The fields of the point `workload.misrouted`. */
export interface Misrouting {
  readonly refused: number;
  readonly operations: number;
  readonly error: string;
  /** False if the operations have no key, and so all go to one shard. */
  readonly hasKeys: boolean;
}

export class Ownership {
  readonly #routes = new Map<string, Route>();
  #operations = 0;
  #hasKeys = false;

  add({ node, key }: { readonly node: string; readonly key: string | undefined }, { error }: Completion): void {
    const name = `${node} ${key ?? ""}`;
    const route = this.#routes.get(name) ?? { node, succeeded: 0, refused: 0, redirected: 0, error: "" };
    this.#routes.set(name, route);
    this.#operations++;
    this.#hasKeys ||= key !== undefined;
    if (error === undefined) route.succeeded++;
    else if (!error.startsWith(TIMED_OUT)) {
      const isRedirection = REDIRECTION.test(error);
      if (route.error === "" || (isRedirection && route.redirected === 0)) route.error = error;
      route.refused++;
      route.redirected += Number(isRedirection);
    }
  }

  /**
   * A node does not own a key if it says so, or if it refuses only that key, and always. A follower that refuses every key shows no
   * shards, but counts once another node has shown them.
   */
  findMisrouting(): Misrouting | undefined {
    const routes = [...this.#routes.values()];
    const serving = new Set(routes.flatMap(({ node, succeeded }) => (succeeded > 0 ? node : [])));
    const proof =
      routes.find(({ redirected }) => redirected > 0) ??
      routes.find((one) => one.succeeded === 0 && one.refused >= ROUTE_REFUSALS_MIN && serving.has(one.node));
    const refused = routes.reduce((sum, one) => sum + (one.succeeded === 0 ? one.refused : one.redirected), 0);
    if (proof === undefined || refused < REFUSALS_MIN || (this.#hasKeys && 2 * refused <= this.#operations))
      return undefined;
    return { refused, operations: this.#operations, error: proof.error, hasKeys: this.#hasKeys };
  }
}

export function describeMisrouting({ refused, operations, error, hasKeys }: Misrouting): string {
  const advice = hasKeys
    ? "Let the client follow such an answer to the owner"
    : "The workload has only one key, so it tests only one shard. Let the client's functions take a key, as in add(key, element), and follow such an answer";
  return `${formatCount(refused)} of ${formatCount(operations)} operations were refused at a node that does not own their key (${error}). ${advice}; see docs/reference/workloads.md.`;
}
