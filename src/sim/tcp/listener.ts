import type { MachineEnv } from "../../ports/machine.ts";
import type { TcpListener, TcpListenOptions } from "../../ports/tcp.ts";
import type { Connection } from "./connection.ts";

/** Linux's limit on the backlog (`somaxconn`). */
const BACKLOG_MAX = 4_096;

/** A listening socket with its accept queue. */
export class Listener implements TcpListener {
  readonly port: number;
  readonly isLocal: boolean;
  readonly address: string | undefined;
  readonly isShared: boolean;
  /** A process that keeps accepted connections in a queue of its own lowers this by their number. */
  backlog: number;
  readonly #env: MachineEnv;
  readonly #onReady: () => void;
  readonly #onClose: () => void;
  readonly #queue: Connection[] = [];

  constructor(env: MachineEnv, options: TcpListenOptions, onClose: () => void) {
    this.#env = env;
    this.port = options.port;
    this.isLocal = options.isLocal ?? false;
    this.address = options.address;
    this.isShared = options.isShared ?? false;
    this.backlog = Math.min(options.backlog, BACKLOG_MAX);
    this.#onReady = options.onReady;
    this.#onClose = onClose;
  }

  get isFull(): boolean {
    return this.#queue.length > this.backlog;
  }

  /** Adds an established connection to the accept queue. */
  put(connection: Connection): void {
    this.#queue.push(connection);
    this.#env.wake(this.#onReady);
  }

  /** Removes the oldest connection from the accept queue. */
  accept(): Connection | undefined {
    return this.#queue.shift();
  }

  /** Resets connections that were not accepted. */
  close(): void {
    this.#onClose();
    for (const connection of this.#queue.splice(0)) connection.reset();
  }
}
