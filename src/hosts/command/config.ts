import { z } from "zod";
import { findSocketOption } from "./constant-names.ts";
import { findSignal } from "./signals.ts";

export const COMMAND_DEFAULTS = { cpus: 1, preempt: 0.05 };

const absolutePath = z
  .string()
  .regex(/^(?:\/(?!\.\.?(?:\/|$))[^/]+)+$/, { error: "an absolute path, such as /opt/kafka" });

const socketOption = z.string().refine((name) => findSocketOption(name) !== undefined, {
  error: 'a socket option of Linux, such as SO_RCVLOWAT, or its level and number, such as "1 18"',
});

const id = z.int().min(0).max(0x7fff_ffff);
const permissions = z.strictObject({
  mode: z
    .string({ error: 'an octal mode in quotes, such as "0400"' })
    .regex(/^0?[0-7]{1,4}$/, { error: 'an octal mode in quotes, such as "0400"' })
    .optional(),
  uid: id.optional(),
  gid: id.optional(),
});

export const commandConfig = z.strictObject({
  folder: z
    .string()
    .min(1)
    .optional()
    .describe("The folder that the program may read as /app. Default: that of the scenario."),
  mounts: z
    .record(absolutePath, z.string().min(1))
    .optional()
    .describe("Further real files and folders that it may read, by its own path for each. They start at `folder`."),
  dockerignore: z
    .string()
    .min(1)
    .optional()
    .describe(
      "With `cwd`: a `.dockerignore`, whose files the node's copy of `folder` lacks. The path starts at `folder`. So do its patterns, unless the file lies above that.",
    ),
  links: z
    .record(absolutePath, absolutePath)
    .optional()
    .describe("Without `image`: symbolic links and their targets, such as `{ /code: /app }`."),
  volumes: z
    .array(absolutePath)
    .optional()
    .describe("Folders that exist even if the machine or its image lacks them. All files of a node outlive a restart."),
  tmpfs: z.array(absolutePath).optional().describe("With `image`: folders that are empty at each start."),
  readOnly: z
    .array(z.union([absolutePath, z.literal("/")], { error: "an absolute path, such as /etc/app" }))
    .optional()
    .describe("With `image`: paths that it cannot change. Volumes, `tmpfs` and `files` below them stay writable."),
  keepModes: z.boolean().optional().describe("With `image`: the copies of `files` have the modes of the real files."),
  permissions: z
    .record(absolutePath, permissions)
    .optional()
    .describe("With `image`: the `mode`, `uid` and `gid` of entries of `files` and `tmpfs`, by their paths."),
  sharedVolumes: z
    .record(absolutePath, z.string().min(1))
    .optional()
    .describe("With `image`: the names of [volumes that other nodes have too](images.md), by their paths."),
  groups: z
    .array(z.string().min(1))
    .optional()
    .describe("With `image`: further groups of its user, as names or numbers."),
  openStdin: z.boolean().optional().describe("Its standard input stays open, without data. Default: it is /dev/null."),
  hostname: z
    .string()
    .regex(/^\w[\w.-]{0,63}$/, { error: "a host name of at most 64 letters, digits, dots, dashes and underscores" })
    .optional()
    .describe("The name that it finds for its own machine. Default: that of the node. Others need it in `aliases`."),
  stopSignal: z
    .string()
    .refine((name) => findSignal(name) !== undefined, { error: "a signal, such as SIGINT" })
    .optional()
    .describe("The signal that asks it to stop. Default: the image's STOPSIGNAL, or SIGTERM."),
  cpus: z
    .int()
    .min(1)
    .max(32)
    .optional()
    .describe(`The number of CPU cores that it sees. Default ${COMMAND_DEFAULTS.cpus}.`),
  preempt: z
    .number()
    .min(0)
    .max(1)
    .optional()
    .describe(`The chance that another thread runs before a system call. Default ${COMMAND_DEFAULTS.preempt}.`),
  ignoreSocketOptions: z
    .array(socketOption)
    .max(100)
    .optional()
    .describe("Socket options that the simulator lacks, and that succeed without an effect, such as `SO_RCVLOWAT`."),
  hashCalls: z.boolean().optional().describe("Adds every system call to the digest, as a test of determinism."),
});

export type CommandConfig = z.infer<typeof commandConfig>;
