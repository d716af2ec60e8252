import { z } from "zod";
import type { NodeState } from "../../../../components/failover/failover-coordinator.ts";
import type { GuardState } from "../../../../components/guard/guard-state.ts";
import type { ReplicaState } from "../../../../components/replication/replication-replica.ts";
import type { SplitBrainState } from "../../../../components/split-brain/split-brain-coordinator.ts";
import type { HealthLevel } from "../../../../ports/split-brain.ts";
import { contradictions, type CombinedSettings } from "../../../../programs/ha-node/combinations.ts";
import type { KnownStates } from "../../../../lab/scenario/check-states.ts";
import { allOf, count, ms, peer, server, YES_NO, type ProgramDefinition } from "../../../../lab/pack/program.ts";
import { RAFT_STATES } from "./raft-states.ts";
import { DATABASE } from "../../group/rule.ts";

export const haNodeSchema = z.strictObject({
  electionTimeoutMs: ms().optional().describe("Minimum election timeout. Default 300ms."),
  heartbeatMs: ms().optional().describe("Heartbeat interval. Default 50ms."),
  leaseMs: ms()
    .optional()
    .describe("Time for which a leader may write after a majority last answered it. Default 75% of electionTimeout."),
  pollMs: ms().optional().describe("Interval at which the node checks for a split-brain. Default 100ms."),
  leases: z
    .enum(["strict", "off"])
    .optional()
    .describe(
      "strict (default): a write needs a valid lease. off: a write only needs the file that marks the node as primary.",
    ),
  isolation: z
    .boolean()
    .optional()
    .describe("Cuts an old leader off the network with an `isolation-device`. Default false."),
  detector: z
    .enum(["fixed", "adaptive", "phi"])
    .optional()
    .describe("Method by which the failure detector decides that a peer is down. Default fixed."),
  batchMax: count()
    .max(1_024)
    .optional()
    .describe("Maximum number of log entries or transactions in one message. Default 64."),
  windowMax: count()
    .max(1_024)
    .optional()
    .describe("Maximum number of such messages that are under way to one node. Default 8."),
  partSize: count()
    .optional()
    .describe(
      "Maximum number of characters of a snapshot in one message. It is twice the default with `durability: async`. Default 65,536.",
    ),
  snapshotEntries: count()
    .optional()
    .describe("Number of applied entries after which a snapshot replaces the log. Default 8,192."),
  durability: z
    .enum(["quorum", "async"])
    .optional()
    .describe(
      "Condition for the answer to a write. quorum (default): durable on a majority. async: durable on the primary.",
    ),
  election: z
    .enum(["raft", "static", "lease"])
    .optional()
    .describe(
      "Choice of the leader. raft (default): elected by a majority. static: the node `primary`. lease: the holder of the lease in `leaseStore`.",
    ),
  leaseStore: server.optional().describe("Redis server with the lease of `election: lease`."),
  leaseKey: z
    .string()
    .min(1)
    .max(256)
    .optional()
    .describe("Name of the lease, unique for each cluster on a Redis server. Default ha-node."),
  allowEviction: z.boolean().optional().describe("Take the lease from a Redis that may evict keys. Default false."),
  leaseTtlMs: ms(100).optional().describe("Duration of the lease of `election: lease`. Default 10s."),
  primary: peer.optional().describe("The node that always leads, with `election: static`."),
  promotion: z
    .enum(["wait-out", "isolate", "immediate"])
    .optional()
    .describe(
      "With `durability: async`, a new primary writes after the old one's lease is over (wait-out), after isolating it (isolate), or at once (immediate). Default wait-out.",
    ),
  retentionMs: ms().optional().describe("Time for which transactions are kept for replicas that lag. Default 1h."),
  strategy: z
    .enum(["force_replica", "rollback_to_checkpoint", "shutdown_safe"])
    .optional()
    .describe(
      "Action of a leader that has lost its quorum: become a replica, also roll back its unreplicated writes, or shut down. Default force_replica.",
    ),
  watchdogMs: ms()
    .optional()
    .describe("Time without a quorum after which the process of a leader is ended. Default never."),
  voters: z.array(peer).min(1).optional().describe("Initial voters. Default every node."),
  witnesses: z.array(peer).optional().describe("Voters that keep no data and never lead. Default none."),
  learners: z.array(peer).optional().describe("Replicas without a vote. Default none."),
  weights: z.record(peer, z.int().min(0).max(255)).optional().describe("Weights of voters. Default 1 each."),
  transferOnUnhealthy: z
    .boolean()
    .optional()
    .describe("Transfer leadership from an unhealthy leader before it steps down. Default true."),
  clockOffsetMaxMs: ms()
    .optional()
    .describe("Clock offset above which a node reports its health as degraded. Default unlimited."),
  transferOnClockOffset: z
    .boolean()
    .optional()
    .describe("Transfer leadership from a node whose clock offset exceeds `clockOffsetMax`. Default false."),
  reads: z
    .enum(["lease", "read-index"])
    .optional()
    .describe("Before it answers a read, a leader checks its lease (default), or with read-index asks a quorum."),
  halt: z
    .strictObject({
      ttlMs: ms()
        .optional()
        .describe(
          "Duration of the halt lock. With `durability: async`, a replica takes this lock from the primary in order to write itself. Default 30s.",
        ),
      acquireTimeoutMs: ms().optional().describe("Time limit for a write that waits for the lock. Default 10s."),
      sweepMs: ms().optional().describe("Interval at which the primary removes expired locks. Default 5s."),
      keepMs: ms()
        .optional()
        .describe("Maximum time for which a replica keeps the lock while writes arrive. Default 1s."),
    })
    .optional()
    .describe("Accept writes at replicas, with a halt lock. Requires `durability: async`."),
  guard: z
    .strictObject({
      interval: count().optional().describe("Number of requests between two checks of the guard. Default 100."),
      pollMs: ms(0).optional().describe("Interval of additional checks of the guard; 0s for none. Default 100ms."),
    })
    .optional()
    .describe("Check requests with a guard."),
});

/** Refuses settings that do not go together before a node does. */
export function checkCombination(config: CombinedSettings, context: z.core.$RefinementCtx): void {
  for (const { key, expected: message } of contradictions(config))
    context.issues.push({
      code: "custom",
      path: [key],
      message,
      input: config,
      params: { code: "SCENARIO_CONTRADICTION" },
    });
}

export const haNodeConfig = haNodeSchema.superRefine(checkCombination);

export const HA_NODE_STATES: KnownStates = {
  ...RAFT_STATES,
  writable: YES_NO,
  quorum: YES_NO,
  coordinator: allOf<SplitBrainState>({ healthy: true, split_brain_detected: true, resolved: true, failed: true }),
  failover: allOf<NodeState>({ primary: true, replica: true }),
  health: allOf<HealthLevel>({ healthy: true, degraded: true, unhealthy: true }),
  fence: ["open", "fencing", "fenced", "failed"],
  shutdown: ["under-way", "ended", "refuses-to-start"],
  replica: allOf<ReplicaState>({
    idle: true,
    asking: true,
    streaming: true,
    restoring: true,
    refused: true,
    stuck: true,
  }),
  halt: ["none", "asked", "held", "given-back"],
  guard: allOf<GuardState>({
    healthy: true,
    split_brain_detected: true,
    resolved: true,
    failed: true,
    off: true,
    starting: true,
    broken: true,
  }),
  view: "any",
  position: "any",
};

export const DATABASE_COMPONENTS: readonly string[] = ["database", "raft", "pings", "detector", "fence", "lock"];

export const haNode: ProgramDefinition = {
  name: "ha-node",
  live: { refuses: ["watchdog", "watchdogMs"] },
  config: haNodeConfig,
  states: HA_NODE_STATES,
  records: DATABASE,
  components: DATABASE_COMPONENTS,
  load: async () => (await import("../../../../programs/ha-node/ha-node.ts")).haNode,
};
