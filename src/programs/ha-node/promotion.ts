import type { NodeEnv, NodeId } from "../../ports/node.ts";
import { leaseWaitMs, PromotionGuard } from "../../components/failover/promotion-guard.ts";
import { raftConfig } from "../../components/raft/raft-config.ts";
import type { HostIsolationPort } from "../../ports/split-brain.ts";
import type { ClaimWatch } from "./claim-watch.ts";
import type { ResolvedHaNodeConfig } from "./config.ts";
import type { Election } from "./election.ts";
import type { WriteAccess } from "./write-access.ts";

export interface PromotionOptions {
  readonly env: NodeEnv;
  readonly config: ResolvedHaNodeConfig;
  readonly election: Election;
  readonly access: WriteAccess;
  readonly claims: ClaimWatch;
  /** The device that cuts hosts off, where there is one. */
  readonly isolation: HostIsolationPort | undefined;
}

/**
 * Grants write access to an elected, ready leader with a lease, after its predecessor can certainly write no more.
 */
export class Promotion {
  readonly #options: PromotionOptions;
  /** Only where writes are acknowledged before other nodes have them. */
  readonly #guard: PromotionGuard | undefined;
  #isRunning = false;
  #failure: string | undefined;
  /** The last other node that was known to lead; `""` for none. */
  #lastRival: NodeId | "" = "";

  constructor(options: PromotionOptions) {
    this.#options = options;
    const { env, config, access } = options;
    const { promotion: policy } = access.mode;
    const { clock, observer } = env;
    const { leaseMs, rhoPpm } = raftConfig(config);
    if (policy !== undefined)
      this.#guard = new PromotionGuard({
        policy,
        clock,
        observer,
        waitMs: leaseWaitMs(leaseMs, rhoPpm),
        isolate: (epoch) => this.#isolate(this.#lastRival, epoch),
      });
  }

  /** Error of the last attempt, if it failed. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /** Notes who leads beside this node; called at every poll. */
  noteRival(): void {
    const { election, env } = this.#options;
    const { leader } = election;
    if (leader !== "" && leader !== env.id) this.#lastRival = leader;
  }

  /** Promotes this node if it may be and is not yet. */
  attempt(): void {
    const { election, access, env } = this.#options;
    const { isReady, hasLease, term } = election;
    if (this.#isRunning || !isReady || !hasLease || access.isGranted) return;
    if (this.#guard?.mayPromote(term) === false) return;
    this.#isRunning = true;
    access.grant(term).then(
      () => {
        this.#isRunning = false;
        this.#failure = undefined;
        access.announce();
        this.#isolateRival(term);
      },
      (error: unknown) => {
        // Leadership or lease ended meanwhile, or the disk failed: the next poll tries again if there is still reason to.
        this.#isRunning = false;
        this.#failure = error instanceof Error ? error.message : String(error);
        env.observer.point("promotion.failed", { epoch: term, error: String(error) });
      },
    );
  }

  /** Has the leader that was left behind isolated by the device: belt to the lease's braces. */
  #isolateRival(term: number): void {
    const { claims, env } = this.#options;
    const dual = claims.dualLeader;
    if (dual?.other === env.id) void this.#isolate(dual.stale, term);
  }

  /**
   * Isolates the predecessor, unless this node needs it for its quorum. Otherwise, with another member absent or
   * without its disk, each new primary would end its own leadership.
   *
   * @returns true if the device confirmed it; false without a device or a target.
   */
  async #isolate(target: NodeId | "", epoch: number): Promise<boolean> {
    const { isolation, env, election } = this.#options;
    if (isolation === undefined || target === "" || election.needs(target)) return false;
    const { isConfirmed } = await isolation.isolate(target, epoch).catch(() => ({ isConfirmed: false }));
    env.observer.point("isolation", { target, epoch, confirmed: isConfirmed });
    return isConfirmed;
  }
}
