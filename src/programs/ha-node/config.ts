import type { Fields } from "../../ports/transport.ts";
import type { ConflictResolutionStrategy } from "../../ports/split-brain.ts";
import type { FoundingGroup } from "../../components/raft/group-config.ts";
import type { PromotionPolicy } from "../../components/failover/promotion-guard.ts";
import type { DetectorKind } from "../../components/failure-detector/ping-failure-detector.ts";
import { settingsTaken, type SettingKinds } from "../settings-taken.ts";

/** Writes at replicas under a halt lock. Times are integer ms. */
export interface HaltConfig {
  /** Duration of a lock by the primary's clock. Default 30 s. */
  readonly ttlMs?: number;
  /** A write that has waited so long for the lock at a replica is refused. Default 10 s. */
  readonly acquireTimeoutMs?: number;
  /** Interval at which the primary removes expired locks, in addition to each write. Default 5 s. */
  readonly sweepMs?: number;
  /** For how long a replica keeps the lock while writes come. Default 1 s. */
  readonly keepMs?: number;
}

/** Configuration of the guard before a node's requests. */
export interface GuardedFrontConfig {
  /** Requests between two checks. Default 100. */
  readonly interval?: number;
  /** Ms between two checks by time. Default 100; 0 for none. */
  readonly pollMs?: number;
}

/** Configuration of an `ha-node`. Times are integer ms. Everything has a default. */
export interface HaNodeConfig {
  /** Minimum election timeout. Default 300. */
  readonly electionTimeoutMs?: number;
  /** Heartbeat interval. Default 50. */
  readonly heartbeatMs?: number;
  /** Time for which a leader may write after a majority last answered it. Default three quarters of the election timeout. */
  readonly leaseMs?: number;
  /** Poll period of the coordinator. Default 100. */
  readonly pollMs?: number;
  /** `strict` (default): a write needs a live lease. `off`: as in litefs-py, the marker alone decides. */
  readonly leases?: "strict" | "off";
  /** Method by which the failure detector decides that a peer is down. Default `fixed`. */
  readonly detector?: DetectorKind;
  /** A device that cuts hosts off, when there is one: a node of the scenario, or one of the `services` of `runLive`. `true`: `isolation`. */
  readonly isolation?: string | boolean;
  /** Log entries or transactions that one message carries at most. Default 64. */
  readonly batchMax?: number;
  /** Such messages under way to one node at most. Default 8. */
  readonly windowMax?: number;
  /** Characters of a snapshot that one message carries at most. Default 65,536, and twice as many with `durability: async`. */
  readonly partSize?: number;
  /** Applied entries after which a snapshot takes the place of the log. Default 8,192. */
  readonly snapshotEntries?: number;
  /** `quorum` (default): a write is answered when a majority has it. `async`: when the primary's own disk has it; replicas follow. */
  readonly durability?: "quorum" | "async";
  /**
   * `raft` (default); `static`: {@link primary} leads whenever it runs, and no other node replaces it; `lease`: the
   * holder of the lease of {@link leaseStore} leads. The last two need `durability: async`.
   */
  readonly election?: "raft" | "static" | "lease";
  /** The designated node of a static election. */
  readonly primary?: string;
  /** The Redis that keeps the lease of `election: lease`: a node of the scenario, or one of the `services` of `runLive`. */
  readonly leaseStore?: string;
  /** The lease's name there: clusters that share a Redis need one each. Default `ha-node`. */
  readonly leaseKey?: string;
  /** True to take the lease from a Redis that may evict keys. Default false. */
  readonly allowEviction?: boolean;
  /** Duration of the lease of `election: lease`. Default 10,000. */
  readonly leaseTtlMs?: number;
  /** With `durability: async`: when a new primary may take writes. Default `wait-out`. */
  readonly promotion?: PromotionPolicy;
  /** With `durability: async`: how long transactions are kept for replicas that lag. Default 1 h. */
  readonly retentionMs?: number;
  /**
   * With `durability: async`: a replica takes writes too. It asks the primary for the halt lock, by which the primary's own writes wait,
   * and answers when the primary has committed what it posts. One whose guard stands before it, or whose coordinator is not healthy, refuses as ever. Default: replicas refuse.
   */
  readonly halt?: HaltConfig;
  /** Puts a guard before the requests. A primary that asks no coordinator (`promotion: immediate`) has none. */
  readonly guard?: GuardedFrontConfig;
  /** Action of a leader that has lost its quorum: become a replica, also roll back its unreplicated writes, or shut down. Default `force_replica`. */
  readonly strategy?: ConflictResolutionStrategy;
  /** A leader that no quorum has acknowledged for so long is ended by its watchdog, paused or not; 0 (default) for no watchdog. */
  readonly watchdogMs?: number;
  /** The group as it is founded, the same for every node. Default: every node is a voter of weight 1. Nodes named nowhere may be added. */
  readonly voters?: readonly string[];
  /** Voters that keep no data and never lead. */
  readonly witnesses?: readonly string[];
  /** Nodes that follow and are not counted. */
  readonly learners?: readonly string[];
  /** Weights of voters, integers from 0 to 255; 1 where nothing is said. */
  readonly weights?: Readonly<Record<string, number>>;
  /** Let an unhealthy leader hand over to a complete voter before it steps down. Default true. */
  readonly transferOnUnhealthy?: boolean;
  /** A node whose wall clock is further from the middle of the cluster's is degraded. 0 (default): clocks are not compared. */
  readonly clockOffsetMaxMs?: number;
  /**
   * Treat such a node as unhealthy: it hands over and does not campaign. Default false, because no guarantee of an
   * `ha-node` depends on a wall clock, and a change of leaders costs more than it helps. Use true if clients rely on
   * the primary's time.
   */
  readonly transferOnClockOffset?: boolean;
  /** Confirmation of reads at a leader: its lease (default), or a round to a quorum. */
  readonly reads?: "lease" | "read-index";
}

/** Kinds of the settings, checked before the node starts. */
export const HA_NODE_SETTINGS: SettingKinds<HaNodeConfig> = {
  electionTimeoutMs: "ms",
  heartbeatMs: "ms",
  leaseMs: "ms",
  pollMs: "ms",
  leases: ["strict", "off"],
  detector: ["fixed", "adaptive", "phi"],
  isolation: "known",
  batchMax: "known",
  windowMax: "known",
  partSize: "known",
  snapshotEntries: "known",
  durability: ["quorum", "async"],
  election: ["raft", "static", "lease"],
  primary: "known",
  leaseStore: "known",
  leaseKey: "known",
  allowEviction: "known",
  leaseTtlMs: "ms",
  promotion: ["wait-out", "isolate", "immediate"],
  retentionMs: "ms",
  halt: { ttlMs: "ms", acquireTimeoutMs: "ms", sweepMs: "ms", keepMs: "ms" },
  guard: { interval: "known", pollMs: "ms" },
  strategy: ["force_replica", "rollback_to_checkpoint", "shutdown_safe"],
  watchdogMs: "ms",
  voters: "known",
  witnesses: "known",
  learners: "known",
  weights: "known",
  transferOnUnhealthy: "known",
  clockOffsetMaxMs: "ms",
  transferOnClockOffset: "known",
  reads: ["lease", "read-index"],
};

/** The same with every default filled in that is not another component's own. */
export interface ResolvedHaNodeConfig {
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
  readonly leaseMs: number;
  readonly pollMs: number;
  readonly leases: "strict" | "off";
  readonly detector: DetectorKind;
  readonly isolation: string;
  readonly batchMax: number;
  readonly windowMax?: number;
  readonly partSize?: number;
  readonly snapshotEntries: number;
  readonly durability: "quorum" | "async";
  readonly election: "raft" | "static" | "lease";
  readonly primary: string;
  readonly leaseStore: string;
  readonly leaseKey: string;
  readonly allowEviction?: boolean;
  readonly leaseTtlMs: number;
  readonly promotion: PromotionPolicy;
  readonly retentionMs: number;
  readonly halt: Required<HaltConfig> | undefined;
  readonly guard: GuardedFrontConfig | undefined;
  readonly strategy: ConflictResolutionStrategy;
  readonly watchdogMs: number;
  readonly group: FoundingGroup;
  readonly transferOnUnhealthy: boolean;
  readonly clockOffsetMaxMs: number;
  readonly transferOnClockOffset: boolean;
  readonly reads: "lease" | "read-index";
}

/** @throws {LiteFSConfigError} `PROGRAM_CONFIG` */
export function resolveHaNodeConfig(given: HaNodeConfig): ResolvedHaNodeConfig {
  const config = settingsTaken("ha-node", given, HA_NODE_SETTINGS);
  const electionTimeoutMs = config.electionTimeoutMs ?? 300;
  return {
    electionTimeoutMs,
    heartbeatMs: config.heartbeatMs ?? 50,
    leaseMs: config.leaseMs ?? Math.floor((electionTimeoutMs * 3) / 4),
    pollMs: config.pollMs ?? 100,
    leases: config.leases ?? "strict",
    detector: config.detector ?? "fixed",
    isolation: config.isolation === true ? "isolation" : config.isolation || "",
    batchMax: config.batchMax ?? 64,
    ...(config.windowMax === undefined ? {} : { windowMax: config.windowMax }),
    ...(config.partSize === undefined ? {} : { partSize: config.partSize }),
    snapshotEntries: config.snapshotEntries ?? 8_192,
    durability: config.durability ?? "quorum",
    election: config.election ?? "raft",
    primary: config.primary ?? "",
    leaseStore: config.leaseStore ?? "",
    leaseKey: config.leaseKey ?? "ha-node",
    ...(config.allowEviction === true && { allowEviction: true }),
    leaseTtlMs: config.leaseTtlMs ?? 10_000,
    promotion: config.promotion ?? "wait-out",
    retentionMs: config.retentionMs ?? 3_600_000,
    strategy: config.strategy ?? "force_replica",
    watchdogMs: config.watchdogMs ?? 0,
    halt:
      config.halt === undefined
        ? undefined
        : { ttlMs: 30_000, acquireTimeoutMs: 10_000, sweepMs: 5_000, keepMs: 1_000, ...config.halt },
    guard: config.guard,
    group: groupOf(config),
    transferOnUnhealthy: config.transferOnUnhealthy ?? true,
    clockOffsetMaxMs: config.clockOffsetMaxMs ?? 0,
    transferOnClockOffset: config.transferOnClockOffset ?? false,
    reads: config.reads ?? "lease",
  };
}

/** {@link HaNodeConfig} with its defaults, as results store it. */
export function storedHaNodeConfig(config: HaNodeConfig): object {
  const { group: _, ...resolved } = resolveHaNodeConfig(config);
  return { ...config, ...resolved };
}

/** The fields of the event `database.config`: the settings that its components do not announce themselves. */
export function describeDatabase(config: ResolvedHaNodeConfig): Fields {
  const { election, durability, leases, promotion, reads, pollMs, leaseStore, leaseTtlMs } = config;
  const { electionTimeoutMs, heartbeatMs, leaseMs } = config;
  const times = { electionTimeoutMs, heartbeatMs, leaseMs, leaseTtlMs, pollMs };
  return { election, durability, leases, promotion, reads, leaseStore, ...times, ...(config.halt && { halt: true }) };
}

function groupOf({ voters, witnesses, learners, weights }: HaNodeConfig): FoundingGroup {
  return {
    ...(voters === undefined ? {} : { voters }),
    ...(witnesses === undefined ? {} : { witnesses }),
    ...(learners === undefined ? {} : { learners }),
    ...(weights === undefined ? {} : { weights }),
  };
}
