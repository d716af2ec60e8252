import type { ProgramDefinition } from "../../lab/pack/program.ts";
import { redisConfig } from "./config.ts";
import { openRedisStore } from "./store.ts";
import type { RedisData } from "../../system/programs/redis/server.ts";

export const redis: ProgramDefinition = {
  name: "redis",
  isServer: true,
  config: redisConfig,
  isRaw: true,
  states: { redis: ["serving", "failing-over"] },
  atEnd: ({ appendfsync, appendonly }) =>
    appendfsync === "always" && [true, "yes"].includes(appendonly as string) ? "recovers" : "forgets",
  openStore: (running) => openRedisStore(running as RedisData),
  load: async () => (await import("../../system/programs/redis/server.ts")).createRedisServer(),
};
