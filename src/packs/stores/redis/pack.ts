// Redis, as a simulated server (`redis`) and as the real one with replicas (`redis-server`, `redis-sentinel`).
//
// An example. A failover loses the writes of the last half second:
//
//   nodes:
//     - { name: cache, program: redis }
//     - { name: api, run: ./server.js, after: cache, env: { REDIS_URL: "redis://cache" } }
//   faults: [{ kind: redis-failover, lose: 500ms, at: 10s, for: 1s }]
//   duration: 15s
//
// Both servers speak *RESP*, so `decoder.ts` reads each command and its reply as a *call*. `accesses.ts` says which keys a command
// reads and changes, and `store.ts` lets `races` dump them and roll them back. `server` has the real one. There, a *primary* takes
// writes, *replicas* copy them later, and *Sentinels* promote a replica when they agree that the primary is gone.
import type { Arbitrary } from "fast-check";
import { lasting, type Drafted, type IncidentDrawing } from "../../../lab/pack/incident.ts";
import type { Pack } from "../../../lab/pack/pack.ts";
import type { Scenario } from "../../../lab/scenario/model.ts";
import { respDecoder } from "./decoder.ts";
import { redisDemote } from "./faults/redis-demote.ts";
import { redisDown } from "./faults/redis-down.ts";
import { redisSlow } from "./faults/redis-slow.ts";
import { redisFailover } from "./faults/redis-failover.ts";
import { redisFlush } from "./faults/redis-flush.ts";
import { redisLoading } from "./faults/redis-loading.ts";
import { redisOldPrimary } from "./faults/redis-old-primary.ts";
import { sentinelFailover } from "./faults/sentinel-failover.ts";
import { REDIS_INCIDENTS } from "./incidents.ts";
import { KeyLocks } from "./leases/key-locks.ts";
import { REDIS_NOTES } from "./notes.ts";
import { redis as server } from "./program.ts";
import { redisSentinel, redisServer } from "./server/programs.ts";
import { formatDuration } from "../../../text/units.ts";

/** A Redis server, its protocol and its failures. */
export const redis: Pack = {
  name: "redis",
  page: { discards: { "redis.resync": "drops its data" } },
  programs: [server, redisServer, redisSentinel],
  faults: [
    redisDown,
    redisSlow,
    redisFailover,
    redisDemote,
    redisFlush,
    redisOldPrimary,
    sentinelFailover,
    redisLoading,
  ],
  incidents: REDIS_INCIDENTS,
  callErrors: { redis: { kind: "redis-loading", node: "callee", for: "50ms" } },
  decoders: [respDecoder],
  leases: [() => new KeyLocks()],
  clientLibraries: [
    {
      name: "ioredis",
      programs: ["redis"],
      settings: {
        readOnly: 'In ioredis: `reconnectOnError: (error) => error.message.includes("READONLY")`.',
        idle: "In ioredis: `keepAlive: 30000`.",
      },
    },
    {
      name: "@redis/client",
      programs: ["redis"],
      settings: {
        readOnly:
          "node-redis has no option for that: catch the error, and call `await client.disconnect()` and `await client.connect()`.",
        idle: "In node-redis: `pingInterval: 30000`.",
      },
    },
  ],
  drivers: async () => (await import("./drivers.ts")).REDIS_DRIVERS,
  notes: REDIS_NOTES,
  story: async ({ log, nodes }) =>
    nodes.some(({ program }) => program === redisServer.name)
      ? (await import("./server/story.ts")).createStory(log)
      : { triggers: [], on: () => undefined },
  draws: { incidents: lockIncidents },
};

/** An operator restarts or flushes the server of locks. After a flush, work under a lock continues while other clients are granted it. */
function lockIncidents({ nodes }: Scenario, { fc, moment, lengths, stores }: IncidentDrawing): Arbitrary<Drafted>[] {
  if (stores.length > 0 || !nodes.some(({ program }) => program === server.name)) return [];
  const restart = fc.tuple(moment(1_000_000), lengths(20, 300)).map(([at, length]): Drafted => ({
    drafts: [lasting("redis-down", {}, at, at + length)],
    cost: { from: at, to: at + length, takesDown: 0, endangersQuorum: false },
  }));
  const flush = moment(1_000_000).map((at): Drafted => ({
    drafts: [{ kind: "redis-flush", at: formatDuration(at), optional: true }],
    cost: { from: at, to: at, takesDown: 0, endangersQuorum: false },
  }));
  return [restart, flush, flush];
}
