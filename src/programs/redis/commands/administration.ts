import { ProcessExit } from "../../../ports/errors.ts";
import { NOT_AN_INTEGER, ReplyError, SYNTAX } from "../data/reply-error.ts";
import { Wait } from "../engine/waiting.ts";
import { parseInteger } from "../resp/numbers.ts";
import { MapReply, OK, type Reply, Status } from "../resp/reply.ts";
import { formatSetting, isImmutable, isSettingName, SETTING_NAMES, withSetting } from "../settings/settings.ts";
import { SettingError } from "../settings/values.ts";
import { type Call, command, type Command, type CommandGroup, NO_KEYS, type Words } from "./command.ts";
import { Options, parseTimeoutMs } from "./options.ts";
import { matcher } from "./pattern.ts";

const CONFIG = "admin noscript loading stale";
const ADMIN = "admin noscript no_async_loading";

/** Commands of operators: settings, persistence and the role of the server. */
export const ADMINISTRATION_COMMANDS: readonly (Command | CommandGroup)[] = [
  {
    name: "config",
    arity: -2,
    flags: "",
    subcommands: [
      command(`config|get -3 ${CONFIG}`, NO_KEYS, ({ host }, patterns) => {
        const tests = patterns.map((pattern) => matcher(pattern.toLowerCase()));
        const names = SETTING_NAMES.filter((name) => tests.some((matches) => matches(name)));
        return new MapReply(names.map((name) => [name, formatSetting(host.settings, name)]));
      }),
      command(`config|set -4 ${CONFIG}`, NO_KEYS, configure),
      command(`config|resetstat 2 ${CONFIG}`, NO_KEYS, ({ host }) => {
        host.memory.evictions = 0;
        return OK;
      }),
    ],
  },

  command(`save 1 ${ADMIN} no_multi`, NO_KEYS, ({ host }) => {
    if (!host.snapshots.save()) throw new ReplyError("ERR");
    return OK;
  }),
  command(`bgsave -1 ${ADMIN}`, NO_KEYS, ({ host }, words) => {
    const options = new Options(words);
    options.takes("SCHEDULE");
    options.end();
    host.snapshots.save();
    return new Status("Background saving started");
  }),
  command(`bgrewriteaof 1 ${ADMIN}`, NO_KEYS, ({ host }) => {
    host.appendLog.rewrite();
    return new Status("Background append only file rewriting started");
  }),
  command("lastsave 1 loading stale fast", NO_KEYS, ({ host }) => Math.floor(host.snapshots.savedAt / 1_000)),
  command(`shutdown -1 ${CONFIG} no_multi allow_busy`, NO_KEYS, ({ host }, words) => {
    const options = new Options(words);
    const chosen = new Set<string>();
    for (let name; (name = options.oneOf("SAVE", "NOSAVE", "NOW", "FORCE")) !== undefined;) chosen.add(name);
    if (!options.isEmpty || (chosen.has("SAVE") && chosen.has("NOSAVE"))) throw new ReplyError(SYNTAX);
    const isSaved = host.persist(chosen.has("NOSAVE") ? false : chosen.has("SAVE") || undefined);
    if (isSaved || chosen.has("FORCE")) throw new ProcessExit(0);
    throw new ReplyError("ERR Errors trying to SHUTDOWN. Check logs.");
  }),

  command(`replicaof 3 ${ADMIN} stale`, NO_KEYS, follow),
  command(`slaveof 3 ${ADMIN} stale`, NO_KEYS, follow),
  command("role 1 noscript loading stale fast", NO_KEYS, ({ host, client }) => {
    const primary = host.role.findPrimary(client);
    return primary === undefined ? ["master", 0, []] : ["slave", primary.host, primary.port, "connect", -1];
  }),
  // The replicas exist only as a number. What they have confirmed survives a failover.
  command("wait 3 noscript", NO_KEYS, ({ host, client }, [count, time]) => {
    if (host.role.findPrimary(client) !== undefined)
      throw new ReplyError(
        "ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica is configured to be writable (which is not the default) writes to replicas are just local and are not propagated.",
      );
    const replicas = parseInteger(count, NOT_AN_INTEGER);
    const timeoutMs = parseTimeoutMs(time);
    const connected = host.settings.replicas;
    if (connected > 0) for (const db of host.databases.values()) db.clearJournal();
    return replicas <= connected ? connected : new Wait({ timeoutMs, late: connected });
  }),
  command("cluster -2", NO_KEYS, ({ host }, [name]) => {
    host.reportUnknown(`cluster ${name.toLowerCase()}`);
    throw new ReplyError("ERR This instance has cluster support disabled");
  }),
];

/** Changes all the given settings, or none. */
function configure({ host }: Call, words: Words): Reply {
  if (words.length % 2 !== 0) throw new ReplyError(SYNTAX);
  let { settings } = host;
  const seen = new Set<string>();
  for (let i = 0; i < words.length; i += 2) {
    const [written = "", value = ""] = words.slice(i, i + 2);
    const name = written.toLowerCase();
    if (!isSettingName(name)) {
      host.reportUnknown(`config set ${name}`);
      throw new ReplyError(`ERR Unknown option or number of arguments for CONFIG SET - '${written}'`);
    }
    try {
      if (isImmutable(name)) throw new SettingError("can't set immutable config");
      if (seen.has(name)) throw new SettingError("duplicate parameter");
      seen.add(name);
      settings = withSetting(settings, name, value);
    } catch (error) {
      if (!(error instanceof SettingError)) throw error;
      throw new ReplyError(`ERR CONFIG SET failed (possibly related to argument '${written}') - ${error.message}`);
    }
  }
  host.configure(settings);
  return OK;
}

function follow({ host, client }: Call, [name, text]: Words): Reply {
  if (name.toLowerCase() === "no" && text.toLowerCase() === "one") {
    host.role.promote();
    return OK;
  }
  const port = parseInteger(text, "ERR Invalid master port");
  if (port < 0 || port > 65_535) throw new ReplyError("ERR Invalid master port");
  const old = host.role.findPrimary(client);
  if (old?.host === name && old.port === port) return new Status("OK Already connected to specified master");
  host.observer.point("redis.replicaof", { host: name, port });
  host.role.demote({ host: name, port }, "all");
  return OK;
}
