import { z } from "zod";
import { SETTING_NAMES, type SettingName, type WrittenValue } from "../../../programs/redis/settings/settings.ts";
import { findSettingProblem } from "../../../programs/redis/settings/validation.ts";

const EXPECTED: Readonly<Record<SettingName | "user", string>> = {
  appendfsync: "everysec, always or no",
  appendonly: "yes or no",
  "client-output-buffer-limit": 'a class, two sizes and seconds, such as "pubsub 32mb 8mb 60"',
  databases: "a number from 1",
  maxclients: "a number from 1",
  maxmemory: "a size, such as 64mb",
  "maxmemory-policy": "noeviction, allkeys-lru, -lfu or -random, or volatile-lru, -lfu, -random or -ttl",
  "notify-keyspace-events": "letters of Ag$lshzxeKEtmdn, such as Ex",
  port: "a number from 1 to 65535",
  replicas: "the number of replicas that confirm a WAIT",
  requirepass: "a text",
  save: 'pairs of seconds and changes, such as "60 1"',
  "stop-writes-on-bgsave-error": "yes or no",
  timeout: "a number of seconds without a unit",
  user: 'a name and its rules, such as "app on >secret ~* &* +@all"',
};

/** Validates a value with the parser of the server. */
function settingSchema(name: SettingName | "user"): z.ZodType {
  const validate = (value: WrittenValue, context: z.RefinementCtx): void => {
    const problem = findSettingProblem(name, value);
    if (problem !== undefined)
      context.addIssue({ code: "custom", message: EXPECTED[name] + (name === "user" ? ` (${problem})` : "") });
  };
  return z
    .union([z.string(), z.number(), z.boolean(), z.array(z.string())])
    .superRefine(validate)
    .optional()
    .describe(`Takes ${EXPECTED[name]}.`);
}

/** The `config` of a Redis node: directives of redis.conf. */
export const redisConfig = z
  .strictObject(Object.fromEntries([...SETTING_NAMES, "user" as const].map((name) => [name, settingSchema(name)])))
  .extend({
    init: z
      .union([z.string().min(1), z.array(z.string().min(1))], { error: "a file, or a list of files" })
      .optional()
      .describe("JSON files with the keys of a new server, as `record` writes them."),
  })
  .describe("Its settings are [directives of redis.conf](../guides/databases.md).");
