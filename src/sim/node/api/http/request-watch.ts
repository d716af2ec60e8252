import { errorMonitor } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Server, Socket } from "node:net";
import { Network } from "../net/network.ts";
import type { NodeProcess } from "../node-process.ts";

/** Properties that any use of a response or request reads, and any check whether its client is still there. */
const RESPONSE_KEYS = ["_header", "_closed", "destroyed", "finished", "socket", "statusCode"];
const REQUEST_KEYS = ["_readableState", "aborted", "socket"];
const OPERATION_MAX = 200;

interface Watched {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly socket: Socket;
  readonly operation: string;
  /** Listeners that the socket had before the handler ran. */
  readonly socketListeners: number;
  readonly peer: string;
  readonly port: number;
  /** Number in the records; 0 until the request is complete. */
  id: number;
  state: "open" | "hung-up" | "noticed" | "ended";
}

/**
 * Records what the HTTP handlers of a process do with their requests:
 *
 * - `request.begin`: a handler has a whole request, or all that arrives unless it reads the body.
 * - `request.hang-up`: its client closed the connection first.
 * - `request.end`: it began the response, or closed the connection. After a hang-up any use of the request or response counts,
 *   because frameworks check for a closed connection and then skip `end()`.
 *
 * `listeners` counts those that wait for the client to hang up, as a long poll does.
 */
export class RequestWatch {
  readonly #process: NodeProcess;
  /** An ended request has no value, because the garbage collector would keep that, with both its messages, until a full collection. */
  readonly #byResponse = new WeakMap<object, Watched | undefined>();
  readonly #bySocket = new WeakMap<Socket, Set<Watched>>();
  /** Requests whose body is still arriving. */
  readonly #incomplete = new Set<Watched>();
  /** Requests without a client that were used in this event. */
  readonly #used = new Set<Watched>();
  /** Requests whose connection closed in this event. Node.js and loggers use them then, which says nothing about the handler. */
  readonly #closing = new Set<Watched>();
  #count = 0;

  constructor(process: NodeProcess) {
    this.#process = process;
    process.afterEvent.push(() => this.#afterEvent());
  }

  /** Sees the requests of a server without a listener, since libraries replace those. */
  watch(server: Server): void {
    if (!("requestTimeout" in server) || Object.hasOwn(server, "emit")) return;
    const value = (...args: unknown[]): boolean => {
      if (args[0] === "request") this.#onRequest(args[1] as IncomingMessage, args[2] as ServerResponse);
      const { emit } = Object.getPrototypeOf(server) as { readonly emit: (...args: unknown[]) => boolean };
      return emit.apply(server, args);
    };
    Object.defineProperty(server, "emit", { value, configurable: true, writable: true });
  }

  /** A message of this process got its head. */
  onHead(message: object): void {
    const watched = this.#byResponse.get(message);
    if (watched?.state === "open") this.#end(watched, { status: watched.response.statusCode });
  }

  #onRequest(request: IncomingMessage, response: ServerResponse): void {
    const { socket, method = "", url = "", headers } = request as Partial<IncomingMessage>;
    // A request that the program injects has no connection.
    if (socket?.remotePort === undefined || this.#byResponse.has(response)) return;
    if (headers?.accept === "text/event-stream" || request.httpVersionMajor === 2) return;
    const watched: Watched = {
      request,
      response,
      socket,
      operation: `${method} ${url}`.slice(0, OPERATION_MAX),
      peer: Network.of(this.#process).machineAt(socket.remoteAddress ?? ""),
      port: socket.remotePort,
      socketListeners: socket.listenerCount("close") + (this.#bySocket.has(socket) ? 0 : 1),
      id: 0,
      state: "open",
    };
    this.#byResponse.set(response, watched);
    this.#listOpen(socket).add(watched);
    this.#incomplete.add(watched);
  }

  #listOpen(socket: Socket): Set<Watched> {
    const known = this.#bySocket.get(socket);
    if (known !== undefined) return known;
    const open = new Set<Watched>();
    const onClose = (isByPeer: boolean): void => {
      for (const watched of open) this.#onClose(watched, isByPeer);
    };
    socket.prependListener("end", () => onClose(true));
    socket.prependListener("close", () => onClose(false));
    socket.on(errorMonitor as unknown as "error", (error) => onClose("syscall" in error));
    this.#bySocket.set(socket, open);
    return open;
  }

  #onClose(watched: Watched, isByPeer: boolean): void {
    if (watched.state === "open" && (!isByPeer || watched.id === 0)) {
      this.#end(watched, {});
      return;
    }
    this.#closing.add(watched);
    if (watched.state !== "open") return;
    watched.state = "hung-up";
    this.#process.env.observer.point("request.hang-up", { id: watched.id, ...countListeners(watched) });
    const onUse = (): void => void this.#used.add(watched);
    for (const key of RESPONSE_KEYS) observeProperty(watched.response, key, onUse);
    for (const key of REQUEST_KEYS) observeProperty(watched.request, key, onUse);
  }

  #afterEvent(): void {
    for (const watched of this.#incomplete) if (hasArrived(watched.request)) this.#begin(watched);
    if (this.#used.size + this.#closing.size === 0) return;
    for (const watched of [...this.#used]) {
      const { response, state, id, peer, port } = watched;
      if (state === "ended") continue;
      if (response.writableEnded || response.headersSent) {
        this.#end(watched, { status: response.statusCode, peer, port });
      } else if (state === "hung-up" && !this.#closing.has(watched)) {
        watched.state = "noticed";
        this.#process.env.observer.point("request.end", { id });
      }
    }
    this.#used.clear();
    this.#closing.clear();
  }

  #begin(watched: Watched): void {
    this.#incomplete.delete(watched);
    watched.id = ++this.#count;
    this.#process.env.observer.point("request.begin", { id: watched.id, operation: watched.operation });
  }

  #end(watched: Watched, fields: Readonly<Record<string, string | number>>): void {
    if (watched.id === 0 && "status" in fields) this.#begin(watched);
    const listeners = watched.state === "open" ? countListeners(watched) : {};
    watched.state = "ended";
    this.#byResponse.set(watched.response, undefined);
    this.#incomplete.delete(watched);
    this.#bySocket.get(watched.socket)?.delete(watched);
    if (watched.id > 0) this.#process.env.observer.point("request.end", { id: watched.id, ...fields, ...listeners });
  }
}

/** An unread body stops arriving when its buffer is full. */
function hasArrived(request: IncomingMessage): boolean {
  return (
    request.complete || (request.readableFlowing === null && request.readableLength >= request.readableHighWaterMark)
  );
}

function countListeners({ request, response, socket, socketListeners }: Watched): { listeners?: number } {
  // A request closes when its body has been read. The listeners that its reader left behind never run again.
  const ofRequest = request.closed ? 0 : request.listenerCount("close") + request.listenerCount("aborted");
  const listeners = ofRequest + response.listenerCount("close") + socket.listenerCount("close") - socketListeners;
  return listeners > 0 ? { listeners } : {};
}

/** Replaces a property by an accessor that behaves alike and reports each use. */
function observeProperty(owner: object, key: string, onUse: () => void): void {
  let holder: object | null = owner;
  while (holder !== null && !Object.hasOwn(holder, key)) holder = Reflect.getPrototypeOf(holder);
  const before = (holder && Reflect.getOwnPropertyDescriptor(holder, key)) ?? {};
  let value: unknown = before.value;
  Reflect.defineProperty(owner, key, {
    configurable: true,
    enumerable: holder === owner && before.enumerable === true,
    get: (): unknown => {
      onUse();
      return before.get === undefined ? value : before.get.call(owner);
    },
    set: (next: unknown) => {
      onUse();
      if (before.set === undefined) value = next;
      else before.set.call(owner, next);
    },
  });
}
