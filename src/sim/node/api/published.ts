// The meaning of what a program publishes on Faultline's channels of `node:diagnostics_channel`, in a simulated or a live process.
import { EVENT_CHANNEL, INSTANCE_CHANNEL, type InstanceRequest } from "../../../system/ports/events.ts";
import type { Observer } from "../../../system/ports/observer.ts";
import type { Fields } from "../../../system/ports/transport.ts";

/** `faultline:lock` is the channel of the state `lock`. */
const PREFIX = "faultline:";

type Value = string | number | boolean;
type Entries = Readonly<Record<string, unknown>>;

export function isOwnChannel(name: unknown): name is string {
  return name === EVENT_CHANNEL || name === INSTANCE_CHANNEL || (typeof name === "string" && name.startsWith(PREFIX));
}

/**
 * The channel `faultline` carries the events of components. On the channel of a state, a message is the state's value, or an object with
 * `value` and further fields.
 */
export function recordPublished(
  { name, message }: { readonly name: string; readonly message: unknown },
  observer: Pick<Observer, "state" | "point" | "nextInstance">,
): void {
  if (name === INSTANCE_CHANNEL) {
    const request = message as InstanceRequest;
    request.number = observer.nextInstance?.(request.subject) ?? 1;
    return;
  }
  const entries = typeof message === "object" && message !== null ? (message as Entries) : { value: message };
  const { state, value, point, fields } = name === EVENT_CHANNEL ? entries : toStateEvent(name, entries);
  const kept = toFields(fields);
  if (typeof state === "string" && isValue(value)) observer.state(state, String(value), kept);
  else if (typeof point === "string") observer.point(point, kept);
}

function toStateEvent(channel: string, { value, ...fields }: Entries): Entries {
  return { state: channel.slice(PREFIX.length), value, fields };
}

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
