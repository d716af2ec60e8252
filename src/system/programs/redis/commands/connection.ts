import { NOT_AN_INTEGER, ReplyError, SYNTAX } from "../data/reply-error.ts";
import { parseInteger } from "../resp/numbers.ts";
import { ErrorReply, MapReply, NO_ARRAY, OK, type Reply, Status, Verbatim } from "../resp/reply.ts";
import {
  ALL_KEYS,
  type Call,
  type Client,
  command,
  type Command,
  type CommandGroup,
  NO_KEYS,
  type Queued,
  type Words,
} from "./command.ts";
import { Options } from "./options.ts";

/** The Redis version that this server imitates. */
export const REDIS_VERSION = "7.0.15";

const FLAGS = "noscript loading stale fast no_auth allow_busy";
const CLIENT_FLAGS = "noscript loading stale";

export const CONNECTION_COMMANDS: readonly (Command | CommandGroup)[] = [
  command("ping -1 fast", NO_KEYS, ping),
  command("echo 2 loading stale fast", NO_KEYS, (_call, [text]) => text),
  command("select 2 loading stale fast", NO_KEYS, ({ host, client }, [text]) => {
    const index = parseInteger(text, NOT_AN_INTEGER);
    host.database(index);
    client.database = index;
    return OK;
  }),
  command(`auth -2 ${FLAGS}`, NO_KEYS, (_call, words) => authenticate(words)),
  command(`hello -1 ${FLAGS}`, NO_KEYS, hello),
  command(`quit -1 ${FLAGS}`, NO_KEYS, ({ client }) => {
    client.leave();
    return OK;
  }),
  command(`reset 1 ${FLAGS}`, NO_KEYS, ({ client }) => {
    client.reset();
    Object.assign(client, { version: 2, database: 0, name: "" } satisfies Partial<Client>);
    return new Status("RESET");
  }),
  {
    ...{ name: "client", arity: -2, flags: "" },
    subcommands: [
      command(`client|id 2 ${CLIENT_FLAGS}`, NO_KEYS, ({ client }) => client.id),
      command(`client|getname 2 ${CLIENT_FLAGS}`, NO_KEYS, ({ client }) => (client.name === "" ? null : client.name)),
      command(`client|setname 3 ${CLIENT_FLAGS}`, NO_KEYS, ({ client }, [name]) => {
        client.name = checkedName(name);
        return OK;
      }),
      // From a later version; clients send it and ignore an error.
      command(`client|setinfo 4 ${CLIENT_FLAGS}`, NO_KEYS, () => OK),
      command(`client|no-evict 3 ${CLIENT_FLAGS}`, NO_KEYS, () => OK),
      command(`client|info 2 ${CLIENT_FLAGS}`, NO_KEYS, ({ client }) => new Verbatim(`${describe(client)}\n`)),
      command(
        `client|list -2 ${CLIENT_FLAGS}`,
        NO_KEYS,
        ({ host }) => new Verbatim([...host.clients.values()].map((one) => `${describe(one)}\n`).join("")),
      ),
      command(`client|kill -3 ${CLIENT_FLAGS}`, NO_KEYS, (call, words) => kill(call, words)),
    ],
  },
];

function ping({ client }: Call, words: Words): Reply {
  const [text] = words as readonly string[];
  if (words.length > 1) throw new ReplyError("ERR wrong number of arguments for 'ping' command");
  if (client.isListening && client.version === 2) return ["pong", text ?? ""];
  return text ?? new Status("PONG");
}

/** There is one user, who has no password. */
function authenticate(words: readonly string[]): Reply {
  if (words.length > 2) throw new ReplyError(SYNTAX);
  if (words.length === 1)
    throw new ReplyError(
      "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?",
    );
  if (words[0] !== "default") throw new ReplyError("WRONGPASS invalid username-password pair or user is disabled.");
  return OK;
}

function hello({ client }: Call, words: readonly string[]): Reply {
  const options = new Options(words);
  let { version, name } = client;
  if (!options.isEmpty) {
    const asked = parseInteger(options.word(), "ERR Protocol version is not an integer or out of range");
    if (asked !== 2 && asked !== 3) throw new ReplyError("NOPROTO unsupported protocol version");
    version = asked;
  }
  while (!options.isEmpty) {
    if (options.takes("AUTH")) authenticate([options.word(), options.word()]);
    else if (options.takes("SETNAME")) name = checkedName(options.word());
    else throw new ReplyError(`ERR Syntax error in HELLO option '${options.word()}'`);
  }
  Object.assign(client, { version, name } satisfies Partial<Client>);
  return new MapReply([
    ["server", "redis"],
    ["version", REDIS_VERSION],
    ["proto", version],
    ["id", client.id],
    ["mode", "standalone"],
    ["role", "master"],
    ["modules", []],
  ]);
}

function checkedName(name: string): string {
  if (/[^!-~]/.test(name))
    throw new ReplyError("ERR Client names cannot contain spaces, newlines or special characters.");
  return name;
}

function describe(client: Client): string {
  const facts = {
    ...{ id: client.id, addr: client.by, name: client.name, db: client.database },
    ...{ sub: client.channels.size, psub: client.patterns.size, multi: client.isQueueing ? 0 : -1 },
    ...{ user: "default", resp: client.version },
  };
  return Object.entries(facts)
    .map(([name, value]) => `${name}=${String(value)}`)
    .join(" ");
}

function kill({ host, client: self }: Call, words: readonly string[]): Reply {
  const options = new Options(words);
  if (!options.takes("ID")) throw new ReplyError(SYNTAX);
  const client = host.clients.get(parseInteger(options.word()));
  options.end();
  if (client === self) self.leave();
  else client?.close();
  return client === undefined ? 0 : 1;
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
    return host.runInside(client, command, words);
  } catch (error) {
    if (error instanceof ReplyError) return new ErrorReply(error.message);
    throw error;
  }
}
