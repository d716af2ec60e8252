// The real redis-server as a node: with replicas, and as a Sentinel.
//
// Models: everything that Redis does, by running it: replication, failovers, persistence and scripts.
// Omits: Redis Cluster, modules, TLS, and the time that a background save takes.
import { refuseFileFaults } from "../../../../hosts/node-disk.ts";
import { defineServer } from "../../../../hosts/threaded/define-server.ts";
import { redisServerConfig, sentinelConfig, type RedisServerConfig } from "./config.ts";

const refuses = {
  kinds: [
    ...refuseFileFaults("Redis").kinds,
    "redis-demote",
    "redis-down",
    "redis-failover",
    "redis-flush",
    "redis-loading",
    "redis-old-primary",
    "redis-slow",
  ],
  reason: "that fault needs the simulated disk or `program: redis`, and this node runs the real server",
  instead: "kill, crash, pause, partition, disk-slow or sentinel-failover",
};

export const redisServer = defineServer(
  {
    name: "redis-server",
    config: redisServerConfig,
    states: { role: ["primary", "replica"] },
    atEnd: (config) => {
      const { appendonly, appendfsync } = (config as RedisServerConfig).settings ?? {};
      return appendfsync === "always" && (appendonly === true || appendonly === "yes") ? "recovers" : "forgets";
    },
    refuses,
    hasStore: true,
  },
  async () => (await import("./data-server.ts")).dataServer,
);

export const redisSentinel = defineServer(
  { name: "redis-sentinel", config: sentinelConfig, states: { sentinel: "any" }, refuses },
  async () => (await import("./sentinel.ts")).sentinel,
);
