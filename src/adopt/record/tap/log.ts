// The state that the taps of one process share. Tests replace clocks and files, so the real ones are taken at the start.
import fs from "node:fs";
import { join } from "node:path";
import { threadId } from "node:worker_threads";
import { BODY_MAX, EVENTS, FOLDER_VARIABLE, PULSES, type Headers, type Pulse, type RecordedEvent } from "../events.ts";

const { openSync, writeFileSync, writeSync } = fs;
const { hrtime, pid } = process;
export const FOLDER = process.env[FOLDER_VARIABLE] ?? "";
let descriptor: number | undefined;

export function now(): number {
  const [seconds, nanoseconds] = hrtime();
  return seconds * 1_000 + nanoseconds / 1e6;
}

/** Writes at once, because a runner may kill its workers. A failure must not reach the tests. */
export function log(event: RecordedEvent): void {
  if (event.type === "sent" || event.type === "served") touch("request");
  try {
    descriptor ??= openSync(join(FOLDER, EVENTS, `${pid}-${threadId}.ndjson`), "a", 0o600);
    writeSync(descriptor, `${JSON.stringify(event)}\n`);
  } catch {
    // The recording has ended, and its folder is gone.
  }
}

export function touch(name: Pulse): void {
  try {
    writeFileSync(join(FOLDER, PULSES, name), ".");
  } catch {
    // The recording has ended, and its folder is gone.
  }
}

/** Collects the chunks of a body, up to a bound. */
export class Body {
  readonly #chunks: Buffer[] = [];
  #length = 0;

  add(chunk: unknown, encoding?: unknown): void {
    if (typeof chunk !== "string" && !ArrayBuffer.isView(chunk)) return;
    const bytes =
      typeof chunk === "string"
        ? Buffer.from(chunk, typeof encoding === "string" && Buffer.isEncoding(encoding) ? encoding : "utf8")
        : Buffer.from(chunk as Uint8Array);
    this.#length += bytes.length;
    if (this.#length <= BODY_MAX) this.#chunks.push(bytes);
  }

  /** `undefined` if it is too long. */
  get bytes(): Buffer | undefined {
    return this.#length > BODY_MAX ? undefined : Buffer.concat(this.#chunks);
  }
}

export function toHeaders(given: object): Headers {
  const entries = Object.entries(given).filter(
    ([name, value]) => value !== undefined && name.toLowerCase() !== "set-cookie",
  );
  return Object.fromEntries(
    entries.map(([name, value]) => [name.toLowerCase(), [value].flat().join(/^cookie$/i.test(name) ? "; " : ", ")]),
  );
}

type Method = (this: unknown, ...args: unknown[]) => unknown;

/** Lets a listener see each call of a method before it happens. */
export function beforeCall(
  target: object,
  name: string | symbol,
  listener: (self: never, ...args: unknown[]) => void,
): void {
  const original = Reflect.get(target, name) as Method;
  const value: Method = function (...args) {
    try {
      listener(this as never, ...args);
    } catch {
      // A fault of the recording must not change the tests.
    }
    return original.apply(this, args);
  };
  Object.defineProperty(target, name, { value, configurable: true, writable: true });
}
