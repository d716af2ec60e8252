import { HashValue, ListValue, SetValue } from "../data/collections.ts";
import type { Value } from "../data/database.ts";
import { ReplyError } from "../data/reply-error.ts";
import { SortedSetValue } from "../data/sorted-set.ts";
import { isInt64 } from "../resp/numbers.ts";
import { MapReply, NO_ARRAY, OK, Status, Verbatim, type Reply } from "../resp/reply.ts";
import { isGroup } from "./command-table.ts";
import { command, NO_KEYS, type Command, type CommandGroup, type Host } from "./command.ts";
import { REDIS_VERSION } from "./connection.ts";
import { matcher } from "./pattern.ts";

/** Settings that clients request. The server has no persistence and no eviction. */
const SETTINGS: ReadonlyMap<string, string> = new Map([
  ["appendonly", "no"],
  ["databases", "16"],
  ["maxmemory", "0"],
  ["maxmemory-policy", "noeviction"],
  ["notify-keyspace-events", ""],
  ["save", ""],
  ["timeout", "0"],
]);

export const SERVER_COMMANDS: readonly (Command | CommandGroup)[] = [
  command("info -1 loading stale", NO_KEYS, ({ host }, words) => new Verbatim(info(host, words))),
  command("time 1 loading stale fast", NO_KEYS, ({ db }) => [
    String(Math.floor(db.now / 1_000)),
    String((db.now % 1_000) * 1_000),
  ]),
  command("role 1 noscript loading stale fast", NO_KEYS, () => ["master", 0, []]),
  // There are no replicas that could acknowledge anything.
  command("wait 3 noscript", NO_KEYS, () => 0),
  {
    ...{ name: "config", arity: -2, flags: "" },
    subcommands: [
      command("config|get -3 admin noscript loading stale", NO_KEYS, (_call, patterns) => {
        const tests = patterns.map((pattern) => matcher(pattern.toLowerCase()));
        return new MapReply([...SETTINGS].filter(([name]) => tests.some((matches) => matches(name))));
      }),
      command("config|set -4 admin noscript loading stale", NO_KEYS, (_call, [name, value]) => {
        const known = SETTINGS.get(name.toLowerCase());
        if (known === undefined)
          throw new ReplyError(`ERR Unknown option or number of arguments for CONFIG SET - '${name}'`);
        if (known !== value)
          throw new ReplyError(
            `ERR CONFIG SET failed (possibly related to argument '${name}') - can't set immutable config`,
          );
        return OK;
      }),
      command("config|resetstat 2 admin noscript loading stale", NO_KEYS, () => OK),
    ],
  },
  command("command -1 loading stale", NO_KEYS, ({ host }, words) => describeCommands(host, words)),
  {
    ...{ name: "object", arity: -2, flags: "" },
    subcommands: [
      command("object|encoding 3 readonly", [2, 2, 1], ({ db }, [key]) => encodingOf(db.find(key)?.value)),
      command("object|refcount 3 readonly", [2, 2, 1], ({ db }, [key]) => (db.find(key) === undefined ? null : 1)),
    ],
  },
  {
    ...{ name: "memory", arity: -2, flags: "" },
    subcommands: [command("memory|usage -3 readonly", [2, 2, 1], ({ db }, [key]) => sizeOf(key, db.find(key)?.value))],
  },
];

/** Sections of `INFO` that clients and scripts read. */
const SECTIONS: Readonly<Record<string, (host: Host) => readonly string[]>> = {
  Server: ({ runId, clock, startedMs }) => [
    ...[`redis_version:${REDIS_VERSION}`, "redis_mode:standalone", "os:Faultline", "arch_bits:64", "process_id:1"],
    ...[`run_id:${runId}`, "tcp_port:6379"],
    `uptime_in_seconds:${Math.floor((clock.monotonic() - startedMs) / 1_000)}`,
  ],
  Clients: ({ clients }) => [
    `connected_clients:${clients.size}`,
    `blocked_clients:${[...clients.values()].filter((client) => client.isWaiting).length}`,
  ],
  Memory: () => ["maxmemory:0", "maxmemory_policy:noeviction"],
  Persistence: () => ["loading:0", "rdb_bgsave_in_progress:0", "aof_enabled:0"],
  Replication: ({ runId }) => ["role:master", "connected_slaves:0", `master_replid:${runId}`, "master_repl_offset:0"],
  Cluster: () => ["cluster_enabled:0"],
  Keyspace: ({ databases }) =>
    [...databases].flatMap(([index, db]) => {
      if (db.size === 0) return [];
      const expires = [...db.keys()].filter(([, { until }]) => until !== Infinity).length;
      return [`db${index}:keys=${db.size},expires=${expires},avg_ttl=0`];
    }),
};

function info(host: Host, words: readonly string[]): string {
  const wanted = words.map((word) => word.toLowerCase());
  const isAll = words.length === 0 || ["all", "default", "everything"].some((name) => wanted.includes(name));
  return Object.entries(SECTIONS)
    .filter(([name]) => isAll || wanted.includes(name.toLowerCase()))
    .map(([name, lines]) => `# ${name}\r\n${lines(host).join("\r\n")}\r\n`)
    .join("\r\n");
}

function describeCommands({ commands }: Host, [subcommand, ...names]: readonly string[]): Reply {
  const all = [...commands.all].filter(({ name }) => !name.includes("|"));
  switch (subcommand?.toLowerCase()) {
    case undefined:
      return all.map(describe);
    case "count":
      return all.length;
    case "list":
      return all.map(({ name }) => name);
    case "info":
      return names.map((name) => {
        const command = all.find((one) => one.name === name.toLowerCase());
        return command === undefined ? NO_ARRAY : describe(command);
      });
    // Documentation, which clients do not need.
    case "docs":
      return new MapReply([]);
    default:
      throw new ReplyError(`ERR unknown subcommand '${subcommand ?? ""}'. Try COMMAND HELP.`);
  }
}

function describe(command: Command | CommandGroup): Reply {
  const flags = command.flags.split(" ").filter((flag) => flag !== "");
  const [first, last, step] = (isGroup(command) ? undefined : command.keys) ?? [0, 0, 0];
  return [command.name, command.arity, flags.map((flag) => new Status(flag)), first, last, step, [], [], [], []];
}

function isInteger(text: string): boolean {
  return /^(?:0|-?[1-9]\d{0,18})$/.test(text) && isInt64(BigInt(text));
}

/** Encoding that Redis would choose for the current size. */
function encodingOf(value: Value | undefined): Reply {
  if (value === undefined) return null;
  if (typeof value === "string") return isInteger(value) ? "int" : value.length <= 44 ? "embstr" : "raw";
  if (value instanceof ListValue) return "quicklist";
  if (value instanceof SetValue) return value.isIntegers ? "intset" : "hashtable";
  const texts =
    value instanceof HashValue
      ? [...value.fields].flat()
      : value instanceof SortedSetValue
        ? value.entries.map(({ member }) => member)
        : [];
  const isSmall = value.size <= 128 && texts.every((text) => text.length <= 64);
  if (value instanceof HashValue) return isSmall ? "listpack" : "hashtable";
  return value instanceof SortedSetValue ? (isSmall ? "listpack" : "skiplist") : "stream";
}

/** An estimate: the bytes themselves, and some for each element. */
function sizeOf(key: string, value: Value | undefined): Reply {
  if (value === undefined) return null;
  return 48 + key.length + (typeof value === "string" ? value.length : value.size * 64);
}
