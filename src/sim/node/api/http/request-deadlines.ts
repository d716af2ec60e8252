import type { Server, Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { Timer } from "../../../../ports/timers.ts";
import type { NodeProcess } from "../node-process.ts";

/**
 * HTTP parsers of a process's open connections. Node.js retains each, and with it the program's heap, until its
 * connection closes. A killed process or a finished run closes nothing, so they are freed here.
 */
export class OpenParsers {
  readonly #sockets = new Set<Duplex>();

  constructor({ outside, onEnd }: NodeProcess) {
    onEnd.push(() => {
      const sockets = [...this.#sockets];
      this.#sockets.clear();
      // One of them may be running now.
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
    if (parser == null) continue;
    parser.remove();
    parser.close();
    // Parsers are pooled, so an earlier run may still know this one. It must not lead to this run's program.
    for (const key of Reflect.ownKeys(parser)) Reflect.set(parser, key, null);
  }
}

/** The native HTTP parser of one connection. */
interface Parser {
  /** Removes it from its server's connection list. */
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
  /** Parsers with a request in progress. */
  active(): Parser[];
  all(): Parser[];
}

/** Common part of Node's `http.Server` and `https.Server`. */
type HttpServer = Server & {
  readonly headersTimeout: number;
  readonly requestTimeout: number;
  readonly connectionsCheckingInterval?: number;
};

function privateOf(owner: object, name: string): unknown {
  const key = Object.getOwnPropertySymbols(owner).find(({ description }) => description === name);
  return key === undefined ? undefined : (owner as Record<symbol, unknown>)[key];
}

/** Finds the listener that starts the built-in check for slow requests, which uses a real timer. */
function findBuiltinCheck(server: Server): (() => void) | undefined {
  const found = server.listeners("listening").find(({ name }) => name === "setupConnectionsTracking");
  return found;
}

/** `headersTimeout` and `requestTimeout` of an HTTP server by the node's clock. Other servers are left alone. */
export function watchRequests(process: NodeProcess, server: Server, parsers: OpenParsers): void {
  const search = findBuiltinCheck(server);
  if (search === undefined) return;
  server.removeListener("listening", search);
  server.prependListener("listening", () => {
    // It also creates the connection list, which the server needs.
    process.outside(() => {
      search.call(server);
      clearInterval(privateOf(server, "http.server.connectionsCheckingInterval") as NodeJS.Timeout);
    });
    new RequestDeadlines(process, server as HttpServer, parsers).start();
  });
}

/** Checks for slow requests every `connectionsCheckingInterval` since `listen`, while the server has connections. */
class RequestDeadlines {
  readonly #server: HttpServer;
  readonly #parsers: OpenParsers;
  readonly #clock: NodeProcess["env"]["clock"];
  readonly #timer: Timer;
  readonly #begunMs = new Map<Parser, number>();
  readonly #startMs: number;

  constructor({ env, loop }: NodeProcess, server: HttpServer, parsers: OpenParsers) {
    this.#server = server;
    this.#parsers = parsers;
    this.#clock = env.clock;
    this.#startMs = env.clock.monotonic();
    this.#timer = loop.backgroundTimers.create("http slow requests", () => {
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
    // A connection of HTTP/2 has none.
    if (parser == null) return;
    // The deadline starts at accept, so that an idle connection times out, too.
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

/** As in Node.js: emits `clientError`, or sends 408 and closes. */
function refuse(socket: Socket): void {
  const onError = socket.listeners("error").find(({ name }) => name === "socketOnError");
  const error = Object.assign(new Error("Request timeout"), { code: "ERR_HTTP_REQUEST_TIMEOUT" });
  onError?.call(socket, error);
}
