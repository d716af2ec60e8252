import type { ChannelKind } from "../engine/channels.ts";
import { Push, Several, type Reply } from "../resp/reply.ts";
import { ALL_KEYS, command, NO_KEYS, ONE_KEY, type Client, type Command, type CommandGroup } from "./command.ts";
import { matcher } from "./pattern.ts";

const FLAGS = "pubsub noscript loading stale";
const QUERY = "pubsub loading stale";

export const PUBLISHING_COMMANDS: readonly (Command | CommandGroup)[] = [
  command(`publish 3 ${QUERY} fast`, NO_KEYS, ({ host, client }, [name, text]) =>
    host.channels.publish(name, text, client),
  ),
  command(`spublish 3 ${QUERY} fast`, ONE_KEY, ({ host, client }, [name, text]) =>
    host.channels.publishToShard(name, text, client),
  ),
  ...createSubscriptionCommands("", "channel"),
  ...createSubscriptionCommands("p", "pattern"),
  ...createSubscriptionCommands("s", "shard"),
  {
    name: "pubsub",
    arity: -2,
    flags: "",
    subcommands: [
      ...createQueries("", "channel"),
      ...createQueries("shard", "shard"),
      command(`pubsub|numpat 2 ${QUERY}`, NO_KEYS, ({ host, client }) => host.channels.count(client, "pattern").size),
    ],
  },
];

function createSubscriptionCommands(prefix: string, kind: ChannelKind): Command[] {
  const keys = kind === "shard" ? ALL_KEYS : NO_KEYS;
  // Each channel gets its own reply.
  const confirm = ({ subscriptions: { channel, pattern, shard } }: Client, what: string, name: string | null): Push =>
    new Push([prefix + what, name, kind === "shard" ? shard.size : channel.size + pattern.size]);
  return [
    command(`${prefix}subscribe -2 ${FLAGS}`, keys, ({ host, client }, names) => {
      const replies = names.map((name) => {
        host.channels.subscribe(client, kind, name);
        return confirm(client, "subscribe", name);
      });
      return new Several(replies);
    }),
    command(`${prefix}unsubscribe -1 ${FLAGS}`, keys, ({ host, client }, given) => {
      const names = given.length > 0 ? given : [...client.subscriptions[kind]];
      if (names.length === 0) return confirm(client, "unsubscribe", null);
      const replies = names.map((name) => {
        host.channels.unsubscribe(client, kind, name);
        return confirm(client, "unsubscribe", name);
      });
      return new Several(replies);
    }),
  ];
}

function createQueries(prefix: string, kind: ChannelKind): Command[] {
  return [
    command(`pubsub|${prefix}channels -2 ${QUERY}`, NO_KEYS, ({ host, client }, words) => {
      const [pattern = "*"] = words as readonly string[];
      return [...host.channels.count(client, kind).keys()].filter(matcher(pattern));
    }),
    command(`pubsub|${prefix}numsub -2 ${QUERY}`, NO_KEYS, ({ host, client }, names) => {
      const counts = host.channels.count(client, kind);
      return names.flatMap((name): Reply[] => [name, counts.get(name) ?? 0]);
    }),
  ];
}
