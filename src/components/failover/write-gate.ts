import type { Observer } from "../../ports/observer.ts";

export type WriteRefusal =
  | "not-leader"
  | "no-lease"
  | "fenced"
  | "old-epoch"
  | "coordinator"
  | "not-ready"
  | "unhealthy";

export interface WriteGateFacts {
  isLeader(): boolean;
  /** Term of the present leadership. */
  epoch(): number;
  hasLease(): boolean;
  /** Epoch for which write access was granted on disk; 0 for none. */
  openEpoch(): number;
  isFenced(): boolean;
  /** Largest epoch the store has seen. */
  maxEpoch(): number;
  isCoordinatorHealthy(): boolean;
  /** True if the disk has space for a write. Default: always. */
  hasRoom?(): boolean;
}

/**
 * Checks each write when it is accepted, and again when it is committed. The node must be the leader, hold a lease, not
 * be fenced, have an epoch at least that of the store, have a healthy coordinator, and have room on its disk.
 *
 * With `leases: "off"` (the behaviour of litefs-py, kept so that its window can be shown) a write is accepted while the marker stands.
 */
export class WriteGate {
  readonly #facts: WriteGateFacts;
  readonly #observer: Observer;
  readonly #leases: "strict" | "off";

  constructor(options: { facts: WriteGateFacts; observer: Observer; leases: "strict" | "off" }) {
    this.#facts = options.facts;
    this.#observer = options.observer;
    this.#leases = options.leases;
  }

  /** Why a write would be refused now; `undefined` when it would be let in. */
  refusal(): WriteRefusal | undefined {
    const facts = this.#facts;
    if (facts.isFenced()) return "fenced";
    if (this.#leases === "off") return facts.openEpoch() === 0 ? "not-ready" : undefined;
    if (!facts.isLeader()) return "not-leader";
    if (!facts.hasLease()) return "no-lease";
    if (facts.openEpoch() !== facts.epoch()) return "not-ready";
    if (facts.epoch() < facts.maxEpoch()) return "old-epoch";
    if (!facts.isCoordinatorHealthy()) return "coordinator";
    if (facts.hasRoom?.() === false) return "unhealthy";
    return undefined;
  }

  get canWrite(): boolean {
    return this.refusal() === undefined;
  }

  /** Records the gate's state; call it after anything that may have moved it. */
  observe(): void {
    const refusal = this.refusal();
    if (refusal === undefined) this.#observer.state("writable", "yes", { epoch: this.#facts.epoch() });
    else this.#observer.state("writable", "no", { reason: refusal });
  }
}
