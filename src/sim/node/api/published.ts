// The meaning of what a program publishes on Faultline's channels of `node:diagnostics_channel`, in a simulated or a live process.
import { inspect } from "node:util";
import { isObject } from "../../../data/read-safely.ts";
import { HASHED_ENTRIES_MAX, encodeData, SHAPE_FIELD } from "../../../data/state-data.ts";
import { EVENT_CHANNEL, INSTANCE_CHANNEL, type InstanceRequest } from "../../../ports/events.ts";
import type { Observer } from "../../../ports/observer.ts";
import type { Fields } from "../../../ports/transport.ts";
import { EventCheck, isValue } from "./event-check.ts";

/** `faultline:lock` is the channel of the state `lock`. */
const PREFIX = "faultline:";
/** An expected form can have the name of a lock in it, of which a program may have thousands. */
const REPORTS_MAX = 3;

type Value = string | number | boolean;
type Entries = Readonly<Record<string, unknown>>;

export function isOwnChannel(name: unknown): name is string {
  return name === EVENT_CHANNEL || name === INSTANCE_CHANNEL || (typeof name === "string" && name.startsWith(PREFIX));
}

/** Records what one process publishes. */
export class PublishedEvents {
  readonly #observer: Pick<Observer, "state" | "point" | "nextInstance">;
  readonly #check = new EventCheck();
  /** The expected forms that were reported. */
  readonly #reported = new Set<string>();

  constructor(observer: Pick<Observer, "state" | "point" | "nextInstance">) {
    this.#observer = observer;
  }

  /**
   * The channel `faultline` carries the events of components. On the channel of a state, a message is the state's value, or an object
   * with `value` and further fields. A value may be an object, a list, a Map or a Set.
   *
   * An event that no rule can read is recorded like any other, because a scenario may wait for it. The point `event.unreadable`
   * comes before the first one of its kind, and gives the run a warning.
   */
  record(channel: string, message: unknown): void {
    const observer = this.#observer;
    const entries = typeof message === "object" && message !== null ? (message as Entries) : { value: message };
    if (channel === INSTANCE_CHANNEL) {
      if (typeof entries["subject"] !== "string") return this.#report(channel, message, "{ subject, number: 1 }");
      const request = message as InstanceRequest;
      request.number = observer.nextInstance?.(request.subject) ?? 1;
      return;
    }
    const expected = channel === EVENT_CHANNEL ? this.#check.findExpected(message) : undefined;
    if (expected !== undefined) this.#report(channel, message, expected);
    const { state, value, point, fields } = channel === EVENT_CHANNEL ? entries : toStateEvent(channel, entries);
    const kept = toFields(fields);
    if (typeof state === "string" && isValue(value)) observer.state(state, String(value), kept);
    else if (typeof point === "string") observer.point(point, kept);
    else if (channel !== EVENT_CHANNEL && isObject(value)) {
      const data = encodeData(value);
      if (data === undefined) this.#report(channel, message, `data with at most ${HASHED_ENTRIES_MAX} entries`);
      else observer.state(state as string, data.text, { ...kept, [SHAPE_FIELD]: data.shape });
    }
  }

  #report(channel: string, message: unknown, expected: string): void {
    if (this.#reported.has(expected) || this.#reported.size >= REPORTS_MAX) return;
    this.#reported.add(expected);
    const event = inspect(message, { breakLength: Infinity, compact: true, maxStringLength: 80, maxArrayLength: 5 });
    this.#observer.point("event.unreadable", { channel, event, expected });
  }
}

function toStateEvent(channel: string, message: Entries): Entries {
  const state = channel.slice(PREFIX.length);
  if (!("value" in message)) return { state, value: message };
  const { value, ...fields } = message;
  return { state, value, fields };
}

/** Keeps the flat values. A bigint, such as a fencing token, becomes decimal text. */
function toFields(given: unknown): Fields | undefined {
  const entries = (given ?? {}) as Entries;
  let fields: Record<string, Value> | undefined;
  for (const key of Object.keys(entries)) {
    const value = entries[key];
    const kept = typeof value === "bigint" ? String(value) : value;
    if (!isValue(kept)) continue;
    // An assignment would ignore this key.
    if (key === "__proto__") fields = { ...fields, [key]: kept };
    else (fields ??= {})[key] = kept;
  }
  return fields;
}
