// Adapters for the client libraries of hosted programs. A library queues calls and writes them later, often on behalf of another
// request. In an explaining run its adapter notes the origin at the library's entry, and passes it on to the write.
//
// An adapter must not change what the library does: no promise, no timer, and no visible property.
import type { CallRequest } from "../trace/calls/call.ts";
import type { Micros } from "../trace/record.ts";

export type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

/** The task and the lines of one call. */
export interface Mark {
  /** When the program made the call. */
  readonly time: Micros;
}

/** The use of one connection of a pool. */
export interface Lease {
  take(): void;
  release(): void;
}

/** Functions for an adapter, which it calls while code of its process runs. */
export interface Tracer {
  /** Notes the origin of a call that the program makes now. */
  mark(): Mark;
  /** Runs work whose socket writes belong to a call. */
  sendAs<T>(mark: Mark, work: () => T): T;
  /** Declares that the next socket writes contain these bytes of a call, in the order of the declarations. */
  announce(mark: Mark | undefined, bytes: string | Uint8Array): void;
  /**
   * Declares a call whose bytes and socket the adapter cannot see.
   *
   * @param channel  Any object that stands for its connection. The calls of a channel are written in the order of their declarations.
   */
  expect(mark: Mark, channel: object, isCall: (request: CallRequest) => boolean): void;
  /** Gives all further writes of a socket to a call. */
  assign(socket: object, mark: Mark): void;
  /** Notes that the program asks a pool for a connection now. @param size  The pool's limit on connections. */
  lease(pool: object, size: number): Lease;
  /** Makes a callback run in the current task. Any other value is returned as it is. */
  bind<T>(callback: T): T;
  /** As {@link bind}, for a callback that continues the current call, as after a wait for a connection. It keeps the lines too. */
  defer<T>(callback: T): T;
  /** Notes that an object emits `error` now, and has no listener for it. @param creation  The mark of its constructor. */
  noteUnheardError(name: string, creation: Mark | undefined): void;
  /** Runs work as a new task. */
  begin<T>(kind: "job" | "message", name: string, work: () => T): T;
}

export interface Driver {
  /** Matches the end of the path of a file, with `/` as separator. */
  readonly file: RegExp;
  /** Matches the names of the library and of those built on it, such as ORMs. Their lines are never shown as the application's. */
  readonly libraries?: RegExp;
  /** Called in each process that has loaded the file. It must accept the exports of any version. */
  readonly adapt: (exports: unknown, tracer: Tracer) => void;
}

/**
 * Returns the value at a path of property names inside an object, for a driver that inspects a client library.
 *
 * @returns `undefined` if a part is missing.
 */
export function readPath(value: unknown, ...keys: readonly (string | number)[]): unknown {
  return keys.reduce((owner, key) => (owner as Record<string, unknown> | null | undefined)?.[key], value);
}

/** Replaces a method, if it exists, by one with the same name and length. `call` runs the original, by default with the same arguments. */
export function wrapMethod(
  owner: unknown,
  key: string,
  wrapper: (call: (args?: readonly unknown[]) => unknown, args: readonly unknown[], self: object) => unknown,
): void {
  const original = readPath(owner, key);
  if (typeof original !== "function") return;
  function wrapped(this: object, ...args: unknown[]): unknown {
    return wrapper((given = args) => Reflect.apply(original as AnyFunction, this, given), args, this);
  }
  Object.defineProperties(wrapped, { name: { value: original.name }, length: { value: original.length } });
  Reflect.defineProperty(owner as object, key, { value: wrapped, writable: true, configurable: true });
}
