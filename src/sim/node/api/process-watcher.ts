import type { Socket } from "node:net";
import type { Connection } from "../../tcp/connection.ts";
import type { Shims } from "../patches/calls.ts";

type Callback = (this: unknown, ...args: readonly unknown[]) => unknown;

/** The reason for which a callback runs later. `job`: work of the thread pool. `wait`: any other continuation of the same work. */
export type Deferral = "timeout" | "interval" | "job" | "wait";

/** Follows the code of hosted programs in an explaining run. It must write no record and schedule nothing. */
export interface ProcessWatcher {
  /** A program has got a stack trace that was cut off at its limit, so the simulator's frames may have displaced some of its own. */
  onRawStack(): void;
  /** A process or worker is about to run its first file. */
  onStart(shims: Shims): void;
  /** A file is loaded. `code` is what a `require` hook or the loader compiles. */
  onFile(path: string, code?: string): void;
  /** A file has run. */
  onExports(path: string, readExports: () => unknown): void;
  /** The code reads the wall clock, by a call such as `Date.now()`. */
  onClockRead(call: string): void;
  /** A socket begins to open its connection. */
  onConnect(socket: Socket, connection: Connection): void;
  /** A socket passes its buffered bytes to its connection. */
  onWrite(socket: Socket, connection: Connection): void;
  /**
   * `fetch` will send a request on this socket, once that is connected.
   *
   * @param line  Its method and path.
   * @returns a function that runs the events of its response as part of the sender's work.
   */
  followRequest(socket: Socket, line: string): (work: () => void) => void;
  /** Binds a callback to the work that defers it. */
  follow(callback: Callback, deferral: Deferral): Callback;
  /**
   * The code has published an event, whose record must wait because its process is busy.
   *
   * @returns a function that writes the record as part of the publisher's work.
   */
  followHeldEvent(): (record: () => void) => void;
  /** Binds the work that records printed text to the code that printed it. */
  followOutput(text: string, record: () => void): () => void;
}
