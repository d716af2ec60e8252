import type { NodeEnv } from "../../../ports/node.ts";
import { SocketReader, type SocketReaderOptions } from "../../../ports/socket-reader.ts";
import type { TcpConnection } from "../../../ports/tcp.ts";
import type { Wire } from "../engine/session.ts";
import { drawDelayMs, type ServerMode } from "./server-mode.ts";

/** Largest write to the socket, so that a large reply does not overfill its send buffer. */
const WRITE_MAX = 65_536;

interface HeldBack {
  readonly bytes: string;
  /** When it goes out, monotonic ms. */
  readonly atMs: number;
}

/** Output of a connection. Replies wait while the server is slow, and then for room in the socket. They keep their order. */
export class TcpWire implements Wire {
  readonly port: number;
  unsentBytes = 0;
  readonly #env: NodeEnv;
  readonly #mode: ServerMode;
  readonly #connection: TcpConnection;
  readonly #held: HeldBack[] = [];
  /** Replies that the socket has not taken, from the index `#next` on. */
  #unsent: string[] = [];
  #next = 0;
  readonly #timer;
  #reader: SocketReader | undefined;

  constructor(env: NodeEnv, mode: ServerMode, connection: TcpConnection) {
    this.port = connection.peerPort;
    this.#env = env;
    this.#mode = mode;
    this.#connection = connection;
    this.#timer = env.timers.create("slow answer", () => this.#flushDue());
  }

  /** Begins to read the connection. */
  start(options: SocketReaderOptions): void {
    this.#reader = new SocketReader(this.#connection, { ...options, onDrain: () => this.#drain() });
  }

  write(bytes: string): void {
    const slowMs = drawDelayMs(this.#mode, this.#env.random);
    if (slowMs === 0 && this.#held.length === 0) {
      this.#send(bytes);
      return;
    }
    if (slowMs > 0) this.#env.observer.point("redis.hold", { to: this.#connection.peer, byMs: slowMs });
    const now = this.#env.clock.monotonic();
    this.#held.push({ bytes, atMs: Math.max(now + slowMs, this.#held.at(-1)?.atMs ?? 0) });
    if (!this.#timer.isArmed) this.#timer.arm(slowMs);
  }

  /** Fills the socket's send buffer. */
  #drain(): void {
    while (this.unsentBytes > 0 && this.#connection.isWritable) {
      const bytes = this.#unsent[this.#next] ?? "";
      this.#connection.write(bytes.slice(0, WRITE_MAX));
      this.unsentBytes -= Math.min(bytes.length, WRITE_MAX);
      this.#unsent[this.#next] = bytes.slice(WRITE_MAX);
      if (bytes.length <= WRITE_MAX) this.#next++;
    }
    if (this.#next * 2 >= this.#unsent.length) {
      this.#unsent = this.#unsent.slice(this.#next);
      this.#next = 0;
    }
    if (this.unsentBytes > 0) this.#reader?.awaitDrain();
  }

  /** Delayed replies are lost. */
  close(isGraceful: boolean): void {
    this.#held.length = 0;
    this.#timer.cancel();
    if (isGraceful && this.unsentBytes > 0) this.#connection.write(this.#unsent.join(""));
    this.#unsent = [];
    this.unsentBytes = 0;
    this.#connection.close();
  }

  #send(bytes: string): void {
    this.#unsent.push(bytes);
    this.unsentBytes += bytes.length;
    this.#drain();
  }

  #flushDue(): void {
    const now = this.#env.clock.monotonic();
    while ((this.#held[0]?.atMs ?? Infinity) <= now) this.#send(this.#held.shift()?.bytes ?? "");
    const next = this.#held[0];
    if (next !== undefined) this.#timer.arm(next.atMs - now);
  }
}
