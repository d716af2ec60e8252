// The server's side of HTTP/1.1 on simulated TCP, with or without simulated TLS.
import type { Connection } from "../../sim/tcp/connection.ts";
import { SocketReader } from "../../ports/socket-reader.ts";
import { OptionalTls } from "../../ports/tls-hello.ts";
import type { NodeEnv } from "../../ports/node.ts";
import { getHeader, RequestParser, type RequestHead } from "./parser.ts";
import { formatHead, formatStatusLine, hasNoBody, openTcp, type HeaderList } from "./wire.ts";

export interface Request {
  readonly head: RequestHead;
  readonly body: string;
}

export interface Response {
  readonly status: number;
  readonly headers: HeaderList;
  readonly body: string;
}

/** Receives one request of a connection at a time. The next one follows `respond` or `finish`. */
export type Handler = (request: Request, connection: ServerConnection) => void;

const BACKLOG = 4_096;

export function serveHttp(env: NodeEnv, ports: readonly number[], handler: Handler): void {
  for (const port of new Set(ports)) {
    const onReady = (): void => {
      const socket = typeof listener === "string" ? undefined : listener.accept();
      if (socket !== undefined) new ServerConnection(socket, handler);
    };
    const listener = openTcp(env).listen({ port, backlog: BACKLOG, onReady });
  }
}

export class ServerConnection {
  readonly socket: Connection;
  isOpen = true;
  /** Called if the client hangs up before the current request is finished. */
  onAbort: (() => void) | undefined;
  readonly #handler: Handler;
  readonly #reader: SocketReader;
  readonly #parser = new RequestParser();
  readonly #tls: OptionalTls;
  #arriving: { head: RequestHead; body: string } | undefined;
  #current: RequestHead | undefined;
  #isDispatching = false;

  constructor(socket: Connection, handler: Handler) {
    this.socket = socket;
    this.#tls = new OptionalTls(socket, ["http/1.1"]);
    this.#handler = handler;
    this.#reader = new SocketReader(socket, {
      onData: (data) => {
        this.#parser.push(this.#tls.receive(data));
        this.#dispatch();
      },
      onEnd: () => {
        this.#close();
        this.onAbort?.();
      },
    });
  }

  respond({ status, headers, body }: Response): void {
    if (!this.isOpen || this.#current === undefined) return;
    const { method, keepAlive } = this.#current;
    const all = [...headers];
    if (!hasNoBody("GET", status)) all.push(["content-length", `${body.length}`]);
    const isKept = keepAlive && getHeader({ headers }, "connection") !== "close";
    if (getHeader({ headers }, "connection") === undefined) all.push(["connection", isKept ? "keep-alive" : "close"]);
    this.socket.write(formatHead(formatStatusLine(status), all) + (hasNoBody(method, status) ? "" : body));
    this.finish(isKept);
  }

  /** Ends a response that the handler wrote to the socket. */
  finish(isKept: boolean): void {
    this.#current = this.onAbort = undefined;
    if (isKept) this.#dispatch();
    else this.#close();
  }

  reset(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#reader.detach();
    this.socket.flush();
    this.socket.reset();
  }

  /** Leaves the socket to the caller after an upgrade. @returns the bytes that followed the request. */
  detach(): string {
    this.isOpen = false;
    this.#reader.detach();
    return this.#parser.takeRest();
  }

  get isSecure(): boolean {
    return this.#tls.isSecure;
  }

  #dispatch(): void {
    // A handler that responds at once returns here through `finish`.
    if (this.#isDispatching) return;
    this.#isDispatching = true;
    while (this.isOpen && this.#current === undefined) {
      const part = this.#parser.next();
      if (part === undefined) break;
      if (part.type === "error") {
        this.socket.write(formatHead(formatStatusLine(400), [["connection", "close"]]));
        this.#close();
      } else if (part.type === "head") {
        this.#arriving = { head: part.head, body: "" };
        if (getHeader(part.head, "expect")?.toLowerCase() === "100-continue")
          this.socket.write(formatHead(formatStatusLine(100), []));
      } else if (this.#arriving === undefined) continue;
      else if (part.type === "body") this.#arriving.body += part.data;
      else {
        this.#current = this.#arriving.head;
        this.#handler(this.#arriving, this);
      }
    }
    this.#isDispatching = false;
  }

  #close(): void {
    this.isOpen = false;
    this.socket.close();
  }
}
