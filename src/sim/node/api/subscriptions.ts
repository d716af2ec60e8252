// The channels of `node:diagnostics_channel` are shared by all processes and runs. A subscriber hears only its own process, and ends with it.

import type { Channel } from "node:diagnostics_channel";
import { sandbox } from "../patches/sandbox.ts";
import type { NodeProcess } from "./node-process.ts";
import type { Shims } from "./shim.ts";

type Listener = (message: unknown, name: string | symbol) => void;

interface Subscription {
  readonly channel: Channel;
  readonly listener: unknown;
  readonly filtered: Listener;
}

export function subscriptions(process: NodeProcess): Shims {
  const open = new Set<Subscription>();
  process.onEnd.push(() => {
    for (const { channel, filtered } of open) process.outside(() => channel.unsubscribe(filtered));
  });
  return {
    "node:diagnostics_channel.Channel.subscribe": ([listener], original, self) => {
      // Node.js rejects it.
      if (typeof listener !== "function") return Reflect.apply(original, self, [listener]);
      const owner = sandbox.shims;
      const filtered: Listener = (message, name) => {
        if (sandbox.node !== undefined && sandbox.shims === owner) (listener as Listener)(message, name);
      };
      open.add({ channel: self as Channel, listener, filtered });
      return Reflect.apply(original, self, [filtered]);
    },
    "node:diagnostics_channel.Channel.unsubscribe": ([listener], original, self) => {
      const found = open.values().find((known) => known.channel === self && known.listener === listener);
      if (found !== undefined) open.delete(found);
      return Reflect.apply(original, self, [found?.filtered ?? listener]);
    },
  };
}
