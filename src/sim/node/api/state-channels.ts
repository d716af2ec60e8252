import { EVENT_CHANNEL, INSTANCE_CHANNEL, type InstanceRequest } from "../../../system/ports/events.ts";
import type { Fields } from "../../../system/ports/transport.ts";
import type { NodeProcess } from "./node-process.ts";
import type { Shims } from "./shim.ts";

/** `faultline:lock` is the channel of the state `lock`. */
const PREFIX = "faultline:";

type Listener = (message: unknown, name: string) => void;

/**
 * One of Faultline's channels, returned by `node:diagnostics_channel` to the program of a node. The channel `faultline` carries the
 * events of components. On the channel of a state, a message is the state's value, or an object with `value` and further fields. In
 * production these channels have no listener, and publishing has no effect.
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
    const entries = typeof message === "object" && message !== null ? (message as Entries) : { value: message };
    if (this.name === EVENT_CHANNEL) this.#record(entries);
    else if (this.name === INSTANCE_CHANNEL) this.#number(message as InstanceRequest);
    else {
      const { value, ...fields } = entries;
      this.#record({ state: this.name.slice(PREFIX.length), value, fields });
    }
    for (const listener of this.#listeners) listener(message, this.name);
  }

  #record({ state, value, point, fields }: Entries): void {
    const { env, scheduler } = this.#process;
    const kept = toFields(fields);
    if (typeof state === "string" && isValue(value))
      scheduler.inTurn(() => env.observer.state(state, String(value), kept));
    else if (typeof point === "string") scheduler.inTurn(() => env.observer.point(point, kept));
  }

  #number(request: InstanceRequest): void {
    request.number = this.#process.env.observer.nextInstance?.(request.subject) ?? 1;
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

/** Keeps the flat values. A bigint, such as a fencing token, becomes decimal text. */
function toFields(given: unknown): Fields | undefined {
  const entries = Object.entries((given ?? {}) as Entries).flatMap(([key, value]): [string, Value][] => {
    if (typeof value === "bigint") return [[key, String(value)]];
    return isValue(value) ? [[key, value]] : [];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function isOwnChannel(name: unknown): name is string {
  return name === EVENT_CHANNEL || name === INSTANCE_CHANNEL || (typeof name === "string" && name.startsWith(PREFIX));
}

/** Channels that record states and events of the node. All others are Node's. */
export function stateChannels(process: NodeProcess): Shims {
  const channels = new Map<string, StateChannel>();
  const own = (name: unknown): StateChannel | undefined => {
    if (!isOwnChannel(name)) return undefined;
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
