// Signs are moments that show how a system reacts, whatever its protocol is. A fault can start or end at one, as at a call.
//
//   cut ──▶ unusual: n2 asks for votes ──▶ takeover: n2 leads ──▶ served: a client's write is acknowledged
import type { NodeNames } from "../../trace/calls/pattern.ts";
import type { Step } from "../../trace/calls/step.ts";
import type { Micros } from "../../trace/record.ts";
import type { SimWorld } from "../world.ts";
import { resolveTargets, type NodeId } from "./targets.ts";

/** A write that a client has seen acknowledged. */
export interface ServedWrite {
  readonly beganAt: Micros;
  /** Absent if the client does not name its server. */
  readonly node: string | undefined;
}

/** Calls the listener for each served write from now on. The listener must not act on the world. */
export type WatchWrites = (listener: (write: ServedWrite) => void) => void;

/** Interval at which a waiting fault looks for the leader, and for the nodes of its other roles. */
export const ROLE_POLL: Micros = 10_000;

/**
 * Knows the kinds of step that each group repeats while it works, up to the first fault. Any other kind is *unusual*. One made only once is
 * likely a late part of the start-up, such as the joining of a backup.
 */
export class UsualSteps {
  readonly #cluster: SimWorld;
  readonly #names: NodeNames;
  /** The times of the last two steps of each kind. */
  readonly #lastTimes = new Map<string, readonly [before: Micros, last: Micros]>();
  /** The steps of the start-up, such as the first election, are not usual. */
  #workingAt: Micros = 0;
  #hasServed = false;
  #isLearning = true;

  constructor(cluster: SimWorld, names: NodeNames) {
    this.#cluster = cluster;
    this.#names = names;
  }

  onReady(time: Micros): void {
    this.#workingAt = Math.max(this.#workingAt, time);
  }

  onServed(): void {
    if (!this.#hasServed && this.#isLearning) this.onReady(this.#cluster.kernel.now);
    this.#hasServed = true;
  }

  learn(step: Step): void {
    if (!this.#isLearning) return;
    const kind = this.#nameKind(step);
    this.#lastTimes.set(kind, [this.#lastTimes.get(kind)?.[1] ?? -1, this.#cluster.kernel.now]);
  }

  stopLearning(): void {
    this.#isLearning = false;
  }

  /** @returns a test that is true for the first step of each unusual kind. */
  createMatcher(): (step: Step) => boolean {
    const seen = new Set<string>();
    return (step) => {
      if (step.type === "print" || step.type === "point" || step.request?.isHandshake === true) return false;
      const kind = this.#nameKind(step);
      if ((this.#lastTimes.get(kind)?.[0] ?? -1) >= this.#workingAt || seen.has(kind)) return false;
      seen.add(kind);
      return this.#cluster.node(step.from).role === "node";
    };
  }

  #nameKind({ from, to, kind, site = kind }: Step): string {
    return `${this.#names(from)[1] ?? from} ${this.#names(to)[1] ?? to} ${site}`;
  }
}

/** Calls the listener each time that another node leads, or else holds the lock, until it returns false. */
export function watchTakeovers(cluster: SimWorld, listener: (node: NodeId | undefined) => boolean): void {
  const findLeader = (): NodeId | undefined =>
    resolveTargets([["leader"]], cluster, cluster.rng.stream("faults/takeover")).groups?.[0]?.[0] ??
    cluster.findHolder?.("*");
  let last = findLeader();
  const poll = (): void => {
    const leader = findLeader() ?? last;
    const goesOn = listener(leader === last ? undefined : leader);
    last = leader;
    if (goesOn) cluster.at(cluster.kernel.now + ROLE_POLL, poll);
  };
  cluster.at(cluster.kernel.now + ROLE_POLL, poll);
}
