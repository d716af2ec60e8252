// The connections of one process's `fetch`, with the connect and keep-alive timeouts of undici.
import net, { type Socket } from "node:net";
import { mainProcess } from "../../patches/main-realm.ts";
import { isStale } from "../net/idle-sockets.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Sent } from "./request-writer.ts";
import { findHeader, ResponseParser, type ResponseHead, type ResponsePart } from "./response-parser.ts";
import { UNDICI_DEFAULTS } from "./undici-defaults.ts";

/** The request that is using a connection. */
export interface ConnectionUser {
  onParts(parts: readonly ResponsePart[]): void;
  /** The server has sent its FIN. */
  onEnd(): void;
  onError(error: Error): void;
  onClose(): void;
}

/** The connections to one origin. */
export class Pool {
  /** Value of the header `host`. */
  readonly host: string;
  readonly offersHttp2: boolean;
  /** In the order in which they were opened. */
  readonly open = new Set<Connection>();
  /** Those that became idle in this event. undici offers a connection again only in the next turn of the event loop. */
  readonly justReleased = new Set<Connection>();
  readonly #isSecure: boolean;
  readonly #address: { readonly host: string; readonly port: number };
  readonly #process: NodeProcess;

  constructor({ origin, allowH2 = true }: Sent, process: NodeProcess) {
    const { protocol, hostname, port, host } = new URL(origin);
    this.host = host;
    this.#isSecure = protocol === "https:";
    this.offersHttp2 = this.#isSecure && allowH2;
    this.#address = { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port || (this.#isSecure ? 443 : 80)) };
    this.#process = process;
    process.afterEvent.push(() => {
      if (this.justReleased.size > 0) this.justReleased.clear();
    });
  }

  /** Finds the oldest idle connection, or opens one. @param socket  One that was opened for this user. */
  take(user: ConnectionUser, socket?: Socket): Connection {
    if (socket !== undefined) return new Connection(this, socket, user);
    for (const connection of this.open) {
      if (!connection.isIdle || this.justReleased.has(connection)) continue;
      if (isStale(connection.socket)) connection.socket.destroy();
      if (connection.socket.destroyed) continue;
      connection.reuse(user);
      return connection;
    }
    return new Connection(this, this.#connect(["http/1.1"]), user);
  }

  /** Opens a connection on which the server may choose HTTP/2. */
  connectSecurely(done: (error: Error | null, socket?: Socket) => void): void {
    const socket = this.#connect(["http/1.1", "h2"]);
    const onError = (error: Error): void => done(toConnectError(error, socket));
    socket.once("error", onError).once("secureConnect", () => done(null, socket.off("error", onError)));
  }

  /** Frees the parsers, because a killed process or a finished run closes no connection. */
  end(): void {
    for (const { parser } of this.open) parser.close();
  }

  #connect(ALPNProtocols: string[]): Socket {
    const { connectTimeout, keepAliveInitialDelay } = UNDICI_DEFAULTS;
    const options = { ...this.#address, noDelay: true, keepAlive: true, keepAliveInitialDelay };
    const socket = this.#isSecure
      ? mainProcess.getBuiltinModule("node:tls").connect({ ...options, ALPNProtocols })
      : net.connect(options);
    // The socket of a pending request keeps the process alive, and not this timer.
    const timer = this.#process.loop.backgroundTimers.create("fetch connect timeout", () => {
      socket.destroy(createTimeoutError(listAttempts(socket) ?? `attempted address: ${options.host}:${options.port}`));
    });
    timer.arm(connectTimeout);
    for (const end of [this.#isSecure ? "secureConnect" : "connect", "close"]) socket.once(end, () => timer.cancel());
    return socket;
  }
}

function listAttempts(socket: Socket): string | undefined {
  const addresses = socket.autoSelectFamilyAttemptedAddresses as readonly string[] | undefined;
  return addresses && `attempted addresses: ${addresses.join(", ")}`;
}

function createTimeoutError(attempts: string, facts: object = {}): Error {
  const message = `Connect Timeout Error (${attempts}, timeout: ${UNDICI_DEFAULTS.connectTimeout}ms)`;
  return undiciError("ConnectTimeoutError", "CONNECT_TIMEOUT", message, facts);
}

/** undici reports a timeout if one of a name's addresses was silent. */
function toConnectError(error: Error, socket: Socket): Error {
  const errors = error instanceof AggregateError ? (error.errors as NodeJS.ErrnoException[]) : [];
  if (!errors.some(({ code }) => code === "ETIMEDOUT")) return error;
  return createTimeoutError(listAttempts(socket) ?? "attempted all addresses", { cause: error });
}

/** A socket with its parser. It serves one request at a time. */
export class Connection {
  readonly socket: Socket;
  readonly parser = new ResponseParser();
  readonly #pool: Pool;
  /** Absent while it is idle. */
  #user: ConnectionUser | undefined;
  readonly #listeners = {
    data: (data: Buffer): void => {
      if (this.#user === undefined) this.socket.destroy();
      else this.#user.onParts(this.parser.read(data));
    },
    end: (): void => this.#user?.onEnd(),
    error: (error: Error): void => this.#user?.onError(toConnectError(error, this.socket)),
    timeout: (): void => {
      if (this.#user === undefined) this.socket.destroy();
    },
    close: (): void => {
      this.#leavePool();
      this.#user?.onClose();
    },
  };

  constructor(pool: Pool, socket: Socket, user: ConnectionUser) {
    this.#pool = pool;
    this.socket = socket;
    this.#user = user;
    pool.open.add(this);
    for (const [event, listener] of Object.entries(this.#listeners)) socket.on(event, listener);
  }

  get isIdle(): boolean {
    return this.#user === undefined;
  }

  reuse(user: ConnectionUser): void {
    this.#user = user;
    this.socket.setTimeout(0).ref();
  }

  /** Keeps it for another request, for as long as the last response allows. */
  release({ rawHeaders }: ResponseHead): void {
    const { socket } = this;
    const hint = /timeout=(\d+)/.exec(findHeader(rawHeaders, "keep-alive") ?? "")?.[1];
    const { keepAliveTimeout, keepAliveTimeoutThreshold, keepAliveMaxTimeout } = UNDICI_DEFAULTS;
    const restMs =
      hint === undefined
        ? keepAliveTimeout
        : Math.min(Number(hint) * 1_000 - keepAliveTimeoutThreshold, keepAliveMaxTimeout);
    this.#user = undefined;
    if (restMs <= 0 || !socket.writable) {
      socket.destroy();
      return;
    }
    socket.setTimeout(restMs).unref();
    this.#pool.justReleased.add(this);
  }

  /** Gives the socket up, with the data that followed the head of an upgrade. */
  detach(rest: Buffer): Socket {
    const { socket } = this;
    this.#leavePool();
    for (const [event, listener] of Object.entries(this.#listeners)) socket.off(event, listener);
    // It flows again with the next listener for its data.
    Reflect.set(socket, "readableFlowing", null);
    if (rest.length > 0) socket.unshift(rest);
    return socket;
  }

  #leavePool(): void {
    this.parser.close();
    this.#pool.open.delete(this);
  }
}

/** Creates an undici error, the `cause` of a rejected `fetch`. */
export function undiciError(name: string, code: string, message: string, facts: object = {}): Error {
  return Object.assign(new Error(message), { name, code: `UND_ERR_${code}`, ...facts });
}

/** The error of a connection that has ended before its response. */
export function createClosedError(socket: Socket): Error {
  const { localAddress, localPort, remoteAddress, remotePort, remoteFamily, timeout, bytesWritten, bytesRead } = socket;
  const facts = { localAddress, localPort, remoteAddress, remotePort, remoteFamily, timeout, bytesWritten, bytesRead };
  return undiciError("SocketError", "SOCKET", "other side closed", { socket: facts });
}
