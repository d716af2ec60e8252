import type { NodeProcess } from "./node-process.ts";
import { isOwnChannel, PublishedEvents } from "./published.ts";
import type { Shims } from "./shim.ts";
import { EVENT_CHANNEL } from "../../../ports/events.ts";
import { sandbox } from "../patches/sandbox.ts";

type Listener = (message: unknown, name: string) => void;

/**
 * One of Faultline's channels, returned by `node:diagnostics_channel` to the program of a node. In production these channels have no
 * listener, and publishing has no effect.
 */
class StateChannel {
  readonly name: string;
  readonly hasSubscribers = true;
  readonly #record: (channel: string, message: unknown) => void;
  readonly #listeners: Listener[] = [];

  constructor(name: string, record: (channel: string, message: unknown) => void) {
    this.name = name;
    this.#record = record;
  }

  publish(message: unknown): void {
    this.#record(this.name, message);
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

function createRecorder(process: NodeProcess): (channel: string, message: unknown) => void {
  const inTurn = (record: () => void): void => {
    const event: { isRecorded: boolean; follow?: ((record: () => void) => void) | undefined } = { isRecorded: false };
    process.scheduler.inTurn(() => {
      event.isRecorded = true;
      if (event.follow === undefined) record();
      else event.follow(record);
    });
    if (!event.isRecorded) event.follow = process.contexts.watcher?.followHeldEvent();
  };
  /** False for the events of components. */
  let isOwnState = false;
  const events = new PublishedEvents({
    state(key, value, fields) {
      inTurn(() => process.env.observer.state(key, value, fields));
      if (isOwnState) sandbox.author?.onOwnState(key, value);
    },
    point: (point, fields) => inTurn(() => process.env.observer.point(point, fields)),
    nextInstance: (subject) => process.env.observer.nextInstance?.(subject) ?? 1,
  });
  return (channel, message) => {
    isOwnState = channel !== EVENT_CHANNEL;
    events.record(channel, message);
  };
}

/** Channels that record states and events of the node. All others are Node's. */
export function stateChannels(process: NodeProcess): Shims {
  const channels = new Map<string, StateChannel>();
  const record = createRecorder(process);
  const own = (name: unknown): StateChannel | undefined => {
    if (!isOwnChannel(name)) return undefined;
    let channel = channels.get(name);
    if (channel === undefined) channels.set(name, (channel = new StateChannel(name, record)));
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
