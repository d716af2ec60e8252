import { ReplyError } from "../data/reply-error.ts";
import { findEncoding, measureKey, measureValue } from "../data/sizes.ts";
import { MapReply, NO_ARRAY, Status, Verbatim, type Reply } from "../resp/reply.ts";
import { isGroup } from "./command-table.ts";
import { type Call, type Client, command, NO_KEYS, type Command, type CommandGroup, type Host } from "./command.ts";
import { REDIS_VERSION } from "./connection.ts";

export const SERVER_COMMANDS: readonly (Command | CommandGroup)[] = [
  command("info -1 loading stale", NO_KEYS, (call, words) => new Verbatim(info(call, words))),
  command("time 1 loading stale fast", NO_KEYS, ({ db }) => [
    String(Math.floor(db.now / 1_000)),
    String((db.now % 1_000) * 1_000),
  ]),
  command("command -1 loading stale", NO_KEYS, ({ host }, words) => describeCommands(host, words)),
  {
    name: "object",
    arity: -2,
    flags: "",
    subcommands: [
      command("object|encoding 3 readonly", [2, 2, 1], ({ db }, [key]) => {
        const entry = db.find(key);
        return entry === undefined ? null : findEncoding(entry.value);
      }),
      command("object|idletime 3 readonly", [2, 2, 1], ({ db, host }, [key]) => {
        const entry = db.find(key);
        return entry === undefined ? null : Math.floor((host.clock.monotonic() - entry.usedAtMs) / 1_000);
      }),
      command("object|refcount 3 readonly", [2, 2, 1], ({ db }, [key]) => (db.find(key) === undefined ? null : 1)),
    ],
  },
  {
    name: "memory",
    arity: -2,
    flags: "",
    subcommands: [
      command("memory|usage -3 readonly", [2, 2, 1], ({ db }, [key]) => {
        const entry = db.find(key);
        return entry === undefined ? null : measureKey(key, Infinity) + measureValue(entry.value);
      }),
    ],
  },
];

/** Sections of `INFO` that clients and scripts read. */
const SECTIONS: Readonly<Record<string, (host: Host, client: Client) => readonly string[]>> = {
  Server: ({ runId, clock, startedMs, settings }) => [
    `redis_version:${REDIS_VERSION}`,
    "redis_mode:standalone",
    "os:Faultline",
    "arch_bits:64",
    "process_id:1",
    `run_id:${runId}`,
    `tcp_port:${settings.port}`,
    `uptime_in_seconds:${countSeconds(clock.wall(), clock.monotonic() - startedMs)}`,
  ],
  Clients: ({ clients }) => [
    `connected_clients:${clients.size}`,
    `blocked_clients:${[...clients.values()].filter((client) => client.isWaiting).length}`,
  ],
  Memory: ({ memory: { usedBytes }, settings }) => [
    `used_memory:${usedBytes}`,
    `used_memory_human:${(usedBytes / 1_048_576).toFixed(2)}M`,
    `maxmemory:${settings.maxmemory}`,
    `maxmemory_policy:${settings["maxmemory-policy"]}`,
  ],
  Persistence: ({ snapshots, appendLog, settings, isLoading }) => [
    `loading:${Number(isLoading)}`,
    // Clients such as ioredis wait for this long before they ask again.
    ...(isLoading ? ["loading_eta_seconds:1"] : []),
    `rdb_changes_since_last_save:${snapshots.changes}`,
    "rdb_bgsave_in_progress:0",
    `rdb_last_save_time:${Math.floor(snapshots.savedAt / 1_000)}`,
    `rdb_last_bgsave_status:${snapshots.hasFailed ? "err" : "ok"}`,
    `aof_enabled:${Number(settings.appendonly)}`,
    "aof_rewrite_in_progress:0",
    `aof_last_write_status:${appendLog.refusal === undefined ? "ok" : "err"}`,
  ],
  Stats: ({ memory, role }) => [`sync_full:${role.fullSyncs}`, `evicted_keys:${memory.evictions}`],
  Replication: ({ runId, role, settings }, client) => {
    const primary = role.findPrimary(client);
    return [
      ...(primary === undefined
        ? ["role:master"]
        : ["role:slave", `master_host:${primary.host}`, `master_port:${primary.port}`, "master_link_status:down"]),
      `connected_slaves:${settings.replicas}`,
      `master_replid:${runId}`,
      `master_replid2:${role.predecessor}`,
      "master_repl_offset:0",
    ];
  },
  Cluster: () => ["cluster_enabled:0"],
  Keyspace: ({ databases }) =>
    [...databases].flatMap(([index, db]) => {
      if (db.size === 0) return [];
      const expires = [...db.keys()].filter(([, { until }]) => until !== Infinity).length;
      return [`db${index}:keys=${db.size},expires=${expires},avg_ttl=0`];
    }),
};

function info({ host, client }: Call, words: readonly string[]): string {
  const wanted = words.map((word) => word.toLowerCase());
  const isAll = words.length === 0 || ["all", "default", "everything"].some((name) => wanted.includes(name));
  return Object.entries(SECTIONS)
    .filter(([name]) => isAll || wanted.includes(name.toLowerCase()))
    .map(([name, lines]) => `# ${name}\r\n${lines(host, client).join("\r\n")}\r\n`)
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

/** Redis subtracts two whole seconds of its wall clock. */
function countSeconds(wallMs: number, elapsedMs: number): number {
  return Math.floor(wallMs / 1_000) - Math.floor((wallMs - elapsedMs) / 1_000);
}
