// The settings of the real redis-server, as a data server and as a Sentinel.
import { z } from "zod";
import { serverFields } from "../../../../hosts/threaded/define-server.ts";

export const SERVER_PORT = 6_379;
export const SENTINEL_PORT = 26_379;
export const DEFAULT_MASTER_NAME = "mymaster";

/** Directives that a scenario cannot set, each with the reason. */
const FIXED: readonly (readonly [RegExp, string])[] = [
  [/^(requirepass|masterauth|auth-pass|sentinel-pass)$/, "the key password sets it"],
  [/^port$/, "the key port sets it"],
  [/^(replicaof|slaveof)$/, "the key count sets the number of replicas"],
  [/^(monitor|known-\w+|myid)$/, "the key monitor sets it"],
  [/^cluster-/, "Redis Cluster is not simulated"],
  [/^tls-/, "the server runs without TLS"],
  [/^(include|loadmodule|aclfile|.*-script)$/, "the server has no files of your project"],
  [/^repl-diskless-sync$/, "a simulated server sends its snapshot from a file"],
  [/^(log(file|level)|syslog-.*)$/, "Faultline reads the server's log"],
  [
    /^(bind.*|protected-mode|unixsocket.*|dir|daemonize|supervised|pidfile|set-proc-title|.*announce-.*|resolve-hostnames)$/,
    "the simulated machine decides it",
  ],
];

const line = z.string().regex(/^[^\0\r\n]*$/, { error: "one line" });

function createSettings(about: string): z.ZodOptional<z.ZodRecord<z.ZodString, z.ZodType<SettingValue>>> {
  return z
    .record(
      z.string().regex(/^[A-Za-z][\w.-]*$/, { error: "the name of a directive" }),
      z.union([line, z.number(), z.boolean(), z.array(line)], { error: "a line, a number, or a list of lines" }),
    )
    .superRefine((settings, context) => {
      for (const key of Object.keys(settings)) {
        const reason = FIXED.find(([pattern]) => pattern.test(key.toLowerCase()))?.[1];
        if (reason !== undefined)
          context.addIssue({ code: "custom", path: [key], message: `this setting to be left out, because ${reason}` });
      }
    })
    .optional()
    .describe(about);
}

const password = z.union([z.string().min(1), z.int()], { error: "a text" }).optional();
const port = z.int().min(1).max(65_535).optional();

export const redisServerConfig = z.strictObject({
  password: password.describe("Password of the default user. Replicas and Sentinels receive it too."),
  port: port.describe(`Port of the server. Default ${SERVER_PORT}.`),
  settings: createSettings("Directives of redis.conf. A list repeats its directive."),
  ...serverFields,
});

export const sentinelConfig = z.strictObject({
  monitor: z
    .string({ error: "the name of a group with program: redis-server" })
    .meta({ names: "host", description: "The group of `redis-server` that the Sentinels watch." }),
  masterName: z
    .string()
    .regex(/^[\w.-]+$/, { error: "a name of letters, digits, dots, dashes and underscores" })
    .optional()
    .describe(`The name by which clients ask for the primary. Default \`${DEFAULT_MASTER_NAME}\`.`),
  quorum: z
    .int()
    .min(1)
    .optional()
    .describe("Sentinels that must agree that the primary is down. Default: a majority."),
  password: password.describe("Password of the Sentinels themselves."),
  port: port.describe(`Port of a Sentinel. Default ${SENTINEL_PORT}.`),
  settings: createSettings("Options of sentinel.conf for the group, such as `down-after-milliseconds`."),
  ...serverFields,
});

export type SettingValue = string | number | boolean | string[];
export type RedisServerConfig = z.output<typeof redisServerConfig>;
export type SentinelConfig = z.output<typeof sentinelConfig>;
