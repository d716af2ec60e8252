import type { Server, Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { Timer } from "../../../../system/ports/timers.ts";
import type { NodeProcess } from "../node-process.ts";

/**
 * Parsers of the connections that a process has open. The runtime keeps each until its connection closes, and with it all that the program knows;
 * but a process that was killed, or whose run is over, closes nothing.
 */
export class OpenParsers {
  readonly #sockets = new Set<Duplex>();

  constructor({ outside, onEnd }: NodeProcess) {
    onEnd.push(() => {
      const sockets = [...this.#sockets];
      this.#sockets.clear();
      // One of them may be at work just now.
      if (sockets.length > 0) outside(() => setImmediate(closeAll, sockets));
    });
  }

  watch(socket: Duplex): void {
    if (this.#sockets.has(socket)) return;
    this.#sockets.add(socket);
    socket.once("close", () => {
      this.#sockets.delete(socket);
    });
  }
}

function closeAll(sockets: readonly Duplex[]): void {
  for (const socket of sockets) {
    const { parser } = socket as { readonly parser?: Parser | null };
    parser?.remove();
    parser?.close();
  }
}

/** The runtime's parser of one connection, in its native part. */
interface Parser {
  /** Takes it from its server's list. */
  remove(): void;
  close(): void;
  readonly constructor: { readonly kOnMessageBegin: number };
  readonly socket: Socket | null;
  readonly incoming: { readonly complete: boolean } | null;
  /** Called when the first byte of a message arrives. */
  [onMessageBegin: number]: (() => void) | null;
}

type ServerSocket = Socket & { readonly parser: Parser | null };

interface Connections {
  /** Those in whose midst a request is. */
  active(): Parser[];
  all(): Parser[];
}

/** Common part of the runtime's `http.Server` and `https.Server`. */
type HttpServer = Server & {
  readonly headersTimeout: number;
  readonly requestTimeout: number;
  readonly connectionsCheckingInterval?: number;
};

function privateOf(owner: object, name: string): unknown {
  const key = Object.getOwnPropertySymbols(owner).find(({ description }) => description === name);
  return key === undefined ? undefined : (owner as Record<symbol, unknown>)[key];
}

/** The function that starts the runtime's own search for slow requests, which goes by a real timer. */
function ownSearchOf(server: Server): (() => void) | undefined {
  const found = server.listeners("listening").find(({ name }) => name === "setupConnectionsTracking");
  return found as (() => void) | undefined;
}

/** `headersTimeout` and `requestTimeout` of an HTTP server by the node's clock. Other servers are left alone. */
export function watchRequests(process: NodeProcess, server: Server, parsers: OpenParsers): void {
  const search = ownSearchOf(server);
  if (search === undefined) return;
  server.removeListener("listening", search);
  server.prependListener("listening", () => {
    // It also makes the list of connections, which the server needs.
    process.outside(() => {
      search.call(server);
      clearInterval(privateOf(server, "http.server.connectionsCheckingInterval") as NodeJS.Timeout);
    });
    new RequestDeadlines(process, server as HttpServer, parsers).start();
  });
}

/** Looks for slow requests every `connectionsCheckingInterval` from the moment on at which the server listens, while it has connections. */
class RequestDeadlines {
  readonly #server: HttpServer;
  readonly #parsers: OpenParsers;
  readonly #clock: NodeProcess["env"]["clock"];
  readonly #timer: Timer;
  readonly #begunMs = new Map<Parser, number>();
  readonly #startMs: number;

  constructor({ env }: NodeProcess, server: HttpServer, parsers: OpenParsers) {
    this.#server = server;
    this.#parsers = parsers;
    this.#clock = env.clock;
    this.#startMs = env.clock.monotonic();
    this.#timer = env.timers.create("http slow requests", () => {
      this.#check();
    });
  }

  start(): void {
    const isSecure = "setSecureContext" in this.#server;
    this.#server.on(isSecure ? "secureConnection" : "connection", (socket: ServerSocket) => {
      this.#parsers.watch(socket);
      this.#watch(socket);
    });
  }

  #watch({ parser }: ServerSocket): void {
    if (parser === null) return;
    // A connection counts from its first moment, so that one on which nothing is said ends too.
    const begin = (): void => {
      this.#begunMs.set(parser, this.#clock.monotonic());
    };
    begin();
    parser[parser.constructor.kOnMessageBegin] = begin;
    if (!this.#timer.isArmed) this.#arm();
  }

  #arm(): void {
    const { connectionsCheckingInterval: everyMs = 30_000 } = this.#server;
    const sinceStartMs = this.#clock.monotonic() - this.#startMs;
    this.#timer.arm(everyMs - (sinceStartMs % everyMs));
  }

  #check(): void {
    const connections = privateOf(this.#server, "http.server.connections") as Connections | undefined;
    if (!this.#server.listening || connections === undefined || connections.all().length === 0) {
      this.#begunMs.clear();
      return;
    }
    const { headersTimeout, requestTimeout } = this.#server;
    const now = this.#clock.monotonic();
    const active = new Set(connections.active());
    for (const [parser, begunMs] of this.#begunMs) {
      if (!active.has(parser)) this.#begunMs.delete(parser);
      else if (isOver(parser, now - begunMs, headersTimeout, requestTimeout)) {
        this.#begunMs.delete(parser);
        if (parser.socket !== null) refuse(parser.socket);
      }
    }
    this.#arm();
  }
}

function isOver({ incoming }: Parser, tookMs: number, headersTimeoutMs: number, requestTimeoutMs: number): boolean {
  const hasHeaders = incoming !== null && !incoming.complete;
  return (
    (!hasHeaders && headersTimeoutMs > 0 && tookMs > headersTimeoutMs) ||
    (requestTimeoutMs > 0 && tookMs > requestTimeoutMs)
  );
}

/** As the runtime does: `clientError`, or an answer of 408 and the end. */
function refuse(socket: Socket): void {
  const onError = socket.listeners("error").find(({ name }) => name === "socketOnError");
  const error = Object.assign(new Error("Request timeout"), { code: "ERR_HTTP_REQUEST_TIMEOUT" });
  onError?.call(socket, error);
}
