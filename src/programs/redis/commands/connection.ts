import { NOT_AN_INTEGER, ReplyError } from "../data/reply-error.ts";
import { admitQueued } from "../engine/admission.ts";
import { parseInteger } from "../resp/numbers.ts";
import { ErrorReply, MapReply, NO_ARRAY, OK, type Reply, Status } from "../resp/reply.ts";
import { authenticate } from "./access.ts";
import { checkName } from "./clients.ts";
import {
  ALL_KEYS,
  type Call,
  type Client,
  command,
  type Command,
  NO_KEYS,
  type Queued,
  type Words,
} from "./command.ts";
import { Options } from "./options.ts";

/** The Redis version that this server imitates. */
export const REDIS_VERSION = "7.0.15";

const FLAGS = "noscript loading stale fast no_auth allow_busy";

export const CONNECTION_COMMANDS: readonly Command[] = [
  command("ping -1 fast", NO_KEYS, ping),
  command("echo 2 loading stale fast", NO_KEYS, (_call, [text]) => text),
  command("select 2 loading stale fast", NO_KEYS, ({ host, client }, [text]) => {
    const index = parseInteger(text, NOT_AN_INTEGER);
    host.database(index);
    client.database = index;
    return OK;
  }),
  command(`hello -1 ${FLAGS}`, NO_KEYS, hello),
  command(`quit -1 ${FLAGS}`, NO_KEYS, ({ client }) => {
    client.leave();
    return OK;
  }),
  command(`reset 1 ${FLAGS}`, NO_KEYS, ({ host, client }) => {
    client.reset();
    Object.assign(client, { version: 2, database: 0, name: "", user: "default" } satisfies Partial<Client>);
    client.isAuthenticated = client.isTrusted || host.users.isOpen;
    return new Status("RESET");
  }),
];

function ping({ client }: Call, words: Words): Reply {
  const [text] = words as readonly string[];
  if (words.length > 1) throw new ReplyError("ERR wrong number of arguments for 'ping' command");
  if (client.isListening && client.version === 2) return ["pong", text ?? ""];
  return text ?? new Status("PONG");
}

function hello(call: Call, words: readonly string[]): Reply {
  const { host, client } = call;
  const options = new Options(words);
  let { version, name } = client;
  if (!options.isEmpty) {
    const asked = parseInteger(options.word(), "ERR Protocol version is not an integer or out of range");
    if (asked !== 2 && asked !== 3) throw new ReplyError("NOPROTO unsupported protocol version");
    version = asked;
  }
  while (!options.isEmpty) {
    if (options.takes("AUTH")) authenticate(call, options.word(), options.word());
    else if (options.takes("SETNAME")) name = checkName(options.word());
    else throw new ReplyError(`ERR Syntax error in HELLO option '${options.word()}'`);
  }
  if (!client.isAuthenticated)
    throw host.reject(
      client,
      "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time",
    );
  Object.assign(client, { version, name } satisfies Partial<Client>);
  return new MapReply([
    ["server", "redis"],
    ["version", REDIS_VERSION],
    ["proto", version],
    ["id", client.id],
    ["mode", "standalone"],
    ["role", host.role.findPrimary(client) === undefined ? "master" : "replica"],
    ["modules", []],
  ]);
}

const TRANSACTION_FLAGS = "noscript loading stale fast allow_busy";

export const TRANSACTION_COMMANDS: readonly Command[] = [
  command(`multi 1 ${TRANSACTION_FLAGS}`, NO_KEYS, ({ client }) => {
    if (client.isQueueing) throw new ReplyError("ERR MULTI calls can not be nested");
    client.begin();
    return OK;
  }),
  command("exec 1 noscript loading stale skip_slowlog", NO_KEYS, execute),
  command(`discard 1 ${TRANSACTION_FLAGS}`, NO_KEYS, ({ client, host }) => {
    if (!client.isQueueing) throw new ReplyError("ERR DISCARD without MULTI");
    client.takeQueue();
    host.unwatch(client);
    return OK;
  }),
  command(`watch -2 ${TRANSACTION_FLAGS}`, ALL_KEYS, ({ client, host, db }, keys) => {
    if (client.isQueueing) throw new ReplyError("ERR WATCH inside MULTI is not allowed");
    for (const key of keys) {
      // Expires the key now if it is due, so that this does not count as a watched change.
      db.find(key);
      host.watch(client, key);
    }
    return OK;
  }),
  command(`unwatch 1 ${TRANSACTION_FLAGS}`, NO_KEYS, ({ client, host }) => {
    host.unwatch(client);
    return OK;
  }),
];

function execute({ client, host }: Call): Reply {
  if (!client.isQueueing) throw new ReplyError("ERR EXEC without MULTI");
  const queue = client.takeQueue();
  for (const db of host.databases.values()) db.sweep();
  const { isWatchDirty } = client;
  host.unwatch(client);
  if (queue === undefined) throw new ReplyError("EXECABORT Transaction discarded because of previous errors.");
  return isWatchDirty ? NO_ARRAY : queue.map((queued) => answerTo(queued, client, host));
}

function answerTo({ command, words }: Queued, client: Call["client"], host: Call["host"]): Reply {
  try {
    admitQueued(host, client, command, words);
    return host.runInside(client, command, words);
  } catch (error) {
    if (error instanceof ReplyError) return new ErrorReply(error.message);
    throw error;
  }
}
