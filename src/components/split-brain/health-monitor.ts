import type { Clock } from "../../ports/clock.ts";
import type { Observer } from "../../ports/observer.ts";
import type { HealthLevel, HealthStatePort, HealthStatus } from "../../ports/split-brain.ts";

/** One thing that can be wrong with a node. */
export interface HealthSource {
  /** Why the node is not well (`"disk_slow"`). */
  readonly reason: string;
  level(): HealthLevel;
}

/**
 * A source for {@link HealthMonitor} that compares the write latency with the election timeout. The node is degraded
 * above a quarter of it, and unhealthy above all of it, because such a leader cannot acknowledge in time.
 */
export function diskLatencySource(options: { writeMs: () => number; electionTimeoutMs: number }): HealthSource {
  return {
    reason: "disk_slow",
    level: () => {
      const ms = options.writeMs();
      return ms > options.electionTimeoutMs ? "unhealthy" : ms * 4 > options.electionTimeoutMs ? "degraded" : "healthy";
    },
  };
}

/** A source for {@link HealthMonitor}: the node is unhealthy while its disk is full, because it can acknowledge no write. */
export function diskSpaceSource(options: { isFull: () => boolean }): HealthSource {
  return { reason: "disk_full", level: () => (options.isFull() ? "unhealthy" : "healthy") };
}

/**
 * A source for {@link HealthMonitor}: a replica is degraded while it is more than `maxMs` behind its primary. It is
 * never unhealthy, because without a primary all replicas are behind, and one of them has to lead.
 */
export function replicationLagSource(options: { lagMs: () => number; maxMs: number }): HealthSource {
  return { reason: "replication_lag", level: () => (options.lagMs() > options.maxMs ? "degraded" : "healthy") };
}

/**
 * A source for {@link HealthMonitor} that reports the error of the wall clock, in either direction. The node is
 * degraded beyond half of the limit, and unhealthy beyond all of it, unless `isReportOnly` is set.
 */
export function clockOffsetSource(options: {
  offsetMs: () => number;
  maxOffsetMs: number;
  isReportOnly?: boolean;
}): HealthSource {
  const worst = options.isReportOnly === true ? "degraded" : "unhealthy";
  return {
    reason: "clock",
    level: () => {
      const ms = Math.abs(options.offsetMs());
      return ms > options.maxOffsetMs ? worst : ms * 2 > options.maxOffsetMs ? "degraded" : "healthy";
    },
  };
}

/** Level of a source. One that cannot say is a reason for concern, and none to give up leading. */
function levelOf(source: HealthSource): HealthLevel {
  try {
    const level = source.level();
    return level === "healthy" || level === "unhealthy" ? level : "degraded";
  } catch {
    return "degraded";
  }
}

/** Polls several sources, such as the disk and the clock, and reports the worst result as the health of the node. */
export class HealthMonitor implements HealthStatePort {
  readonly #clock: Clock;
  readonly #observer: Observer;
  readonly #sources: readonly HealthSource[];
  #status: HealthStatus;

  constructor(options: { clock: Clock; observer: Observer; sources: readonly HealthSource[] }) {
    this.#clock = options.clock;
    this.#observer = options.observer;
    this.#sources = options.sources;
    this.#status = { isHealthy: true, level: "healthy", lastCheck: options.clock.wall() / 1_000 };
    this.#observe();
  }

  getHealthStatus(): HealthStatus {
    return this.#status;
  }
  updateHealth(status: HealthStatus): void {
    this.#status = status;
    this.#observe();
  }

  /** Asks every source now. */
  sample(): HealthStatus {
    const lastCheck = this.#clock.wall() / 1_000;
    let worst: HealthSource | undefined;
    let level: HealthLevel = "healthy";
    for (const source of this.#sources) {
      const found = levelOf(source);
      if (found === "healthy" || level === "unhealthy" || found === level) continue;
      worst = source;
      level = found;
    }
    const status = { isHealthy: level !== "unhealthy", level, lastCheck };
    this.updateHealth(worst === undefined ? status : { ...status, reason: worst.reason });
    return this.#status;
  }

  #observe(): void {
    this.#observer.state("health", this.#status.level, { reason: this.#status.reason ?? "" });
  }
}
