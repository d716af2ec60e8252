import { matcher } from "../commands/pattern.ts";
import { Push, type Reply } from "../resp/reply.ts";

/** Sharded channels have names of their own, which no pattern matches. */
export type ChannelKind = "channel" | "pattern" | "shard";

export interface Subscriber {
  readonly subscriptions: Readonly<Record<ChannelKind, Set<string>>>;
  push(message: Push): void;
}

/** Subscriptions of all clients. */
export class Channels {
  readonly subscribers: Readonly<Record<ChannelKind, Map<string, Set<Subscriber>>>> = {
    channel: new Map(),
    pattern: new Map(),
    shard: new Map(),
  };
  readonly #matchers = new Map<string, (name: string) => boolean>();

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

  /** @returns the number of receivers. */
  publish(name: string, text: string): number {
    let receivers = this.#send("channel", name, ["message", name, text]);
    for (const [pattern, matches] of this.#matchers)
      if (matches(name)) receivers += this.#send("pattern", pattern, ["pmessage", pattern, name, text]);
    return receivers;
  }

  /** @returns the number of receivers. */
  publishToShard(name: string, text: string): number {
    return this.#send("shard", name, ["smessage", name, text]);
  }

  #send(kind: ChannelKind, name: string, elements: readonly Reply[]): number {
    const all = this.subscribers[kind].get(name);
    if (all === undefined) return 0;
    // A subscriber that this message drops still counts.
    const { size } = all;
    for (const one of all) one.push(new Push(elements));
    return size;
  }
}
