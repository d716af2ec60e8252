// The client's side of HTTP/1.1 on simulated TCP, with or without simulated TLS. One request at a time.
import type { Connection } from "../../sim/tcp/connection.ts";
import { SocketReader } from "../../ports/socket-reader.ts";
import { encodeHello, readHello } from "../../ports/tls-hello.ts";
import type { NodeEnv } from "../../ports/node.ts";
import type { Timer } from "../../ports/timers.ts";
import { getHeader, ResponseParser, type ResponseHead } from "./parser.ts";

/** Reason for a missing or broken response. */
export interface NoAnswer {
  /** An errno, or a few words. */
  readonly error: string;
  /** False if the server's process certainly never read the request. */
  readonly mayHaveArrived: boolean;
}

/** Receives `onHead`, any number of `onBody` and `onEnd`; `onError` can replace the rest at any point. */
export interface Receiver {
  /** Called when the request has been written to an established connection. */
  onSent?(): void;
  onHead(head: ResponseHead): void;
  onBody(data: string): void;
  /** Called when all that has arrived is delivered, and the response is incomplete. */
  onPause?(): void;
  onEnd(): void;
  onError(failure: NoAnswer): void;
  /** Takes over the socket after a 101, with the bytes that followed it. Without it, a 101 is an ordinary response. */
  onUpgrade?(head: ResponseHead, socket: Connection, rest: string): void;
}

export const CLOSED = "connection closed";
/** Time for the RST that follows a request to a closed socket. */
const RESET_WAIT_MS = 1_000;
/** An idle connection is given up this long before the server's announced timeout. */
const KEEP_ALIVE_MARGIN_MS = 1_000;

export class ClientConnection {
  isOpen = true;
  /** End of the last response on the monotonic clock. */
  usedAtMs: number;
  /** The idle time after which the server closes it, as its last Keep-Alive header announced. */
  serverIdleMs = Infinity;
  readonly #env: NodeEnv;
  readonly #socket: Connection;
  readonly #reader: SocketReader;
  readonly #parser = new ResponseParser();
  #receiver: Receiver | undefined;
  #head: ResponseHead | undefined;
  /** The client's hello until it is sent, and the server's until it is complete. */
  #hello: string | undefined;
  #serverHello: string | undefined;
  #unsent = "";
  #bytesWritten = 0;
  /** Offset of the current request in the stream; −1 until it is written. */
  #requestAt = -1;
  #resetWait: Timer | undefined;

  /** @param servername  Host name for TLS; absent for plain HTTP. */
  constructor(env: NodeEnv, socket: Connection, servername?: string) {
    this.#env = env;
    this.#socket = socket;
    this.usedAtMs = env.clock.monotonic();
    if (servername !== undefined) {
      this.#hello = encodeHello({ from: "client", servername, alpn: ["http/1.1"] });
      this.#serverHello = "";
    }
    this.#reader = new SocketReader(socket, {
      onConnect: () => this.#writePending(),
      onData: (data) => this.#onData(data),
      onEnd: () => this.#onEnd(),
      onFailure: () => this.#onEnd(),
    });
  }

  /** True if it can carry another request now, well before the server would close it. */
  get isReusable(): boolean {
    return this.isOpen && this.#env.clock.monotonic() - this.usedAtMs < this.serverIdleMs - KEEP_ALIVE_MARGIN_MS;
  }

  send(method: string, bytes: string, receiver: Receiver): void {
    this.#receiver = receiver;
    this.#unsent = bytes;
    this.#requestAt = -1;
    this.#parser.expect(method);
    this.#writePending();
  }

  /** Reads the rest of the response without calls to the receiver, and then closes. */
  drain(): void {
    const ignore = (): void => undefined;
    this.#receiver = { onHead: ignore, onBody: ignore, onError: ignore, onEnd: () => this.close() };
  }

  /** Closes it without a call to the receiver. */
  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#receiver = undefined;
    this.#resetWait?.cancel();
    this.#socket.close();
  }

  #writePending(): void {
    if (this.#socket.state !== "ESTABLISHED") return;
    const isRequest = this.#serverHello === undefined;
    const data = isRequest ? this.#unsent : (this.#hello ?? "");
    if (data === "") return;
    if (isRequest) {
      this.#unsent = "";
      this.#requestAt = this.#bytesWritten;
    } else this.#hello = undefined;
    this.#bytesWritten += data.length;
    this.#socket.write(data);
    if (isRequest) this.#receiver?.onSent?.();
  }

  #onData(data: string): void {
    // An idle connection only receives something when the server gives it up.
    if (this.#receiver === undefined) return this.close();
    if (this.#serverHello !== undefined) {
      const read = readHello((this.#serverHello += data));
      if (read !== undefined && read.hello === undefined) return this.#fail("the server does not speak TLS", false);
      if (read !== undefined) this.#serverHello = undefined;
      data = read?.rest ?? "";
    }
    this.#writePending();
    this.#parser.push(data);
    if (this.#deliver()) this.#receiver.onPause?.();
  }

  #onEnd(): void {
    if (this.#receiver === undefined) return this.close();
    if (this.#socket.isAtEnd) this.#parser.close();
    if (this.#deliver()) this.#checkEnd();
  }

  /** @returns true if the response is still incomplete. */
  #deliver(): boolean {
    for (let receiver = this.#receiver; receiver !== undefined; receiver = this.#receiver) {
      const part = this.#parser.next();
      if (part === undefined) return true;
      if (part.type === "error") this.#fail(`broken response: ${part.reason}`, true);
      else if (part.type === "body") receiver.onBody(part.data);
      else if (part.type === "end") {
        if (this.#head === undefined) continue;
        this.#end(this.#head, receiver);
        return false;
      } else if (part.head.status === 101 && receiver.onUpgrade !== undefined) {
        this.isOpen = false;
        this.#receiver = undefined;
        receiver.onUpgrade(part.head, this.#socket, this.#parser.takeRest());
      } else if (part.head.status >= 200 || part.head.status === 101) receiver.onHead((this.#head = part.head));
    }
    return false;
  }

  #end(head: ResponseHead, receiver: Receiver): void {
    const [, seconds] = /\btimeout=(\d+)/.exec(getHeader(head, "keep-alive") ?? "") ?? [];
    this.serverIdleMs = seconds === undefined ? Infinity : Number(seconds) * 1_000;
    this.usedAtMs = this.#env.clock.monotonic();
    this.#receiver = this.#head = undefined;
    const isClean = this.#parser.takeRest() === "" && this.#socket.bytesAcknowledged >= this.#bytesWritten;
    if (!head.keepAlive || head.status === 101 || !isClean || this.#reader.isOver) this.close();
    receiver.onEnd();
  }

  /**
   * A FIN that acknowledges nothing of the request crossed it. If an RST follows, the server's socket was already closed and
   * never delivered the request. A socket that was only half-closed acknowledges the request instead.
   */
  #checkEnd(): void {
    const { failure, isAtEnd, bytesAcknowledged } = this.#socket;
    if (this.#requestAt < 0) this.#fail(failure ?? CLOSED, false);
    else if (!isAtEnd || bytesAcknowledged > this.#requestAt) this.#fail(isAtEnd ? CLOSED : (failure ?? CLOSED), true);
    else if (failure !== undefined) this.#fail(CLOSED, failure === "ETIMEDOUT" || failure === "EHOSTUNREACH");
    else if (this.#resetWait === undefined) {
      this.#resetWait = this.#env.timers.create("reset of a closed connection", () => this.#fail(CLOSED, true));
      this.#resetWait.arm(RESET_WAIT_MS);
    }
  }

  #fail(error: string, mayHaveArrived: boolean): void {
    const receiver = this.#receiver;
    this.close();
    receiver?.onError({ error, mayHaveArrived });
  }
}
