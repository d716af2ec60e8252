import type { ProgramDefinition } from "../../../lab/pack/program.ts";
import { redisConfig } from "./config.ts";
import { openRedisStore } from "./store.ts";
import type { RedisData } from "../../../programs/redis/server.ts";
import type { RedisConfig } from "../../../programs/redis/settings/settings.ts";

export const redis: ProgramDefinition = {
  name: "redis",
  live: { refuses: ["appendonly", "save", "init"], keepsFiles: false },
  isServer: true,
  components: ["lock-server"],
  config: redisConfig,
  isRaw: true,
  states: { redis: ["serving", "failing-over"] },
  atEnd: ({ appendfsync, appendonly, save }) => {
    if ([true, "yes"].includes(appendonly as string)) return appendfsync === "always" ? "recovers" : "saves-at-stop";
    // With any save point, SIGTERM writes a snapshot.
    return save === undefined || /\d/.test(JSON.stringify(save)) ? "saves-at-stop" : "forgets";
  },
  openStore: (running) => openRedisStore(running as RedisData),
  paths: { keys: ["init"], isPath: () => true },
  async load({ config, nodes, onFile }) {
    const server = (await import("../../../programs/redis/server.ts")).createRedisServer();
    const { init, ...settings } = (config ?? {}) as RedisConfig & { readonly init?: string | readonly string[] };
    if (init === undefined) return server;
    const image = JSON.stringify((await import("./host/init-image.ts")).readInitImage(init, onFile));
    for (const id of nodes) server.resumeFrom?.(id, image);
    return { ...server, start: (env) => server.start(env, settings) };
  },
};
