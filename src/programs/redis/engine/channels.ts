import { matcher } from "../commands/pattern.ts";
import { Push, type Reply } from "../resp/reply.ts";

/** Sharded channels have names of their own, which no pattern matches. */
export type ChannelKind = "channel" | "pattern" | "shard";

export interface Subscriber {
  readonly subscriptions: Readonly<Record<ChannelKind, Set<string>>>;
  push(message: Push): void;
}

/**
 * Subscriptions of all clients. After a failover, some clients are on an old server, which is a replica of the present one. A replica
 * receives the messages of its primary, and passes on none of its own. Each server counts only its own subscribers.
 */
export class Channels {
  readonly subscribers: Readonly<Record<ChannelKind, Map<string, Set<Subscriber>>>> = {
    channel: new Map(),
    pattern: new Map(),
    shard: new Map(),
  };
  readonly #matchers = new Map<string, (name: string) => boolean>();
  readonly #findOldServer: (client: Subscriber) => object | undefined;

  constructor(findOldServer: (client: Subscriber) => object | undefined) {
    this.#findOldServer = findOldServer;
  }

  subscribe(who: Subscriber, kind: ChannelKind, name: string): void {
    who.subscriptions[kind].add(name);
    const all = this.subscribers[kind].get(name);
    if (all !== undefined) all.add(who);
    else {
      this.subscribers[kind].set(name, new Set([who]));
      if (kind === "pattern") this.#matchers.set(name, matcher(name));
    }
  }

  unsubscribe(who: Subscriber, kind: ChannelKind, name: string): void {
    who.subscriptions[kind].delete(name);
    const all = this.subscribers[kind].get(name);
    if (all?.delete(who) !== true || all.size > 0) return;
    this.subscribers[kind].delete(name);
    if (kind === "pattern") this.#matchers.delete(name);
  }

  unsubscribeAll(who: Subscriber): void {
    for (const kind of ["channel", "pattern", "shard"] as const)
      for (const name of who.subscriptions[kind]) this.unsubscribe(who, kind, name);
  }

  /** The number of subscribers of each name on the server of this client. */
  count(asker: Subscriber, kind: ChannelKind): Map<string, number> {
    const server = this.#findOldServer(asker);
    const counts = new Map<string, number>();
    for (const [name, all] of this.subscribers[kind]) {
      const { length } = [...all].filter((subscriber) => this.#findOldServer(subscriber) === server);
      if (length > 0) counts.set(name, length);
    }
    return counts;
  }

  /** @param sender  Absent for an event of the server itself. @returns the number of receivers. */
  publish(name: string, text: string, sender?: Subscriber): number {
    const server = sender && this.#findOldServer(sender);
    let receivers = this.#send(this.subscribers.channel.get(name), ["message", name, text], server);
    for (const [pattern, matches] of this.#matchers)
      if (matches(name))
        receivers += this.#send(this.subscribers.pattern.get(pattern), ["pmessage", pattern, name, text], server);
    return receivers;
  }

  /** @returns the number of receivers. */
  publishToShard(name: string, text: string, sender: Subscriber): number {
    return this.#send(this.subscribers.shard.get(name), ["smessage", name, text], this.#findOldServer(sender));
  }

  #send(all: ReadonlySet<Subscriber> | undefined, elements: readonly Reply[], oldServer: object | undefined): number {
    let receivers = 0;
    for (const subscriber of all ?? []) {
      const isLocal = this.#findOldServer(subscriber) === oldServer;
      // A subscriber that this message drops still counts.
      if (isLocal) receivers++;
      if (isLocal || oldServer === undefined) subscriber.push(new Push(elements));
    }
    return receivers;
  }
}
