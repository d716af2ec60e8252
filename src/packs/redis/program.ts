import { noConfig, type ProgramDefinition } from "../../lab/pack/program.ts";

export const redis: ProgramDefinition = {
  name: "redis",
  config: noConfig,
  states: { redis: ["serving", "failing-over"] },
  load: async () => (await import("../../system/programs/redis/server.ts")).redisServer,
};
