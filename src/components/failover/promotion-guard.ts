import type { NodeEnv } from "../../ports/node.ts";

/**
 * Start of a new primary whose predecessor acknowledged writes before their replication.
 *
 * `wait-out`: after every earlier lease must have ended. `isolate`: after the predecessor is confirmed to be isolated,
 * otherwise as `wait-out`. `immediate`: at once, while the old primary continues until it learns of a newer one. Two
 * nodes can then write at the same time (GitHub, October 2018).
 */
export type PromotionPolicy = "wait-out" | "isolate" | "immediate";

export interface PromotionGuardOptions extends Pick<NodeEnv, "clock" | "observer"> {
  /** What a new leader does before its first write. */
  readonly policy: PromotionPolicy;
  /** The longest that a lease of an earlier leadership can last yet when a leadership begins, by this node's clock, ms. */
  readonly waitMs: number;
  /** Isolates the last primary. @returns true if this is confirmed; false without a device or a target. */
  isolate(epoch: number): Promise<boolean>;
}

/** Delays a promotion until the previous primary has certainly stopped writing. */
export class PromotionGuard {
  readonly #options: PromotionGuardOptions;
  #epoch = 0;
  #sinceMs = 0;
  #isIsolated = false;

  constructor(options: PromotionGuardOptions) {
    this.#options = options;
  }

  /** True if the leadership of `epoch` may begin to write. The waiting time starts with the first call. */
  mayPromote(epoch: number): boolean {
    const { policy, clock, observer, waitMs } = this.#options;
    if (policy === "immediate") return true;
    if (epoch !== this.#epoch) {
      this.#epoch = epoch;
      this.#sinceMs = clock.monotonic();
      this.#isIsolated = false;
      observer.point("promotion.wait", { epoch, policy, waitMs });
      if (policy === "isolate") this.#isolate(epoch);
    }
    return this.#isIsolated || clock.monotonic() - this.#sinceMs > waitMs;
  }

  #isolate(epoch: number): void {
    const isolated = async (): Promise<boolean> => this.#options.isolate(epoch);
    isolated().then(
      (isConfirmed) => {
        if (this.#epoch === epoch) this.#isIsolated = isConfirmed;
      },
      () => {
        // Not confirmed: the lease is waited out.
      },
    );
  }
}

/**
 * The time in ms after which a lease of `leaseMs` has certainly expired, if each clock may be off its rate by `rhoPpm`
 * parts per million.
 */
export function leaseWaitMs(leaseMs: number, rhoPpm: number): number {
  return Math.ceil((leaseMs * (1_000_000 + rhoPpm)) / (1_000_000 - rhoPpm)) + 1;
}
