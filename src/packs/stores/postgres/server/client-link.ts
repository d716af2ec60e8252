import type { Connection } from "../../../../sim/tcp/connection.ts";
import { SocketReader } from "../../../../ports/socket-reader.ts";
import { encodeHello, readHello } from "../../../../ports/tls-hello.ts";
import type { SocketAddress, Tuning } from "../host/channel.ts";
import { GSS_REQUEST, SSL_REQUEST } from "../protocol/messages.ts";
import type { Client } from "./scheduler.ts";
import { StandbyFilter } from "./standby.ts";

export interface LinkOptions {
  readonly socket: Connection;
  readonly remote: SocketAddress | undefined;
  readonly local: SocketAddress;
  /** False for a client whose TLS is real. Most such clients take TLS whenever it is offered. */
  readonly offersTls: boolean;
  /** Starts a delay before the backend reads what has arrived, if a fault asks for one. @returns false for none. */
  readonly delay: (onEnd: () => void) => boolean;
  /** The backend may be able to go on. */
  readonly onReady: () => void;
  /** The backend has ended, after TCP gave its client up. */
  readonly onTimeout: () => void;
  /** Sees the bytes that the backend receives. */
  readonly onBytes: (bytes: string) => void;
}

/** A simulated TCP connection as the client of a backend. It ends the simulated TLS, of which the server knows nothing. */
export class ClientLink implements Client {
  readonly socket: Connection;
  readonly remote: SocketAddress | undefined;
  readonly local: SocketAddress;
  readonly standby = new StandbyFilter();
  readonly #reader: SocketReader;
  readonly #options: LinkOptions;
  /** The first bytes, until the startup message begins. */
  #opening: string | undefined = "";
  /** Bytes for the backend that did not fit into its last read. */
  #unread = "";
  /** `waiting` while a delay lasts; `served` from its end until the backend answers. */
  #request: "none" | "waiting" | "served" = "served";

  constructor(options: LinkOptions) {
    const { socket, remote, local, onReady } = (this.#options = options);
    this.socket = socket;
    this.remote = remote;
    this.local = local;
    this.#reader = new SocketReader(socket, { onReadable: onReady, onDrain: onReady });
  }

  get hasLeft(): boolean {
    return this.socket.hasFin || this.socket.failure !== undefined;
  }

  read(bytesMax: number): string | undefined {
    const bytes = this.#unread || this.standby.interject() || (this.standby.isBusy ? "" : this.#receive(bytesMax));
    this.#unread = bytes?.slice(bytesMax) ?? "";
    return bytes?.slice(0, bytesMax);
  }

  #receive(bytesMax: number): string | undefined {
    if (!this.socket.isReadable) return this.#reader.isOver ? undefined : "";
    if (this.#request === "none")
      this.#request = this.#options.delay(() => (this.#request = "served")) ? "waiting" : "served";
    if (this.#request === "waiting") return "";
    const bytes = this.#reader.read(bytesMax - (this.#opening?.length ?? 0));
    if (bytes === undefined || bytes === "") return bytes;
    const forBackend = this.#opening === undefined ? bytes : this.#negotiate(this.#opening + bytes);
    if (forBackend === "") return this.#receive(bytesMax);
    this.#options.onBytes(forBackend);
    return this.standby.fromClient(forBackend) || this.#receive(bytesMax);
  }

  findRoom(): number {
    const { failure, room } = this.socket;
    if (failure !== undefined) return -1;
    if (room === 0) this.#reader.awaitDrain();
    return room;
  }

  tune({ keepAlive, userTimeoutMs }: Tuning): void {
    this.socket.userTimeoutMs = userTimeoutMs;
    this.socket.keepAlive.set(keepAlive);
  }

  write(bytes: string): void {
    const forClient = this.standby.toClient(bytes);
    if (forClient === "") return;
    if (this.#request === "served") this.#request = "none";
    this.socket.write(forClient);
  }

  close(): void {
    if (this.socket.failure === "ETIMEDOUT" || this.socket.failure === "EHOSTUNREACH") this.#options.onTimeout();
    this.socket.close();
  }

  /** Answers requests for encryption. @returns the bytes that are meant for the backend. */
  #negotiate(bytes: string): string {
    this.#opening = bytes;
    const start = readHello(bytes);
    if (start === undefined || bytes.length < SSL_REQUEST.length) return "";
    if (start.hello !== undefined) {
      const alpn = start.hello.alpn?.filter((protocol) => protocol === "postgresql") ?? [];
      this.socket.write(encodeHello({ from: "server", alpn }));
      return this.#negotiate(start.rest);
    }
    if (bytes.startsWith(SSL_REQUEST) || bytes.startsWith(GSS_REQUEST)) {
      this.socket.write(bytes.startsWith(SSL_REQUEST) && this.#options.offersTls ? "S" : "N");
      return this.#negotiate(bytes.slice(SSL_REQUEST.length));
    }
    this.#opening = undefined;
    return bytes;
  }
}
