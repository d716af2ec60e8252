import { CATEGORIES, isInCategory } from "../access/categories.ts";
import type { User } from "../access/user.ts";
import { ReplyError, SYNTAX } from "../data/reply-error.ts";
import { MapReply, OK, type Reply, SetReply } from "../resp/reply.ts";
import { SettingError } from "../settings/values.ts";
import { isGroup } from "./command-table.ts";
import { type Call, command, type Command, type CommandGroup, NO_KEYS, type Words } from "./command.ts";

const OPEN = "noscript loading stale";
const ADMIN = `admin ${OPEN}`;

export const ACCESS_COMMANDS: readonly (Command | CommandGroup)[] = [
  command(`auth -2 ${OPEN} fast no_auth allow_busy`, NO_KEYS, (call, words) => {
    if (words.length > 2) throw new ReplyError(SYNTAX);
    if (words.length === 2) authenticate(call, words[0], words[1]);
    else if (call.host.users.find("default")?.isOpen !== true) authenticate(call, "default", words[0]);
    else
      throw new ReplyError(
        "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?",
      );
    return OK;
  }),
  {
    name: "acl",
    arity: -2,
    flags: "",
    subcommands: [
      command(`acl|whoami 2 ${OPEN}`, NO_KEYS, ({ client }) => client.user),
      command(`acl|cat -2 ${OPEN}`, NO_KEYS, listCategory),
      command(`acl|users 2 ${ADMIN}`, NO_KEYS, ({ host }) => host.users.all.map(({ name }) => name)),
      command(`acl|list 2 ${ADMIN}`, NO_KEYS, ({ host }) => host.users.all.map(formatUser)),
      command(`acl|getuser 3 ${ADMIN}`, NO_KEYS, ({ host }, [name]) => describeUser(host.users.find(name))),
      command(`acl|setuser -3 ${ADMIN}`, NO_KEYS, setUser),
      command(`acl|deluser -3 ${ADMIN}`, NO_KEYS, ({ host, client: self }, names) => {
        if (names.includes("default")) throw new ReplyError("ERR The 'default' user cannot be removed");
        for (const client of [...host.clients.values()])
          if (names.includes(client.user)) client[client === self ? "leave" : "close"]();
        return names.filter((name) => host.users.delete(name)).length;
      }),
    ],
  },
];

/** @throws {ReplyError} `WRONGPASS` */
export function authenticate({ host, client }: Call, name: string, password: string): void {
  if (host.users.find(name)?.accepts(password) !== true)
    throw host.reject(client, "WRONGPASS invalid username-password pair or user is disabled.");
  client.user = name;
  client.isAuthenticated = true;
}

/** Subscribers of channels that the user has lost are disconnected. */
function setUser({ host }: Call, [name, ...rules]: Words): Reply {
  if (/[\s\0]/.test(name)) throw new ReplyError("ERR Usernames can't contain spaces or null characters");
  try {
    const user = host.users.set(name, rules);
    for (const client of [...host.clients.values()]) {
      const { channel, pattern, shard } = client.subscriptions;
      const isPermitted =
        [...channel, ...shard].every((one) => user.mayUseChannel(one, false)) &&
        [...pattern].every((one) => user.mayUseChannel(one, true));
      if (client.user === name && !isPermitted) client.close();
    }
    return OK;
  } catch (error) {
    throw error instanceof SettingError ? new ReplyError(`ERR ${error.message}`) : error;
  }
}

function listCategory({ host }: Call, [name]: readonly string[]): Reply {
  if (name === undefined) return CATEGORIES;
  const category = name.toLowerCase();
  if (!CATEGORIES.includes(category)) throw new ReplyError(`ERR Unknown category '${name.slice(0, 128)}'`);
  return [...host.commands.all].flatMap((one) => (!isGroup(one) && isInCategory(one, category) ? one.name : []));
}

const listFlags = (user: User): string[] => [user.isEnabled ? "on" : "off", ...(user.isOpen ? ["nopass"] : [])];
const withSign = (sign: string, names: Iterable<string>): string[] => [...names].map((name) => sign + name);

function formatUser(user: User): string {
  return [
    "user",
    user.name,
    ...listFlags(user),
    ...withSign("#", user.hashes),
    ...withSign("~", user.keys.keys()),
    ...(user.channels.has("*") ? [] : ["resetchannels"]),
    ...withSign("&", user.channels.keys()),
    ...user.commands,
  ].join(" ");
}

function describeUser(user: User | undefined): Reply {
  if (user === undefined) return null;
  return new MapReply([
    ["flags", new SetReply(listFlags(user))],
    ["passwords", [...user.hashes]],
    ["commands", user.commands.join(" ")],
    ["keys", withSign("~", user.keys.keys()).join(" ")],
    ["channels", withSign("&", user.channels.keys()).join(" ")],
    ["selectors", []],
  ]);
}
