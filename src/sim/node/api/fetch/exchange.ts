import type { Socket } from "node:net";
import type { ProcessWatcher } from "../process-watcher.ts";
import { createClosedError, undiciError, type Connection, type ConnectionUser, type Pool } from "./connections.ts";
import type { Deadline, Deadlines } from "./deadlines.ts";
import type { RequestHandler, Steering } from "./request-handler.ts";
import { RequestWriter, type Sent } from "./request-writer.ts";
import type { ResponseHead, ResponsePart } from "./response-parser.ts";
import { UNDICI_DEFAULTS } from "./undici-defaults.ts";

interface ExchangeOptions {
  readonly sent: Sent;
  readonly pool: Pool;
  /** A connection that was opened for this request. */
  readonly socket?: Socket;
  readonly handler: RequestHandler;
  readonly deadlines: Deadlines;
  readonly watcher: ProcessWatcher | undefined;
}

const runNow = (work: () => void): void => work();

/** One request of `fetch` and its response. */
export class Exchange implements ConnectionUser, Steering, Deadline {
  untilMs = 0;
  readonly #writer: RequestWriter;
  readonly #connection: Connection;
  readonly #handler: RequestHandler;
  readonly #deadlines: Deadlines;
  readonly #enter: (work: () => void) => void;
  #head: ResponseHead | undefined;
  /** The pieces of the body that the handler has not taken yet, and their bytes. */
  readonly #unread: Buffer[] = [];
  #unreadBytes = 0;
  /** True once the whole response has arrived. */
  #isComplete = false;
  #bodyError: Error | undefined;
  #isPaused = false;
  #isOver = false;

  constructor({ sent, pool, socket, handler, deadlines, watcher }: ExchangeOptions) {
    this.#writer = new RequestWriter(sent, pool.host);
    this.#connection = pool.take(this, socket);
    this.#connection.parser.expectsBody = this.#writer.method !== "HEAD";
    this.#handler = handler;
    this.#deadlines = deadlines;
    this.#enter = watcher?.followRequest(this.#connection.socket, `${this.#writer.method} ${sent.path}`) ?? runNow;
  }

  begin(): void {
    const { socket } = this.#connection;
    const onReady = (): void =>
      this.#enter(() => {
        this.#wait();
        this.#writer.attach(socket);
      });
    // Most bodies are ready within the current microtasks, and so leave with their head.
    process.nextTick(() => {
      if (socket.connecting) socket.once("connect", onReady);
      else onReady();
    });
    this.#handler.onStart(this);
    void this.#writer.send(socket.writableHighWaterMark);
  }

  /** {@link Steering} */
  abort(reason: Error): void {
    if (!this.#end()) return;
    this.#writer.stop();
    this.#connection.socket.destroy();
    this.#handler.onError(reason);
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    // The handler asks for more data while it reads.
    process.nextTick(() => this.#enter(() => this.#deliver()));
  }

  /** {@link Deadline} */
  onMissed(): void {
    // There is no time limit while the reader is paused.
    if (this.#isPaused) this.#wait();
    else if (this.#head === undefined)
      this.abort(undiciError("HeadersTimeoutError", "HEADERS_TIMEOUT", "Headers Timeout Error"));
    else this.abort(undiciError("BodyTimeoutError", "BODY_TIMEOUT", "Body Timeout Error"));
  }

  /** {@link ConnectionUser} */
  onParts(parts: readonly ResponsePart[]): void {
    this.#enter(() => {
      for (const part of parts) if (!this.#isOver) this.#onPart(part);
      this.#deliver();
    });
  }

  onEnd(): void {
    if (this.#isComplete || this.#isOver) return;
    const { socket, parser } = this.#connection;
    if (this.#head === undefined) return this.onError(createClosedError(socket));
    const parts = parser.readEnd();
    socket.destroy();
    this.onParts(parts);
  }

  onError(error: Error): void {
    this.#enter(() => this.abort(error));
  }

  onClose(): void {
    this.#writer.stop();
    if (!this.#isComplete && !this.#isOver) this.onError(this.#bodyError ?? createClosedError(this.#connection.socket));
  }

  #onPart(part: ResponsePart): void {
    // What follows the response answers no request.
    if (this.#isComplete) this.#connection.socket.destroy();
    else if (part.type === "head") {
      this.#head = part.head;
      this.#wait();
      this.#handler.onHead(part.head);
    } else if (part.type === "body") {
      this.#unread.push(part.chunk);
      this.#unreadBytes += part.chunk.length;
    } else if (part.type === "end") this.#isComplete = true;
    else if (part.type === "error") this.#onInvalid(part.error);
    else if (this.#end()) this.#handler.onUpgrade(part.head, this.#connection.detach(part.rest));
  }

  /** `fetch` misses an error that comes in the same event as the head, so an invalid body fails when its socket has closed. */
  #onInvalid(error: Error): void {
    if (this.#head === undefined) return this.abort(error);
    this.#bodyError = error;
    this.#connection.socket.destroy();
  }

  /** Passes on as much of the body as the handler takes, and stops reading while too much is left. */
  #deliver(): void {
    while (this.#unread.length > 0 && !this.#isPaused && !this.#isOver) {
      const chunk = this.#unread.shift() as Buffer;
      this.#unreadBytes -= chunk.length;
      this.#wait();
      this.#handler.onData(chunk);
    }
    if (this.#isOver) return;
    const { socket } = this.#connection;
    if (this.#unreadBytes >= socket.readableHighWaterMark && !this.#isComplete) socket.pause();
    else if (socket.isPaused()) socket.resume();
    if (this.#isComplete && this.#unread.length === 0) this.#complete(this.#head as ResponseHead);
  }

  #complete(head: ResponseHead): void {
    const connection = this.#connection;
    this.#end();
    if (head.keepsAlive) this.#writer.whenSent(() => connection.release(head));
    else if (connection.socket.writable) connection.socket.destroySoon();
    this.#handler.onEnd();
  }

  #wait(): void {
    const { headersTimeout, bodyTimeout } = UNDICI_DEFAULTS;
    if (!this.#isOver) this.#deadlines.set(this, this.#head === undefined ? headersTimeout : bodyTimeout);
  }

  /** @returns false if it had already ended. */
  #end(): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    this.#deadlines.clear(this);
    return true;
  }
}
