import type { Connection } from "../../../sim/tcp/connection.ts";
import { SocketReader } from "../../../system/ports/socket-reader.ts";
import { encodeHello, readHello } from "../../../system/ports/tls-hello.ts";
import { GSS_REQUEST, SSL_REQUEST } from "../protocol/messages.ts";
import type { Client } from "./scheduler.ts";

export interface LinkOptions {
  readonly socket: Connection;
  readonly remote: Client["remote"];
  /** Starts a delay before the backend reads what has arrived, if a fault asks for one. @returns false for none. */
  readonly delay: (onEnd: () => void) => boolean;
  /** The backend may be able to go on. */
  readonly onReady: () => void;
}

/** A simulated TCP connection as the client of a backend. It ends the simulated TLS, of which the server knows nothing. */
export class ClientLink implements Client {
  readonly socket: Connection;
  readonly remote: Client["remote"];
  readonly #reader: SocketReader;
  readonly #delay: LinkOptions["delay"];
  /** The first bytes, until the startup message begins. */
  #opening: string | undefined = "";
  /** `waiting` while a delay lasts; `served` from its end until the backend answers. */
  #request: "none" | "waiting" | "served" = "served";

  constructor({ socket, remote, delay, onReady }: LinkOptions) {
    this.socket = socket;
    this.remote = remote;
    this.#delay = delay;
    this.#reader = new SocketReader(socket, { onReadable: onReady });
  }

  read(bytesMax: number): string | undefined {
    if (!this.socket.isReadable) return this.#reader.isOver ? undefined : "";
    if (this.#request === "none") this.#request = this.#delay(() => (this.#request = "served")) ? "waiting" : "served";
    if (this.#request === "waiting") return "";
    const bytes = this.#reader.read(bytesMax - (this.#opening?.length ?? 0));
    if (bytes === undefined || bytes === "" || this.#opening === undefined) return bytes;
    const startup = this.#negotiate(this.#opening + bytes);
    return startup === "" ? this.read(bytesMax) : startup;
  }

  write(bytes: string): void {
    if (this.#request === "served") this.#request = "none";
    this.socket.write(bytes);
  }

  close(): void {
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
      this.socket.write(bytes.startsWith(SSL_REQUEST) ? "S" : "N");
      return this.#negotiate(bytes.slice(SSL_REQUEST.length));
    }
    this.#opening = undefined;
    return bytes;
  }
}
