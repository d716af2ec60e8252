import { z } from "zod";
import type { BreakerState } from "../../../../components/circuit-breaker/circuit-breaker.ts";
import { POS_SERVICES } from "../../../../programs/pos-adapter/config.ts";
import { allOf, count, ms, server, type ProgramDefinition } from "../../../../lab/pack/program.ts";
import { RAFT_STATES } from "../../ha/programs/raft-states.ts";
import { LOCK_RECORDS } from "../../lock/lock-view.ts";
import { BREAKER_RECORDS } from "../../circuit-breaker/breaker-view.ts";
import { HLC_RECORDS } from "../../hlc/hlc-view.ts";
import { RECEIPT_RECORDS } from "../views/receipt-view.ts";

export const posAdapterConfig = z
  .strictObject({
    redis: server
      .optional()
      .describe(
        "Node that runs Redis. Without a node of the default name, the only `redis` node is used. Default redis1.",
      ),
    ofd: server
      .optional()
      .describe(
        "Node that runs the OFD. Without a node of the default name, the only `ofd` node is used. Default ofd1.",
      ),
    buffer: z
      .enum(["own", "replicated"])
      .optional()
      .describe("own (default): on this adapter's disk. replicated: one buffer of all adapters."),
    capacity: count().optional().describe("Maximum number of waiting receipts. Default 10,000."),
    lock: z
      .enum(["redis", "raft"])
      .optional()
      .describe(
        "Keeper of the lock that lets one node sync at a time: redis (default), or the Raft group of a replicated buffer.",
      ),
    lockTtlMs: ms().optional().describe("Duration of the sync lock. Default 30s."),
    lockWaitMs: ms(0).optional().describe("Time limit for a sync that waits for the lock. Default 0s."),
    syncIntervalMs: ms(0).optional().describe("Interval of automatic syncs; 0s for manual syncs only. Default 1s."),
    batchMax: count().max(50).optional().describe("Number of receipts in one batch of a sync. Default 50."),
    retriesMax: count().optional().describe("Failed attempts after which a receipt is abandoned. Default 1,000,000."),
    allowEviction: z.boolean().optional().describe("Take the lock from a Redis that may evict keys. Default false."),
    announce: z.boolean().optional().describe("Announce each new receipt to the peers. Default false."),
    maxOffsetMs: ms()
      .optional()
      .describe("Received timestamps that are further ahead of the node's clock are rejected. Default 10s."),
    failureThreshold: count()
      .optional()
      .describe("Number of consecutive failed calls that open the OFD's breaker. Default 5."),
    recoveryTimeoutMs: ms().optional().describe("Time for which the breaker stays open. Default 60s."),
    successThreshold: count().optional().describe("Number of successful probes that close the breaker. Default 2."),
    callTimeoutMs: ms().optional().describe("Time limit for a call of the OFD. Default 10s."),
    electionTimeoutMs: ms().optional().describe("Minimum election timeout of a replicated buffer. Default 300ms."),
    heartbeatMs: ms().optional().describe("Heartbeat interval of a replicated buffer. Default 50ms."),
    leaseMs: ms().optional().describe("Leader lease of a replicated buffer. Default 75% of electionTimeout."),
    snapshotEntries: count()
      .optional()
      .describe("Number of entries after which a snapshot replaces the log of a replicated buffer. Default 8,192."),
  })
  .superRefine(({ lock, buffer }, context) => {
    if (lock === "raft" && buffer !== "replicated")
      context.addIssue({
        code: "custom",
        path: ["lock"],
        message: "buffer: replicated beside lock: raft",
        params: { code: "SCENARIO_CONTRADICTION" },
      });
  });

const REDIS = { setting: "redis", id: POS_SERVICES.redis, program: "redis" };
const OFD = { setting: "ofd", id: POS_SERVICES.ofd, program: "ofd" };

export const posAdapter: ProgramDefinition = {
  name: "pos-adapter",
  live: {},
  config: posAdapterConfig,
  listServers: ({ lock }) => (lock === "raft" ? [OFD] : [REDIS, OFD]),
  states: {
    ...RAFT_STATES,
    buffer: ["drained", "backlog", "full"],
    sync: ["running", "locking", "backing-off", "idle"],
    "breaker>": allOf<BreakerState>({ closed: true, open: true, "half-open": true }),
    "lock>": ["held", "waiting", "free"],
  },
  components: ["receipts", "raft", "lock", "breaker", "hlc"],
  records: [...RECEIPT_RECORDS, ...LOCK_RECORDS, ...BREAKER_RECORDS, ...HLC_RECORDS],
  load: async () => (await import("../../../../programs/pos-adapter/pos-adapter.ts")).posAdapter,
};
