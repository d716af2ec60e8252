import type { Machine } from "../../../ports/machine.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { TcpConnection, TcpListener } from "../../../ports/tcp.ts";
import { OptionalTls } from "../../../ports/tls-hello.ts";
import { Session } from "../engine/session.ts";
import type { Primaries } from "../primaries.ts";
import type { ServerMode } from "./server-mode.ts";
import { TcpWire } from "./tcp-wire.ts";

const SENTINEL_PORT = 26_379;
/** Redis's default. */
const BACKLOG = 511;
const READ_MAX = 16_384;

export interface TcpFrontEndOptions {
  readonly env: NodeEnv;
  readonly machine: Machine;
  readonly primaries: Primaries;
  readonly mode: ServerMode;
}

/** Answers unmodified clients of Redis on the port of the node. */
export class TcpFrontEnd {
  readonly #env: NodeEnv;
  readonly #primaries: Primaries;
  readonly #mode: ServerMode;
  readonly #machine: Machine;
  #listener: TcpListener | undefined;

  constructor({ env, machine, primaries, mode }: TcpFrontEndOptions) {
    this.#env = env;
    this.#primaries = primaries;
    this.#mode = mode;
    this.#machine = machine;
    this.open();
    this.#refuseSentinel();
  }

  /** Starts listening. */
  open(): void {
    if (this.#listener !== undefined) return;
    const onReady = (): void => {
      const connection = this.#listener?.accept();
      if (connection !== undefined) this.#admit(connection);
    };
    const listener = this.#machine.listen?.({ port: this.#primaries.current.settings.port, backlog: BACKLOG, onReady });
    if (typeof listener !== "string") this.#listener = listener;
  }

  /** Stops listening. */
  close(): void {
    this.#listener?.close();
    this.#listener = undefined;
  }

  /** A refused connection would leave no hint that the client expects Sentinel. */
  #refuseSentinel(): void {
    const onReady = (): void => {
      if (typeof listener !== "object") return;
      listener.accept()?.close();
      this.#primaries.current.reportUnknown("sentinel");
    };
    const listener = this.#machine.listen?.({ port: SENTINEL_PORT, backlog: BACKLOG, onReady });
  }

  #admit(connection: TcpConnection): void {
    const engine = this.#primaries.find(connection.peer);
    if (engine.clients.size >= engine.settings.maxclients) {
      connection.write("-ERR max number of clients reached\r\n");
      // Unread commands reset the connection, so the error must leave first.
      this.#env.timers.create("refused client", () => connection.close()).arm(0);
      return;
    }
    const wire = new TcpWire(this.#env, this.#mode, connection);
    const session = new Session(engine, connection.peer, wire);
    const tls = new OptionalTls(connection);
    wire.start({
      bytesMax: READ_MAX,
      onData: (data) => {
        const bytes = tls.receive(data);
        if (bytes !== "") session.receive(bytes);
      },
      onEnd: () => session.close(),
    });
  }
}
