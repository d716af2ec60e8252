import type { MachineEnv } from "../../system/ports/machine.ts";
import type { TcpListener, TcpListenOptions } from "../../system/ports/tcp.ts";
import type { Connection } from "./connection.ts";

/** Linux's bound on what a program may ask for (`somaxconn`). */
const BACKLOG_MAX = 4_096;

/** A port on which a process takes connections, and those that it has not taken yet. */
export class Listener implements TcpListener {
  readonly port: number;
  readonly isLocal: boolean;
  readonly #env: MachineEnv;
  readonly #backlog: number;
  readonly #onReady: () => void;
  readonly #onClose: () => void;
  readonly #queue: Connection[] = [];

  constructor(env: MachineEnv, options: TcpListenOptions, onClose: () => void) {
    this.#env = env;
    this.port = options.port;
    this.isLocal = options.isLocal ?? false;
    this.#backlog = Math.min(options.backlog, BACKLOG_MAX);
    this.#onReady = options.onReady;
    this.#onClose = onClose;
  }

  get isFull(): boolean {
    return this.#queue.length > this.#backlog;
  }

  /** The handshake of a connection is through. */
  put(connection: Connection): void {
    this.#queue.push(connection);
    this.#env.wake(this.#onReady);
  }

  /** Gives the process the connection that waits longest. */
  accept(): Connection | undefined {
    return this.#queue.shift();
  }

  /** Resets connections that were not accepted. */
  close(): void {
    this.#onClose();
    for (const connection of this.#queue.splice(0)) connection.reset();
  }
}
