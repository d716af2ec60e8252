import type { NodeProcess } from "./node-process.ts";
import type { Shims } from "./shim.ts";

/** `faultline:lock` is the channel of the state `lock`. */
const PREFIX = "faultline:";

type Listener = (message: unknown, name: string) => void;

/**
 * Channel for one state, returned by `node:diagnostics_channel` to the program of a node. A message is the state's
 * value, or an object with `value` and further fields. In production the channel has no listener, and publishing has
 * no effect.
 */
class StateChannel {
  readonly name: string;
  readonly hasSubscribers = true;
  readonly #process: NodeProcess;
  readonly #listeners: Listener[] = [];

  constructor(name: string, process: NodeProcess) {
    this.name = name;
    this.#process = process;
  }

  publish(message: unknown): void {
    const { value, ...fields } =
      typeof message === "object" && message !== null ? (message as Entries) : { value: message };
    if (isValue(value)) {
      const own = Object.entries(fields).filter((entry): entry is [string, Value] => isValue(entry[1]));
      const { observer } = this.#process.env;
      const kept = own.length === 0 ? undefined : Object.fromEntries(own);
      this.#process.scheduler.inTurn(() => observer.state(this.name.slice(PREFIX.length), String(value), kept));
    }
    for (const listener of this.#listeners) listener(message, this.name);
  }

  subscribe(listener: Listener): void {
    this.#listeners.push(listener);
  }

  unsubscribe(listener: Listener): boolean {
    const place = this.#listeners.indexOf(listener);
    if (place >= 0) this.#listeners.splice(place, 1);
    return place >= 0;
  }
}

type Value = string | number | boolean;
type Entries = Readonly<Record<string, unknown>>;

function isValue(value: unknown): value is Value {
  return ["string", "number", "boolean"].includes(typeof value);
}

/** Channels that record states of the node. All others are Node's. */
export function stateChannels(process: NodeProcess): Shims {
  const channels = new Map<string, StateChannel>();
  const own = (name: unknown): StateChannel | undefined => {
    if (typeof name !== "string" || !name.startsWith(PREFIX)) return undefined;
    let channel = channels.get(name);
    if (channel === undefined) channels.set(name, (channel = new StateChannel(name, process)));
    return channel;
  };
  return {
    "node:diagnostics_channel.channel": (args, original) => own(args[0]) ?? original(...args),
    "node:diagnostics_channel.subscribe": (args, original) => {
      const channel = own(args[0]);
      if (channel === undefined) return original(...args);
      channel.subscribe(args[1] as Listener);
      return undefined;
    },
    "node:diagnostics_channel.unsubscribe": (args, original) =>
      own(args[0])?.unsubscribe(args[1] as Listener) ?? original(...args),
  };
}
