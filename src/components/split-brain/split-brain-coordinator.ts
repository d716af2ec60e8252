import { addPorts } from "../../ports/defaults/ports.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import type { Clock } from "../../ports/clock.ts";
import { Listeners } from "../../ports/listeners.ts";
import { observeAs, type Observer } from "../../ports/observer.ts";
import type {
  ConflictResolutionPort,
  ConflictResolutionStrategy,
  FailoverPort,
  SplitBrainDetectorPort,
} from "../../ports/split-brain.ts";
import type { Fields } from "../../ports/transport.ts";
import { isCertain, requireBoolean, requireRole } from "../../ports/port-answer.ts";
import { Reintegration } from "./reintegration.ts";
import { resolveOnce } from "./resolution.ts";
import { Rounds } from "./rounds.ts";

export type SplitBrainState = "healthy" | "split_brain_detected" | "resolved" | "failed";

/** Emitted on every edge of the coordinator, for metrics and alerts. */
export interface SplitBrainEvent {
  readonly detected: boolean;
  readonly state: SplitBrainState;
  readonly from: SplitBrainState;
  readonly nodeId?: string;
  /** Wall time, ms since the epoch. */
  readonly timestamp?: number;
  readonly reason: string;
}

export interface SplitBrainCoordinatorOptions {
  /** Says whether the leadership is stale, such as a `SplitBrainDetector`. */
  readonly detector: SplitBrainDetectorPort;
  /** Stops and restores writes, such as a `WriteFence`. */
  readonly resolver: ConflictResolutionPort;
  /** Makes the node a replica, such as a `FailoverCoordinator`. */
  readonly failover: FailoverPort;
  readonly clock?: Clock;
  readonly observer?: Observer;
  /** The name of its fence, for the events. Default `""`. */
  readonly name?: string;
  /** Further fields of the event `detector.config`. */
  readonly announces?: Fields;
  /** Action of a leader that has lost its quorum: become a replica, also roll back its unreplicated writes, or shut down. Default `force_replica`. */
  readonly strategy?: ConflictResolutionStrategy;
  /** The name of this node, for events and errors. */
  readonly nodeId?: string;
  /** The election timeout, from which all waiting times are derived. Default 300. */
  readonly electionTimeoutMs?: number;
  /** Allowed time from detection to a verified fence, after which the node must leave. Default two election timeouts and 200 ms. */
  readonly detectionToFenceMsMax?: number;
  /** State to begin with: `resolved` on a node that starts with a fence on its disk. */
  readonly initialState?: "healthy" | "resolved";
  /** Returns the reason of a split that the detector cannot see, such as a writable node without a lease. Default none. */
  readonly findStaleness?: () => string | undefined;
  /**
   * True if this node is back on the current leader's chain, and can write or does not need to. This is the last
   * condition for healthy.
   */
  readonly isReconciled?: () => boolean;
  /** Called at each change of state. */
  readonly onEvent?: (event: SplitBrainEvent) => void;
  /** The node was reintegrated; it must not campaign for `holdDownMs`. */
  readonly onReintegrated?: (holdDownMs: number) => void;
}

const FAILED_TRIES_MAX = 3;

/** One attempt to resolve a split-brain. */
interface Attempt {
  readonly startedAtMs: number;
  /** Resolves for the callers of the check. */
  readonly ended: Promise<SplitBrainState>;
  /** Resolves {@link ended}, also for an attempt that never ends. */
  readonly end: () => void;
}

/**
 * Detects a split-brain, resolves it, and brings the node back. Its only changes of state are `healthy →
 * split_brain_detected → resolved | failed`, `failed → resolved` after a verified retry, and `resolved → healthy` after
 * reconciliation.
 *
 * Polled, and woken when the lease is lost. The order of a resolution matters: fence, strategy, demotion, transition. A step that
 * fails does not keep the later ones from running, but the outcome is `failed` and tried again at each poll.
 *
 * Ports may throw, reject, answer late or never. While the election does not answer with `true` or `false`, the quorum counts as lost.
 */
export class SplitBrainCoordinator {
  readonly #options: SplitBrainCoordinatorOptions & { readonly clock: Clock };
  readonly #observer: Observer;
  readonly #listeners: Listeners;
  readonly #electionTimeoutMs: number;
  readonly #detectionToFenceMsMax: number;
  readonly #strategy: ConflictResolutionStrategy;
  #state: SplitBrainState;
  #attempt: Attempt | undefined;
  readonly #tries: Rounds;
  /** Polls that found the present attempt still running. */
  readonly #joins: Rounds;
  readonly #reintegration: Reintegration;
  #detectedAtMs = 0;
  /** When `shutdown_safe` was asked for last, in the present split-brain; -1 for never. */
  #leftAtMs = -1;

  constructor(given: SplitBrainCoordinatorOptions) {
    checkOptions(given);
    const options = addPorts(given, ["clock", "observer"]);
    const { name = "" } = options;
    this.#options = options;
    this.#observer = observeAs(options.observer, name);
    this.#listeners = new Listeners(this.#observer);
    this.#electionTimeoutMs = options.electionTimeoutMs ?? 300;
    this.#detectionToFenceMsMax = options.detectionToFenceMsMax ?? 2 * this.#electionTimeoutMs + 200;
    this.#strategy = options.strategy ?? "force_replica";
    this.#tries = new Rounds(this.#electionTimeoutMs / 4);
    this.#joins = new Rounds(this.#electionTimeoutMs / 4);
    this.#reintegration = new Reintegration(this.#electionTimeoutMs);
    this.#state = options.initialState ?? "healthy";
    this.#observer.point("detector.config", { name, electionTimeoutMs: this.#electionTimeoutMs, ...options.announces });
    this.#observer.state("coordinator", this.#state, { reason: "start" });
  }

  get state(): SplitBrainState {
    return this.#state;
  }

  /**
   * Checks, and resolves what it finds. Single-flight: a second caller joins the first. The write gate is closed before the
   * first await. Never rejects and never throws.
   */
  checkAndResolveSplitBrain(): Promise<SplitBrainState> {
    if (this.#attempt !== undefined) {
      const { ended } = this.#attempt;
      this.#leaveIfLate(this.#attempt);
      return ended;
    }
    switch (this.#state) {
      case "healthy": {
        const reason = this.#findStaleness();
        if (reason === undefined) break;
        this.#detectedAtMs = this.#now();
        this.#tries.clear();
        this.#leftAtMs = -1;
        this.#move("split_brain_detected", reason);
        return this.#resolve();
      }
      case "split_brain_detected":
      case "failed":
        return this.#resolve();
      case "resolved":
        this.#reintegrate();
    }
    return Promise.resolve(this.#state);
  }

  #findStaleness(): string | undefined {
    const { detector, findStaleness } = this.#options;
    try {
      if (requireBoolean("detectStaleLeadership()", detector.detectStaleLeadership())) return "elected-without-quorum";
      return findStaleness?.();
    } catch (error) {
      this.#listeners.call("observer", () => {
        this.#observer.point("stale-leadership", { reason: "detector-error", error: String(error) });
      });
      // Without an answer a node that may write must be taken for stale; one that may not has nothing to lose.
      return this.#isReplica() ? undefined : "detector-error";
    }
  }

  #isReplica(): boolean {
    try {
      return requireRole("state", this.#options.failover.state) === "replica";
    } catch {
      return false;
    }
  }

  #resolve(): Promise<SplitBrainState> {
    const { resolver, failover } = this.#options;
    this.#joins.clear();
    let end!: () => void;
    const ended = new Promise<SplitBrainState>((resolve) => {
      end = () => {
        resolve(this.#state);
      };
    });
    const attempt: Attempt = { startedAtMs: this.#now(), ended, end };
    this.#attempt = attempt;
    const isCurrent = (): boolean => this.#attempt === attempt;
    this.#tries.count(attempt.startedAtMs);
    void resolveOnce({ resolver, failover, strategy: this.#strategy, isCurrent }).then(async (outcome) => {
      if (!isCurrent()) return;
      if (outcome.failure === undefined) {
        this.#reintegration.lost();
        this.#move("resolved", "fenced, demoted and replica");
      } else {
        if (this.#state !== "failed") this.#move("failed", outcome.failure);
        const isLate = this.#now() - this.#detectedAtMs > this.#detectionToFenceMsMax;
        if (outcome.isDangerous && (this.#tries.value >= FAILED_TRIES_MAX || isLate)) await this.#leave();
      }
      if (isCurrent()) this.#attempt = undefined;
      end();
    });
    return ended;
  }

  /**
   * Handles an attempt that does not end, such as on a stuck disk: it counts as failed, then the node is asked to leave, and then a new
   * attempt may start.
   */
  #leaveIfLate(attempt: Attempt): void {
    const now = this.#now();
    // Time alone proves nothing: this node may have been paused while its disk was well.
    this.#joins.count(now);
    const late = (now - this.#detectedAtMs) / this.#detectionToFenceMsMax;
    if (late <= 1 || this.#joins.value < FAILED_TRIES_MAX) return;
    if (this.#state === "split_brain_detected") {
      this.#move("failed", "the resolution takes too long");
      return;
    }
    if (late <= 2 || this.#joins.value < 2 * FAILED_TRIES_MAX) return;
    void this.#leave();
    if (now - attempt.startedAtMs <= 2 * this.#detectionToFenceMsMax) return;
    // The resolver's answer may be lost, so the next check starts a new attempt.
    this.#attempt = undefined;
    attempt.end();
  }

  /** Applies `shutdown_safe` once. Repeats it after `detectionToFenceMsMax` when it failed or did not end. */
  async #leave(): Promise<void> {
    const now = this.#now();
    if (this.#leftAtMs >= 0 && now - this.#leftAtMs <= this.#detectionToFenceMsMax) return;
    this.#leftAtMs = now;
    try {
      await this.#options.resolver.applyResolutionStrategy("shutdown_safe");
      if (this.#leftAtMs === now) this.#leftAtMs = Infinity;
    } catch {
      // The state stays `failed`, so writes stay refused.
    }
  }

  #reintegrate(): void {
    const { detector, isReconciled, onReintegrated } = this.#options;
    const now = this.#now();
    if (!isCertain("hasQuorum()", () => detector.hasQuorum())) {
      this.#reintegration.lost();
      return;
    }
    if (!this.#reintegration.seen(now)) return;
    if (isReconciled !== undefined && !isCertain("isReconciled()", isReconciled)) return;
    const holdDownMs = this.#reintegration.done(now);
    this.#listeners.call("onReintegrated", () => onReintegrated?.(holdDownMs));
    this.#move("healthy", "quorum seen and reconciled");
  }

  #move(state: SplitBrainState, reason: string): void {
    const { clock, nodeId, onEvent } = this.#options;
    const from = this.#state;
    this.#state = state;
    const detected = state === "split_brain_detected";
    this.#listeners.call("observer", () => {
      this.#observer.state("coordinator", state, { reason });
      this.#observer.point("split-brain", { detected, state, from });
    });
    const node = nodeId === undefined ? {} : { nodeId };
    this.#listeners.call("onEvent", () =>
      onEvent?.({ detected, state, from, ...node, timestamp: clock.wall(), reason }),
    );
  }

  #now(): number {
    return this.#options.clock.monotonic();
  }
}

function checkOptions(options: SplitBrainCoordinatorOptions): void {
  const check = new OptionChecks("SplitBrainCoordinator");
  const objects = ["detector", "resolver", "failover", "announces"] as const;
  const strings = ["name", "nodeId", "strategy"] as const;
  const times = ["electionTimeoutMs", "detectionToFenceMsMax"] as const;
  const functions = ["findStaleness", "isReconciled", "onEvent", "onReintegrated"] as const;
  check.known(options, [...objects, ...strings, ...times, "initialState", ...functions]);
  check.required(options, ["detector", "resolver", "failover"]);
  for (const name of objects) check.type(name, options[name], "object");
  for (const name of strings) check.type(name, options[name], "string");
  for (const name of times) check.positive(name, options[name], { mayBeInfinite: true });
  check.oneOf("initialState", options.initialState, ["healthy", "resolved"]);
  check.functions(options, functions);
}
