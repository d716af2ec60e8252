import { Push, Several, type Reply } from "../resp/reply.ts";
import { command, NO_KEYS, type Call, type Client, type Command, type CommandGroup } from "./command.ts";
import { matcher } from "./pattern.ts";

const FLAGS = "pubsub noscript loading stale";

export const PUBLISHING_COMMANDS: readonly (Command | CommandGroup)[] = [
  command("publish 3 pubsub loading stale fast", NO_KEYS, ({ host }, [name, text]) =>
    host.channels.publish(name, text),
  ),
  command(`subscribe -2 ${FLAGS}`, NO_KEYS, ({ host, client }, names) => {
    const told = names.map((name) => {
      if (!client.channels.has(name)) host.channels.subscribe(client, name);
      client.channels.add(name);
      return notice(client, "subscribe", name);
    });
    return new Several(told);
  }),
  command(`psubscribe -2 ${FLAGS}`, NO_KEYS, ({ host, client }, patterns) => {
    const told = patterns.map((pattern) => {
      if (!client.patterns.has(pattern)) host.channels.subscribePattern(client, pattern);
      client.patterns.add(pattern);
      return notice(client, "psubscribe", pattern);
    });
    return new Several(told);
  }),
  command(`unsubscribe -1 ${FLAGS}`, NO_KEYS, (call, names) => leave(call, names, "unsubscribe")),
  command(`punsubscribe -1 ${FLAGS}`, NO_KEYS, (call, patterns) => leave(call, patterns, "punsubscribe")),
  {
    ...{ name: "pubsub", arity: -2, flags: "" },
    subcommands: [
      command("pubsub|channels -2 pubsub loading stale", NO_KEYS, ({ host }, words) => {
        const [pattern = "*"] = words as readonly string[];
        return [...host.channels.names.keys()].filter(matcher(pattern));
      }),
      command("pubsub|numsub -2 pubsub loading stale", NO_KEYS, ({ host }, names) =>
        names.flatMap((name): Reply[] => [name, host.channels.names.get(name)?.size ?? 0]),
      ),
      command("pubsub|numpat 2 pubsub loading stale", NO_KEYS, ({ host }) => host.channels.patterns.size),
    ],
  },
];

/** Each channel gets its own reply. */
function notice(client: Client, what: string, name: string | null): Push {
  return new Push([what, name, client.channels.size + client.patterns.size]);
}

function leave({ host, client }: Call, given: readonly string[], what: "unsubscribe" | "punsubscribe"): Reply {
  const own = what === "unsubscribe" ? client.channels : client.patterns;
  const names = given.length > 0 ? given : [...own];
  if (names.length === 0) return notice(client, what, null);
  const told = names.map((name) => {
    own.delete(name);
    if (what === "unsubscribe") host.channels.unsubscribe(client, name);
    else host.channels.unsubscribePattern(client, name);
    return notice(client, what, name);
  });
  return new Several(told);
}
