// The port `Machine` on real sockets, as far as a built-in server needs it to answer unmodified clients.
import { createServer, type Socket } from "node:net";
import type { Machine } from "../../../ports/machine.ts";
import type { NodeId } from "../../../ports/node.ts";
import type { TcpConnection, TcpListener, TcpListenOptions } from "../../../ports/tcp.ts";

/** @param addresses  Of all machines, by name. */
export function createSocketMachine(addresses: Readonly<Record<string, string>>): Machine {
  const names = Object.keys(addresses);
  const resolve = (name: string): NodeId | undefined => names.find((id) => id === name);
  const listen = ({ port, backlog, onReady }: TcpListenOptions): TcpListener => {
    const accepted: TcpConnection[] = [];
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      const peer = names.find((id) => addresses[id] === socket.remoteAddress);
      if (peer === undefined) return void socket.destroy();
      accepted.push(new SocketConnection(socket, peer));
      onReady();
    });
    server.listen({ host: "0.0.0.0", port, backlog });
    return { accept: () => accepted.shift(), close: () => void server.close() };
  };
  return {
    names,
    listen,
    resolve,
    resolveAll: (name) => names.filter((id) => id === name),
    isDisturbed: () => false,
    service({ protocol }) {
      throw new RangeError(`A live machine has no simulated service "${protocol}".`);
    },
  };
}

class SocketConnection implements TcpConnection {
  readonly peer: NodeId;
  readonly peerPort: number;
  failure: string | undefined;
  wantsData = false;
  wantsWritable = false;
  onReady: (() => void) | undefined;
  readonly #socket: Socket;
  #received = "";
  #hasEnded = false;

  constructor(socket: Socket, peer: NodeId) {
    this.peer = peer;
    this.peerPort = socket.remotePort ?? 0;
    this.#socket = socket.setEncoding("latin1");
    socket.on("data", (bytes: string) => (this.#received += bytes));
    socket.on("end", () => (this.#hasEnded = true));
    socket.on("error", ({ code = "ECONNRESET" }: NodeJS.ErrnoException) => (this.failure = code));
    for (const event of ["data", "end", "error", "drain"]) socket.on(event, () => this.onReady?.());
  }

  get isReadable(): boolean {
    return this.#received !== "" || this.#hasEnded || this.failure !== undefined;
  }

  get isAtEnd(): boolean {
    return this.#hasEnded && this.#received === "";
  }

  get isWritable(): boolean {
    return !this.#socket.writableNeedDrain;
  }

  wake(): void {
    setImmediate(() => this.onReady?.());
  }

  read(bytesMax: number): string {
    const bytes = this.#received.slice(0, bytesMax);
    this.#received = this.#received.slice(bytes.length);
    return bytes;
  }

  write(data: string): void {
    if (this.#socket.writable) this.#socket.write(data, "latin1");
  }

  close(): void {
    this.onReady = undefined;
    this.#socket.destroySoon();
  }
}
