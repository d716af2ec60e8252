import { DiskError, FenceFailedError } from "../../ports/errors.ts";
import type { Election } from "../../ports/leader-election.ts";
import { Listeners } from "../../ports/listeners.ts";
import type { Observer } from "../../ports/observer.ts";
import type { SplitBrainDetectorPort } from "../../ports/split-brain.ts";
import { withinLimit } from "../../ports/time-limit.ts";
import type { Timer } from "../../ports/timers.ts";
import { isCertain } from "../../ports/port-answer.ts";
import { SplitBrainCoordinator } from "./split-brain-coordinator.ts";
import { slowFenceError, type WatchSettings } from "./watch-options.ts";
import type { WriteFence } from "../write-fence/write-fence.ts";

export interface WatchParts {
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
  readonly #settings: WatchSettings;
  readonly #callbacks: Listeners;
  readonly #coordinator: SplitBrainCoordinator;
  readonly #poll: Timer;
  readonly #unsubscribe: (() => void) | undefined;
  /** The name of the election in its events. */
  readonly #electionName: string;
  /** The state that shows the role, for an election that publishes none itself. */
  readonly #roleKey: string | undefined;
  #shownEpoch: number | undefined;
  #isOpening = false;
  #stopping: Promise<void> | undefined;
  #isStopped = false;
  /** The time for which this node has led without an open fence. It grows by polls, so a pause of the process adds none. */
  #waitedMs = 0;
  /** It doubles whenever it is reached, so a cluster whose disks are all slow gets a leader in the end. */
  #openLimitMs: number;
  /** True while a write to the disk that has cost one leadership has still not ended. */
  #isOverdue = false;

  /** @param parts.fence  Has read its markers. */
  constructor({ election, detector, fence }: WatchParts, settings: WatchSettings) {
    const { clock, timers, observer, pollMs, onEvent } = settings;
    const { electionTimeoutMs = election.electionTimeoutMs ?? 300 } = settings;
    const { kind = "custom" } = election;
    this.#election = election;
    this.#detector = detector;
    this.#fence = fence;
    this.#observer = observer;
    this.#settings = settings;
    this.#callbacks = new Listeners(observer, settings.onError);
    this.#openLimitMs = settings.openTimeoutMs;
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
        this.#callbacks.call("onEvent", () => onEvent?.(event));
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
      if (!this.#isStopped) this.#limitWaiting();
      if (!this.#isStopped) fence.showGate();
    });
    this.#poll.arm(pollMs);
    this.#unsubscribe = election.onChange?.(() => this.#check());
    this.#check();
  }

  /** Ends the checks, and gives up write access. */
  stop(): Promise<void> {
    return (this.#stopping ??= this.#stop());
  }

  #stop(): Promise<void> {
    const { timers, openTimeoutMs: limitMs } = this.#settings;
    this.#isStopped = true;
    this.#poll.cancel();
    this.#unsubscribe?.();
    const createError = (): Error => slowFenceError(this.#fence, "remove its marker", limitMs);
    return withinLimit(this.#fence.retire(), { timers, name: "fence stop", limitMs, createError });
  }

  #check(): void {
    if (this.#isStopped) return;
    if (this.#election.isClosed === true) {
      this.stop().catch((error: unknown) => this.#callbacks.fail(error));
      return;
    }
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

  /** A leader whose disk hangs, in its opening or in an earlier fencing, must make room for another. */
  #limitWaiting(): void {
    const epoch = this.#findEpoch();
    const { state } = this.#coordinator;
    // A node that is being reintegrated waits for a known time, and not for its disk.
    const isWaiting = epoch !== undefined && epoch !== this.#fence.openEpoch && state !== "resolved";
    if (!this.#isOpening && (state === "healthy" || state === "resolved")) this.#isOverdue = false;
    this.#waitedMs = isWaiting ? this.#waitedMs + this.#settings.pollMs : 0;
    if (!isWaiting || (this.#waitedMs <= this.#openLimitMs && !this.#isOverdue)) return;
    if (!this.#isOverdue) {
      this.#reportFailure(slowFenceError(this.#fence, "write its marker", this.#openLimitMs));
      this.#openLimitMs *= 2;
      this.#isOverdue = true;
    }
    this.#waitedMs = 0;
    this.#election.demoteFromLeader();
  }

  #reportFailure(error: Error): void {
    this.#observer.point("promotion.failed", { name: this.#fence.name, error: error.message });
    this.#callbacks.fail(error);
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
      this.#openLimitMs = this.#settings.openTimeoutMs;
    } catch (error) {
      if (!(error instanceof FenceFailedError || error instanceof DiskError)) throw error;
      const stillLeads = this.#coordinator.state === "healthy" && this.#findEpoch() === Number(epoch);
      // An opening that the end of its leadership has cancelled is no error of the application.
      if (stillLeads || error instanceof DiskError) this.#reportFailure(error);
      else this.#observer.point("promotion.failed", { name: this.#fence.name, error: error.message });
      // A leader that cannot write must make room for another.
      this.#election.requireEpochAbove?.(this.#fence.fenceEpoch);
      if (stillLeads) this.#election.demoteFromLeader();
    } finally {
      this.#isOverdue = false;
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
