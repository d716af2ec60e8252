import { addPorts, type Ports } from "../../defaults/ports.ts";
import { DiskError, FenceFailedError } from "../../ports/errors.ts";
import type { Election } from "../../ports/leader-election.ts";
import type { Observer } from "../../ports/observer.ts";
import type { SplitBrainDetectorPort } from "../../ports/split-brain.ts";
import type { Timer } from "../../ports/timers.ts";
import { isCertain } from "./port-answer.ts";
import { SplitBrainCoordinator, type SplitBrainEvent } from "./split-brain-coordinator.ts";
import type { WriteFence } from "./write-fence.ts";

export interface WatchOptions extends Partial<Pick<Ports, "clock" | "timers" | "observer">> {
  /** Interval at which the election is asked, integer ms ≥ 1. Default 100. */
  readonly pollMs?: number;
  /**
   * A fenced node writes again only after it has had a quorum for twice this time, ms. Default: the election timeout of a Raft
   * group, and 300 for any other election.
   */
  readonly electionTimeoutMs?: number;
  /** Called at each change of the coordinator's state. */
  readonly onEvent?: (event: SplitBrainEvent) => void;
}

interface Parts {
  readonly election: Election;
  readonly detector: SplitBrainDetectorPort;
  readonly fence: WriteFence;
}

/** Opens a fence for each new leadership of its node, and has a coordinator close it when that leadership is stale. */
export class FenceWatch {
  readonly #election: Election;
  readonly #detector: SplitBrainDetectorPort;
  readonly #fence: WriteFence;
  readonly #observer: Observer;
  readonly #coordinator: SplitBrainCoordinator;
  readonly #poll: Timer;
  readonly #unsubscribe: (() => void) | undefined;
  /** The name of the election in its events. */
  readonly #electionName: string;
  /** The state that shows the role, for an election that publishes none itself. */
  readonly #roleKey: string | undefined;
  #shownEpoch: number | undefined;
  #isOpening = false;
  #isStopped = false;

  /** @param parts.fence  Has read its markers. */
  constructor({ election, detector, fence }: Parts, options: WatchOptions) {
    const { clock, timers, observer, pollMs = 100, onEvent } = addPorts(options, ["clock", "timers", "observer"]);
    const { electionTimeoutMs = election.electionTimeoutMs ?? 300 } = options;
    const { kind = "custom" } = election;
    this.#election = election;
    this.#detector = detector;
    this.#fence = fence;
    this.#observer = observer;
    this.#electionName = kind === "custom" ? `custom:${fence.name}` : (election.key ?? "");
    if (kind === "custom") this.#roleKey = (observer.nextInstance?.("role") ?? 1) === 1 ? "role" : `role>${fence.name}`;
    fence.addCondition((epoch) => this.#findEpoch() === epoch);
    election.requireEpochAbove?.(fence.fenceEpoch);
    this.#coordinator = new SplitBrainCoordinator({
      name: fence.name,
      announces: { kind, election: this.#electionName, pollMs },
      clock,
      observer,
      detector,
      electionTimeoutMs,
      resolver: fence,
      initialState: fence.isFenced ? "resolved" : "healthy",
      findStaleness: () => (fence.openEpoch > 0 && !election.isLeaderElected() ? "writable-without-lease" : undefined),
      onReintegrated: (holdDownMs) => election.holdDown?.(holdDownMs),
      onEvent: (event) => {
        if (event.detected) observer.point("stale-leadership", { name: fence.name, reason: event.reason });
        onEvent?.(event);
      },
      failover: {
        leaderElection: election,
        coordinateTransition: () => this.#showRole(),
        get state() {
          return fence.openEpoch > 0 ? "primary" : "replica";
        },
      },
    });
    this.#poll = timers.create("split-brain poll", () => {
      this.#poll.arm(pollMs);
      this.#check();
    });
    this.#poll.arm(pollMs);
    this.#unsubscribe = election.onChange?.(() => this.#check());
    this.#check();
  }

  /** Ends the checks, and gives up write access. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#poll.cancel();
    this.#unsubscribe?.();
    await this.#fence.revokeWriteAccess();
  }

  #check(): void {
    const coordinator = this.#coordinator;
    // The first question may make the election notice that it has lost, and call this method again.
    isCertain("isLeaderElected()", () => this.#election.isLeaderElected());
    void coordinator.checkAndResolveSplitBrain();
    // The coordinator looks for a stale leadership only while it is healthy, and this one began during the recovery.
    if (
      coordinator.state === "resolved" &&
      isCertain("isQuorumReached()", () => this.#detector.detectStaleLeadership())
    )
      this.#election.demoteFromLeader();
    this.#showRole();
    const epoch = coordinator.state === "healthy" ? this.#findEpoch() : undefined;
    if (epoch !== undefined && epoch !== this.#fence.openEpoch && !this.#isOpening) void this.#open();
  }

  /** The epoch in which this node may write now. An election that throws or does not answer permits none. */
  #findEpoch(): number | undefined {
    const election = this.#election;
    const mayWrite = (): boolean => this.#detector.canCommitWrites() && election.isReady?.() !== false;
    return !this.#isStopped && isCertain("isReady()", mayWrite) ? Number(election.epoch) : undefined;
  }

  /** An epoch that no fence can store is a bug of the election, and ends the process as an unhandled rejection. */
  async #open(): Promise<void> {
    const { epoch } = this.#election;
    this.#isOpening = true;
    try {
      await this.#fence.restoreWriteAccess(epoch);
    } catch (error) {
      if (!(error instanceof FenceFailedError || error instanceof DiskError)) throw error;
      this.#observer.point("promotion.failed", { name: this.#fence.name, error: error.message });
      // A leader that cannot write must make room for another.
      this.#election.requireEpochAbove?.(this.#fence.fenceEpoch);
      if (this.#coordinator.state === "healthy" && this.#findEpoch() === Number(epoch))
        this.#election.demoteFromLeader();
    } finally {
      this.#isOpening = false;
    }
  }

  #showRole(): void {
    if (this.#roleKey === undefined) return;
    const isLeader = isCertain("isLeaderElected()", () => this.#election.isLeaderElected());
    const epoch = isLeader ? Number(this.#election.epoch) : -1;
    if (epoch === this.#shownEpoch) return;
    this.#shownEpoch = epoch;
    const election = this.#electionName;
    if (isLeader) this.#observer.state(this.#roleKey, "leader", { term: epoch, election });
    else this.#observer.state(this.#roleKey, "follower", { election });
  }
}
