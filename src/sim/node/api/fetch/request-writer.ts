import type { Socket } from "node:net";
import { http } from "../http/modules.ts";
import { findHeader } from "./response-parser.ts";

/** A request as `fetch` dispatches it. */
export interface Sent {
  readonly origin: string | URL;
  readonly path: string;
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: AsyncIterable<Uint8Array> | string | Uint8Array | null;
  readonly upgrade?: string;
  readonly allowH2?: boolean;
}

/** Requests that need no length if they have no body. */
const WITHOUT_BODY: ReadonlySet<string> = new Set(["GET", "HEAD", "DELETE", "OPTIONS", "TRACE"]);

/** Writes one request. The head and all pieces of the body that are ready in one tick leave in one write. */
export class RequestWriter {
  readonly method: string;
  readonly #body: Sent["body"];
  readonly #isChunked: boolean;
  /** The head, until the first piece of the body or its end takes it along. */
  #head: string;
  /** Bytes as latin1 text that the socket does not have yet. */
  #pending = "";
  #hasEnded = false;
  /** True once the socket has the last byte. */
  #isDone = false;
  #isFlushQueued = false;
  #socket: Socket | undefined;
  #isStopped = false;
  #onDrain: (() => void) | undefined;
  #onDone: (() => void) | undefined;

  /** @throws {TypeError} for a header that HTTP cannot carry. */
  constructor(sent: Sent, host: string) {
    const headers = listHeaders(sent, host);
    this.method = sent.method.toUpperCase();
    this.#body = sent.body ?? null;
    const coding = findHeader(headers, "transfer-encoding");
    const isFramed = coding !== undefined || findHeader(headers, "content-length") !== undefined;
    const addsCoding = !isFramed && (this.#body !== null || !WITHOUT_BODY.has(this.method));
    if (addsCoding) headers.push("transfer-encoding", "chunked");
    this.#isChunked = addsCoding || /\bchunked\b/i.test(coding ?? "");
    let head = `${this.method} ${sent.path} HTTP/1.1\r\n`;
    for (let i = 0; i < headers.length; i += 2) head += `${headers[i] as string}: ${headers[i + 1] as string}\r\n`;
    this.#head = `${head}\r\n`;
  }

  /** Reads the body. @param highWaterMark  Unsent bytes from which it waits for the socket. */
  async send(highWaterMark: number): Promise<void> {
    const body = this.#body;
    if (typeof body === "string" || body instanceof Uint8Array) this.#add(body);
    else if (body !== null)
      for await (const chunk of body) {
        if (this.#isStopped) return;
        this.#add(chunk);
        this.#flushSoon();
        if (this.#pending.length + (this.#socket?.writableLength ?? 0) >= highWaterMark)
          await new Promise<void>((resolve) => (this.#onDrain = resolve));
        this.#onDrain = undefined;
      }
    this.#pending += this.#takeHead() + (this.#isChunked ? "0\r\n\r\n" : "");
    this.#hasEnded = true;
    this.#flush();
  }

  /** Nothing is written before this call. */
  attach(socket: Socket): void {
    this.#socket = socket;
    this.#flush();
  }

  /** Calls `onDone` once the whole request has left the process. */
  whenSent(onDone: () => void): void {
    const socket = this.#socket as Socket;
    if (!this.#isDone) this.#onDone = onDone;
    else if (socket.writableLength === 0) onDone();
    else socket.write("", onDone);
  }

  stop(): void {
    this.#isStopped = true;
    this.#onDrain?.();
  }

  #add(chunk: string | Uint8Array): void {
    const bytes =
      typeof chunk === "string" ? Buffer.from(chunk) : Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    const text = bytes.toString("latin1");
    const isFramed = this.#isChunked && text !== "";
    this.#pending += this.#takeHead() + (isFramed ? `${text.length.toString(16)}\r\n${text}\r\n` : text);
  }

  #takeHead(): string {
    const head = this.#head;
    this.#head = "";
    return head;
  }

  #flushSoon(): void {
    if (this.#socket === undefined || this.#isFlushQueued) return;
    this.#isFlushQueued = true;
    process.nextTick(() => {
      this.#isFlushQueued = false;
      this.#flush();
    });
  }

  #flush(): void {
    const socket = this.#socket;
    if (socket?.writable !== true || this.#isStopped || this.#isDone) return;
    const onDrain = this.#onDrain;
    if (this.#pending !== "") socket.write(this.#pending, "latin1", onDrain && (() => onDrain()));
    else if (onDrain !== undefined) socket.write("", () => onDrain());
    this.#pending = "";
    this.#isDone = this.#hasEnded;
    if (this.#isDone && this.#onDone !== undefined) this.whenSent(this.#onDone);
  }
}

/** As a flat list, so that they go out in the order of undici and under these names. */
function listHeaders({ headers, upgrade }: Sent, host: string): string[] {
  const list = ["host", host, "connection", upgrade === undefined ? "keep-alive" : "upgrade"];
  if (upgrade !== undefined) list.push("upgrade", upgrade);
  const length: string[] = [];
  for (const name of Object.keys(headers)) {
    const value = headers[name] as string;
    http.validateHeaderValue(name, value);
    if (name.toLowerCase() === "content-length") length.push("content-length", value);
    else list.push(name, value);
  }
  return list.concat(length);
}
