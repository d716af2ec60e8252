import { z } from "zod";
import { parseDuration } from "./durations.ts";

const TEXT = { error: "Expected text." };
const SWITCH = { error: "Expected true or false." };
const COUNT = { error: "Expected an integer from 1." };

export const NODE_NAME = /^[a-z][a-z0-9-]{0,31}$/;

/** `host:port`, or `:port` where every address of the machine is meant; before it the name of a member and `=`. */
const ADDRESS = /^(?:(?<name>[^=]*)=)?(?<host>[\p{L}\p{N}._-]*|\[[0-9a-fA-F:.]+\]):(?<port>\d{1,5})$/u;

function address(options: { readonly needsHost: boolean; readonly mayHaveName?: boolean }): z.ZodType<string> {
  return z.string(TEXT).refine(
    (text) => {
      const { name, host = "", port = "" } = ADDRESS.exec(text)?.groups ?? {};
      if (name !== undefined && (options.mayHaveName !== true || !NODE_NAME.test(name))) return false;
      return port !== "" && Number(port) >= 1 && Number(port) <= 65_535 && (host !== "" || !options.needsHost);
    },
    {
      error: options.needsHost
        ? 'Expected "host:port", such as "node-0:4321" or "[::1]:4321".'
        : 'Expected ":port" or "host:port", such as ":8080".',
    },
  );
}

/** Of a cluster's member: `host:port`, or `name=host:port`. */
const member = address({ needsHost: true, mayHaveName: true });

const directory = z
  .string(TEXT)
  .refine((path) => path.startsWith("/") && !path.includes("\0") && !path.split("/").includes(".."), {
    error: 'Expected an absolute path without "..", such as "/litefs".',
  });

/** A name of one file, and no way out of its directory. */
const fileName = z
  .string(TEXT)
  .regex(/^(?!\.{1,2}$)[^/\0]+$/, { error: 'Expected the name of a file, without a directory, such as "db.sqlite3".' });

const DURATION = { error: 'Expected a duration such as "1h" or "30m".' };
const duration = z.string(DURATION).refine((text) => parseDuration(text) !== undefined, DURATION);

/**
 * The zod schema of the dictionary `LITEFS` of litefs-django. It requires no key, because which ones are needed depends
 * on the others.
 */
export const settingsSchema = z.strictObject({
  MOUNT_PATH: directory.optional(),
  DATA_PATH: directory.optional(),
  DATABASE_NAME: fileName.optional(),
  LEADER_ELECTION: z.enum(["static", "raft"], { error: 'Expected "static" or "raft".' }).optional(),
  PRIMARY_HOSTNAME: z.string(TEXT).trim().min(1, { error: 'Expected a name, such as "node-0".' }).optional(),
  PROXY_ADDR: address({ needsHost: false }).optional(),
  ENABLED: z.boolean(SWITCH).optional(),
  RETENTION: duration.optional(),
  NODE_ID: z.string(TEXT).trim().min(1, { error: 'Expected a name, such as "node-0".' }).optional(),
  RAFT_SELF_ADDR: member.optional(),
  RAFT_PEERS: z.array(member, { error: 'Expected a list of "host:port".' }).optional(),
  PROXY: z
    .strictObject({
      ADDR: address({ needsHost: false }).optional(),
      TARGET: address({ needsHost: true }).default("localhost:8000"),
      DB: fileName.optional(),
    })
    .optional(),
  DETECT_SPLIT_BRAIN: z.boolean(SWITCH).optional(),
  SPLIT_BRAIN_CHECK_INTERVAL: z.int(COUNT).min(1, COUNT).optional(),
  MARKER_SEMANTICS: z.enum(["seed", "litefs"], { error: 'Expected "seed" or "litefs".' }).optional(),
  DURABILITY: z.enum(["async", "quorum"], { error: 'Expected "async" or "quorum".' }).optional(),
  PEER_SECRET: z
    .string(TEXT)
    .min(16, { error: 'Expected at least 16 characters, as from "openssl rand -hex 32".' })
    .optional(),
  ALLOW_UNAUTHENTICATED_PEERS: z.boolean(SWITCH).optional(),
  ASSUME_FIRST_START: z.boolean(SWITCH).optional(),
  raft_adapter: z.unknown().optional(),
  RAFT_ADAPTER: z.unknown().optional(),
});

/** The dictionary as an application writes it. */
export type LiteFSSettingsDict = z.input<typeof settingsSchema>;

/** The same, checked. */
export type CheckedSettings = z.output<typeof settingsSchema>;

/** The values that the keys of the dictionary `LITEFS` have when they are left out. */
export const SETTINGS_DEFAULTS = {
  MOUNT_PATH: "/litefs",
  DATA_PATH: "/var/lib/litefs",
  DATABASE_NAME: "db.sqlite3",
  LEADER_ELECTION: "static",
  PROXY_ADDR: ":8080",
  ENABLED: true,
  RETENTION: "1h",
} as const;
