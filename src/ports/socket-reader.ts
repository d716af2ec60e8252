import type { TcpConnection } from "./tcp.ts";

/** Callbacks of a {@link SocketReader}. Each runs in an event of the process, and none runs after the socket is closed. */
export interface SocketHandlers {
  /** The peer accepted a connection that this end opened. */
  onConnect?(): void;
  /** Receives the bytes, as a Latin-1 string. Without it, they stay in the socket until {@link SocketReader.read} takes them. */
  onData?(bytes: string): void;
  /** Without `onData`: {@link SocketReader.read} may have something new to return. */
  onReadable?(): void;
  /** The peer closed its side, and `onData` has received all bytes. This end may still write. */
  onEnd?(): void;
  /** The connection broke with an errno such as `ECONNRESET`, possibly after `onEnd`. By default it counts as the end. */
  onFailure?(errno: string): void;
  /** The send buffer has space again, after {@link SocketReader.awaitDrain}. */
  onDrain?(): void;
}

export interface SocketReaderOptions extends SocketHandlers {
  /** Most bytes for `onData` in one event. The rest and the end then get events of their own, between those of other connections. */
  readonly bytesMax?: number;
}

/** Turns the readiness of a simulated socket into data, end, failure and back pressure. It replaces the socket's earlier reader. */
export class SocketReader {
  readonly #socket: TcpConnection;
  readonly #options: SocketReaderOptions;
  readonly #onReady = (): void => this.#poll();
  #reported: "nothing" | "connect" | "end" | "failure" = "nothing";

  constructor(socket: TcpConnection, options: SocketReaderOptions) {
    this.#socket = socket;
    this.#options = options;
    socket.onReady = this.#onReady;
    socket.wantsData = true;
  }

  /** True if no more bytes will come: the connection broke, or all bytes before the peer's FIN have been read. */
  get isOver(): boolean {
    return this.#socket.isAtEnd || this.#socket.failure !== undefined;
  }

  /** For a reader without `onData`. @returns the empty string if nothing has arrived, and `undefined` at the end or after a failure. */
  read(bytesMax: number): string | undefined {
    const bytes = this.#socket.read(bytesMax);
    return bytes === "" && this.isOver ? undefined : bytes;
  }

  /** Asks for one call of `onDrain`. A writer calls it when the socket's `isWritable` is false. */
  awaitDrain(): void {
    this.#socket.wantsWritable = true;
  }

  /** Ends the callbacks, and leaves the socket open. */
  detach(): void {
    if (this.#isAttached) this.#socket.onReady = undefined;
  }

  get #isAttached(): boolean {
    return this.#socket.onReady === this.#onReady;
  }

  #poll(): void {
    const socket = this.#socket;
    const options = this.#options;
    if (this.#reported === "nothing" && socket.failure === undefined) {
      this.#reported = "connect";
      options.onConnect?.();
    }
    if (this.#isAttached && socket.wantsWritable && socket.isWritable) {
      socket.wantsWritable = false;
      options.onDrain?.();
    }
    if (!this.#isAttached) return;
    if (options.onData === undefined) {
      options.onReadable?.();
      return this.#reportEnd();
    }
    const bytes = socket.read(options.bytesMax ?? Infinity);
    if (bytes !== "") options.onData(bytes);
    if (bytes === "" || options.bytesMax === undefined) this.#reportEnd();
    else if (socket.isReadable || this.isOver) socket.wake();
  }

  #reportEnd(): void {
    const { failure } = this.#socket;
    const options = this.#options;
    const before = this.#reported;
    if (!this.#isAttached || !this.isOver || before === "failure") return;
    this.#reported = failure === undefined ? "end" : "failure";
    if (failure !== undefined && options.onFailure !== undefined) options.onFailure(failure);
    else if (before !== "end") options.onEnd?.();
  }
}
