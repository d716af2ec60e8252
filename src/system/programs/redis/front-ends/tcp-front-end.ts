import type { Machine } from "../../../ports/machine.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { TcpConnection, TcpListener } from "../../../ports/tcp.ts";
import type { Engine } from "../engine/engine.ts";
import { Session } from "../engine/session.ts";
import type { ServerMode } from "./server-mode.ts";

const PORT = 6_379;
/** Redis's default. */
const BACKLOG = 511;
const READ_MAX = 16_384;

export interface TcpFrontEndOptions {
  readonly env: NodeEnv;
  readonly machine: Machine;
  readonly engine: Engine;
  readonly mode: ServerMode;
}

/** Answers unmodified clients of Redis on port 6379 of the node. */
export class TcpFrontEnd {
  readonly #env: NodeEnv;
  readonly #engine: Engine;
  readonly #mode: ServerMode;
  readonly #machine: Machine;
  #listener: TcpListener | undefined;

  constructor({ env, machine, engine, mode }: TcpFrontEndOptions) {
    this.#env = env;
    this.#engine = engine;
    this.#mode = mode;
    this.#machine = machine;
    this.open();
  }

  /** Starts listening. */
  open(): void {
    if (this.#listener !== undefined) return;
    const onReady = (): void => {
      const connection = this.#listener?.accept();
      if (connection !== undefined) this.#admit(connection);
    };
    const listener = this.#machine.listen?.({ port: PORT, backlog: BACKLOG, onReady });
    if (typeof listener !== "string") this.#listener = listener;
  }

  /** Stops listening. */
  close(): void {
    this.#listener?.close();
    this.#listener = undefined;
  }

  #admit(connection: TcpConnection): void {
    const wire = new SlowWire(this.#env, this.#mode, connection);
    const session = new Session(this.#engine, connection.peer, wire);
    connection.onReady = () => {
      const bytes = connection.read(READ_MAX);
      if (bytes !== "") session.receive(bytes);
      else if (connection.isAtEnd || connection.failure !== undefined) session.close();
      // Remaining data is handled in its own event.
      if (connection.isReadable) connection.wake();
    };
    connection.wantsData = true;
  }
}

interface HeldBack {
  readonly bytes: string;
  /** When it goes out, monotonic ms. */
  readonly atMs: number;
}

/** A connection whose answers are held back while the server is slow. They keep their order. */
class SlowWire {
  readonly #env: NodeEnv;
  readonly #mode: ServerMode;
  readonly #connection: TcpConnection;
  readonly #held: HeldBack[] = [];
  readonly #timer;

  constructor(env: NodeEnv, mode: ServerMode, connection: TcpConnection) {
    this.#env = env;
    this.#mode = mode;
    this.#connection = connection;
    this.#timer = env.timers.create("slow answer", () => this.#flushDue());
  }

  write(bytes: string): void {
    const { slowMs } = this.#mode;
    if (slowMs === 0 && this.#held.length === 0) {
      this.#connection.write(bytes);
      return;
    }
    if (slowMs > 0) this.#env.observer.point("redis.hold", { to: this.#connection.peer, byMs: slowMs });
    const now = this.#env.clock.monotonic();
    this.#held.push({ bytes, atMs: Math.max(now + slowMs, this.#held.at(-1)?.atMs ?? 0) });
    if (!this.#timer.isArmed) this.#timer.arm(slowMs);
  }

  /** Delayed replies are lost. */
  close(): void {
    this.#held.length = 0;
    this.#timer.cancel();
    this.#connection.close();
  }

  #flushDue(): void {
    const now = this.#env.clock.monotonic();
    while ((this.#held[0]?.atMs ?? Infinity) <= now) this.#connection.write(this.#held.shift()?.bytes ?? "");
    const next = this.#held[0];
    if (next !== undefined) this.#timer.arm(next.atMs - now);
  }
}
