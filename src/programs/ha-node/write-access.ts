import type { NodeEnv } from "../../ports/node.ts";
import type { FailoverCoordinator } from "../../components/failover/failover-coordinator.ts";
import { WriteGate, type WriteRefusal } from "../../components/failover/write-gate.ts";
import type { LeaderWatchdog } from "../../components/split-brain/leader-watchdog.ts";
import type { SplitBrainCoordinator } from "../../components/split-brain/split-brain-coordinator.ts";
import type { WriteFence } from "../../components/write-fence/write-fence.ts";
import type { WriteMode } from "./combinations.ts";
import type { Election } from "./election.ts";
import { InFlight } from "./in-flight.ts";
import type { StoreBackend } from "./store-backend.ts";

export interface WriteAccessOptions {
  readonly env: NodeEnv;
  readonly mode: WriteMode;
  readonly election: Election;
  readonly store: StoreBackend;
  readonly fence: WriteFence;
  readonly failover: FailoverCoordinator;
  readonly watchdog: LeaderWatchdog | undefined;
  /** True if the disk has space for a write. */
  hasRoom(): boolean;
}

/**
 * Right of a node to write: its epoch, the reason for a refusal, its start and its end.
 *
 * Every write checks it twice: when it is let in, and before it is acknowledged.
 */
export class WriteAccess {
  readonly mode: WriteMode;
  readonly fence: WriteFence;
  readonly failover: FailoverCoordinator;
  readonly inFlight = new InFlight();
  readonly #options: WriteAccessOptions;
  readonly #gate: WriteGate;
  #coordinator: Pick<SplitBrainCoordinator, "state"> | undefined;

  constructor(options: WriteAccessOptions) {
    this.#options = options;
    const { env, mode, election, store, fence, failover } = options;
    this.mode = mode;
    this.fence = fence;
    this.failover = failover;
    this.#gate = new WriteGate({
      observer: env.observer,
      leases: mode.leases,
      facts: {
        isLeader: () => election.isLeader,
        epoch: () => this.epoch,
        hasLease: () => election.hasLease,
        openEpoch: () => fence.openEpoch,
        isFenced: () => fence.isFenced,
        maxEpoch: () => store.maxEpoch,
        isCoordinatorHealthy: () => this.#isCoordinatorHealthy,
        hasRoom: () => options.hasRoom(),
      },
    });
  }

  /** Lets this coordinator refuse writes. Without one, every write is refused unless leases are off. */
  obey(coordinator: Pick<SplitBrainCoordinator, "state">): void {
    this.#coordinator = coordinator;
  }

  /** Epoch of the leadership for which writes are let in. */
  get epoch(): number {
    const { openEpoch } = this.fence;
    return this.mode.isSticky && openEpoch !== 0 ? openEpoch : this.#options.election.term;
  }
  /** Known leader; `""` for none. */
  get leader(): string {
    return this.#options.election.leader;
  }
  get canWrite(): boolean {
    return this.#gate.canWrite;
  }
  /** True if this node follows the leader on the leader's chain. */
  get isFollowing(): boolean {
    return !this.#options.election.isLeader && this.#isCoordinatorHealthy;
  }
  /** True if the present leadership has write access. */
  get isGranted(): boolean {
    return this.#options.fence.openEpoch === this.#options.election.term;
  }
  /** Reason why this node's write access is outdated; `undefined` if it is not. */
  get staleness(): "writable-without-lease" | "old-epoch" | undefined {
    const { fence, election, store } = this.#options;
    const { openEpoch } = fence;
    if (openEpoch === 0) return undefined;
    if (!election.isLeader) return "writable-without-lease";
    return store.maxEpoch > openEpoch ? "old-epoch" : undefined;
  }

  /** Reason why a write would be refused now; `undefined` if it would be let in. */
  refusal(): WriteRefusal | undefined {
    return this.#gate.refusal();
  }
  /** Reason why a write that was let in for `epoch` must not be acknowledged now. */
  refusalSince(epoch: number): WriteRefusal | undefined {
    return this.epoch === epoch ? this.#gate.refusal() : "old-epoch";
  }
  /** Records whether this node can write; call it after anything that may have changed this. */
  observe(): void {
    this.#gate.observe();
  }

  /** Records the change, and starts or stops the watchdog. */
  onFenceChange(): void {
    this.observe();
    this.#options.watchdog?.update();
  }
  /** Stops the watchdog, because the node ends in order. */
  stop(): void {
    this.#options.watchdog?.stop();
  }

  /**
   * Gives this node write access for the leadership of `epoch`: first in the store, then on disk. Call {@link announce} then.
   *
   * @throws {FenceFailedError} if leadership, lease or quorum ended meanwhile.
   */
  async grant(epoch: number): Promise<void> {
    const { store, fence } = this.#options;
    if (store.promote !== undefined) await store.promote(epoch);
    await fence.restoreWriteAccess(epoch);
  }
  /** Makes this node the primary for its application, if it still has write access. */
  announce(): void {
    this.#options.failover.coordinateTransition();
    this.observe();
  }

  /** Ends write access if the leadership that it rests on is over. */
  endIfOver(): void {
    if (this.#goesOn()) return;
    const { store, fence, failover, env } = this.#options;
    store.demote?.();
    failover.coordinateTransition();
    // An orderly end: the gate closes at once, and the marker is removed when the disk allows it.
    if (!fence.isFenced)
      fence.revokeWriteAccess().catch((error: unknown) => {
        env.observer.point("marker.error", { error: String(error) });
      });
  }

  /** Ends a primary without a lease when another node's lease is known; call it at every poll. */
  tick(): void {
    const { mode, fence } = this.#options;
    if (mode.isSticky && fence.openEpoch !== 0) this.endIfOver();
  }

  /** True if this node writes under a leadership that was not reported as ended. */
  #goesOn(): boolean {
    const { election, fence, env, mode } = this.#options;
    const { isLeader, leader, term } = election;
    if (!mode.isSticky || isLeader) return isLeader;
    return fence.openEpoch === term && (leader === "" || leader === env.id);
  }

  get #isCoordinatorHealthy(): boolean {
    return this.#coordinator?.state === "healthy";
  }
}
