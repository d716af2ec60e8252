import { breakerConfig } from "../../components/circuit-breaker/breaker-config.ts";
import { raftConfig } from "../../components/raft/raft-config.ts";
import type { AdapterConfig } from "../../components/receipts/adapter.ts";
import { syncConfig } from "../../components/receipts/sync-config.ts";
import type { SettingKinds } from "../settings-taken.ts";

/** Nodes of a scenario that an adapter uses unless its settings name others. */
export const POS_SERVICES = { redis: "redis1", ofd: "ofd1" };

/** Settings of a `pos-adapter`. Times are integer ms. Everything has a default. */
export interface PosAdapterConfig extends AdapterConfig {
  /** The Redis of the sync lock: a node of the scenario, or one of the `services` of `runLive`. Default `redis1`. */
  readonly redis?: string;
  /** The OFD, found in the same way. Default `ofd1`. */
  readonly ofd?: string;
  /** `own`: on this adapter's disk. `replicated`: one buffer of all adapters, on a majority of their disks. Default `own`. */
  readonly buffer?: "own" | "replicated";
  /** Granter of the sync lock: Redis, or the group of a replicated buffer. Default `redis`. */
  readonly lock?: "redis" | "raft";
  /** True to take the lock from a Redis that may evict keys. Default false. */
  readonly allowEviction?: boolean;
  /** Announce each new receipt to the peers, so that their next stamps are larger. Default false. */
  readonly announce?: boolean;
  /** Stamps from further ahead are refused. Default 10,000: tills five seconds apart work together. */
  readonly maxOffsetMs?: number;
  /** Raft of a replicated buffer. Defaults 300, 50 and three quarters of the election timeout. */
  readonly electionTimeoutMs?: number;
  readonly heartbeatMs?: number;
  readonly leaseMs?: number;
  /** Applied entries after which a snapshot takes the place of the log. Default 8,192. */
  readonly snapshotEntries?: number;
}

export const MAX_OFFSET_MS_DEFAULT = 10_000;

/** Kinds of the settings, checked before the adapter starts. */
export const POS_ADAPTER_SETTINGS: SettingKinds<PosAdapterConfig> = {
  redis: "known",
  ofd: "known",
  buffer: ["own", "replicated"],
  capacity: "known",
  lock: ["redis", "raft"],
  lockTtlMs: "ms",
  lockWaitMs: "ms",
  syncIntervalMs: "ms",
  batchMax: "known",
  retriesMax: "known",
  allowEviction: "known",
  announce: "known",
  maxOffsetMs: "ms",
  failureThreshold: "known",
  recoveryTimeoutMs: "ms",
  successThreshold: "known",
  callTimeoutMs: "ms",
  electionTimeoutMs: "ms",
  heartbeatMs: "ms",
  leaseMs: "ms",
  snapshotEntries: "known",
};

/** {@link PosAdapterConfig} with the defaults of the components that take it, as results store it. */
export function resolvePosAdapterConfig(config: PosAdapterConfig): object {
  const { intervalMs: syncIntervalMs, lockTtlMs, lockWaitMs, batchMax, retriesMax } = syncConfig();
  const { failureThreshold, recoveryTimeoutMs, successThreshold, callTimeoutMs } = breakerConfig({});
  const { electionTimeoutMs = raftConfig().electionTimeoutMs } = config;
  const { heartbeatMs, leaseMs, snapshotEntries } = raftConfig({ electionTimeoutMs });
  return {
    ofd: POS_SERVICES.ofd,
    buffer: "own",
    lock: "redis",
    // The lock of a replicated buffer needs no server.
    ...(config.lock === "raft" ? {} : { redis: POS_SERVICES.redis }),
    syncIntervalMs,
    lockTtlMs,
    lockWaitMs,
    batchMax,
    retriesMax,
    failureThreshold,
    recoveryTimeoutMs,
    successThreshold,
    callTimeoutMs,
    electionTimeoutMs,
    heartbeatMs,
    leaseMs,
    snapshotEntries,
    ...config,
  };
}
