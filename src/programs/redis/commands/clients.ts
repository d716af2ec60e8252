import { NOT_AN_INTEGER, ReplyError, SYNTAX } from "../data/reply-error.ts";
import { parseInteger } from "../resp/numbers.ts";
import { ErrorReply, OK, type Reply, Verbatim } from "../resp/reply.ts";
import { type Call, type Client, command, type CommandGroup, type Host, NO_KEYS, type Words } from "./command.ts";
import { Options, parseTimeoutMs } from "./options.ts";

const OPEN = "noscript loading stale";
const ADMIN = `admin ${OPEN}`;

export const CLIENT_COMMAND: CommandGroup = {
  name: "client",
  arity: -2,
  flags: "",
  subcommands: [
    command(`client|id 2 ${OPEN}`, NO_KEYS, ({ client }) => client.id),
    command(`client|getname 2 ${OPEN}`, NO_KEYS, ({ client }) => (client.name === "" ? null : client.name)),
    command(`client|setname 3 ${OPEN}`, NO_KEYS, ({ client }, [name]) => {
      client.name = checkName(name);
      return OK;
    }),
    // From a later version; clients send it, also before they authenticate, and ignore an error.
    command(`client|setinfo 4 ${OPEN} no_auth`, NO_KEYS, () => OK),
    command(`client|no-evict 3 ${ADMIN}`, NO_KEYS, () => OK),
    command(`client|info 2 ${OPEN}`, NO_KEYS, ({ host, client }) => describe(host, [client])),
    command(`client|list -2 ${ADMIN}`, NO_KEYS, list),
    command(`client|kill -3 ${ADMIN}`, NO_KEYS, kill),
    command(`client|unblock -3 ${ADMIN}`, NO_KEYS, ({ host }, [id, ...rest]) => {
      const options = new Options(rest);
      const isError = options.oneOf("TIMEOUT", "ERROR") === "ERROR";
      if (!options.isEmpty) throw new ReplyError("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
      const client = host.clients.get(parseInteger(id, NOT_AN_INTEGER));
      if (client?.isWaiting !== true) return 0;
      client.unblock(isError ? new ErrorReply("UNBLOCKED client unblocked via CLIENT UNBLOCK") : undefined);
      return 1;
    }),
    command(`client|pause -3 ${ADMIN}`, NO_KEYS, ({ host }, [time, ...rest]) => {
      const options = new Options(rest);
      const isWritesOnly = options.oneOf("WRITE", "ALL") === "WRITE";
      if (!options.isEmpty) throw new ReplyError("ERR CLIENT PAUSE mode must be WRITE or ALL");
      host.pause.begin(parseTimeoutMs(time), isWritesOnly ? "write" : "all");
      return OK;
    }),
    command(`client|unpause 2 ${ADMIN}`, NO_KEYS, ({ host }) => {
      host.pause.end();
      return OK;
    }),
  ],
};

/** @throws {ReplyError} */
export function checkName(name: string): string {
  if (/[^!-~]/.test(name))
    throw new ReplyError("ERR Client names cannot contain spaces, newlines or special characters.");
  return name;
}

type Filter = (client: Client) => boolean;

/** The server has no clients of the types for replication. */
function parseType(text: string): Filter {
  const type = text.toLowerCase();
  if (!["normal", "pubsub", "master", "replica", "slave"].includes(type))
    throw new ReplyError(`ERR Unknown client type '${text}'`);
  return (client) => type === (client.isListening ? "pubsub" : "normal");
}

function list({ host }: Call, words: Words): Reply {
  const options = new Options(words);
  if (words.length > 1 && options.takes("ID")) {
    const ids = options.rest.map((id) => parseInteger(id, "ERR Invalid client ID"));
    return describe(
      host,
      ids.flatMap((id) => host.clients.get(id) ?? []),
    );
  }
  const filter = options.takes("TYPE") ? parseType(options.word()) : () => true;
  options.end();
  return describe(host, [...host.clients.values()].filter(filter));
}

function describe({ clock }: Host, clients: readonly Client[]): Reply {
  const secondsSince = (ms: number): number => Math.floor((clock.monotonic() - ms) / 1_000);
  const lines = clients.map((client) => {
    const { channel, pattern, shard } = client.subscriptions;
    const flags = `${client.isListening ? "P" : ""}${client.isQueueing ? "x" : ""}${client.isWaiting ? "b" : ""}`;
    const facts = {
      id: client.id,
      addr: client.address,
      name: client.name,
      age: secondsSince(client.openedMs),
      idle: secondsSince(client.activeMs),
      flags: flags || "N",
      db: client.database,
      sub: channel.size,
      psub: pattern.size,
      ssub: shard.size,
      multi: client.isQueueing ? 0 : -1,
      qbuf: client.unreadBytes,
      omem: client.unsentBytes,
      user: client.user,
      resp: client.version,
    };
    return Object.entries(facts).map(([name, value]) => `${name}=${value}`);
  });
  return new Verbatim(lines.map((line) => `${line.join(" ")}\n`).join(""));
}

function kill({ host, client: self }: Call, words: Words): Reply {
  const isOldForm = words.length === 1;
  const options = new Options(isOldForm ? ["ADDR", words[0], "SKIPME", "no"] : words);
  const filters: Filter[] = [];
  let isSelfSkipped = true;
  while (!options.isEmpty) {
    const name = options.oneOf("ID", "TYPE", "USER", "ADDR", "SKIPME");
    if (name === undefined) throw new ReplyError(SYNTAX);
    const value = options.word();
    if (name === "TYPE") filters.push(parseType(value));
    else if (name === "ADDR") filters.push(({ address }) => address === value);
    else if (name === "USER") {
      if (host.users.find(value) === undefined) throw new ReplyError(`ERR No such user '${value}'`);
      filters.push(({ user }) => user === value);
    } else if (name === "ID") {
      if (!/^[1-9]\d*$/.test(value)) throw new ReplyError("ERR client-id should be greater than 0");
      filters.push(({ id }) => id === Number(value));
    } else if (/^(?:yes|no)$/i.test(value)) isSelfSkipped = value.toLowerCase() === "yes";
    else throw new ReplyError(SYNTAX);
  }
  const victims = [...host.clients.values()].filter(
    (client) => !(isSelfSkipped && client === self) && filters.every((matches) => matches(client)),
  );
  for (const client of victims) client[client === self ? "leave" : "close"]();
  if (!isOldForm) return victims.length;
  if (victims.length === 0) throw new ReplyError("ERR No such client");
  return OK;
}
