// The connections of one process's `fetch`, with the connect and keep-alive timeouts of undici.
import net, { type Socket } from "node:net";
import type { Timers } from "../../../../ports/timers.ts";
import { mainProcess } from "../../patches/main-realm.ts";
import { findHeader, ResponseParser, type ResponseHead, type ResponsePart } from "./response-parser.ts";

/** Undici's defaults, ms. */
const CONNECT_MS = 10_000;
const IDLE_MS = 4_000;
/** Margin that is subtracted from a server's keep-alive hint. */
const HINT_MARGIN_MS = 2_000;
/** Idle connections that are kept for each origin. */
const IDLE_MAX = 256;
const SOCKET_OPTIONS = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 1_000 };

/** The request that is using a connection. */
export interface ConnectionUser {
  onParts(parts: readonly ResponsePart[]): void;
  /** The server has sent its FIN. */
  onEnd(): void;
  onError(error: Error): void;
  onClose(): void;
}

/** The connections to one origin. The one that was released last is used first. */
export class Pool {
  /** Value of the header `host`. */
  readonly host: string;
  readonly open = new Set<Connection>();
  readonly idle: Connection[] = [];
  readonly #isSecure: boolean;
  readonly #address: { readonly host: string; readonly port: number };
  readonly #timers: Timers;

  /** @param timers  Must not keep the process alive: the socket of a pending request does that. */
  constructor(origin: string | URL, timers: Timers) {
    const { protocol, hostname, port, host } = new URL(origin);
    this.host = host;
    this.#isSecure = protocol === "https:";
    this.#address = { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port || (this.#isSecure ? 443 : 80)) };
    this.#timers = timers;
  }

  take(user: ConnectionUser): Connection {
    let connection = this.idle.pop();
    while (connection?.socket.destroyed === true) connection = this.idle.pop();
    if (connection === undefined) return new Connection(this, this.#connect(), user);
    connection.reuse(user);
    return connection;
  }

  /** Frees the parsers, because a killed process or a finished run closes no connection. */
  end(): void {
    for (const { parser } of this.open) parser.close();
  }

  #connect(): Socket {
    const options = { ...this.#address, ...SOCKET_OPTIONS };
    const socket = this.#isSecure ? mainProcess.getBuiltinModule("node:tls").connect(options) : net.connect(options);
    const timer = this.#timers.create("fetch connect timeout", () => {
      const facts = `attempted address: ${options.host}:${options.port}, timeout: ${CONNECT_MS}ms`;
      socket.destroy(undiciError("ConnectTimeoutError", "CONNECT_TIMEOUT", `Connect Timeout Error (${facts})`));
    });
    timer.arm(CONNECT_MS);
    for (const end of [this.#isSecure ? "secureConnect" : "connect", "close"]) socket.once(end, () => timer.cancel());
    return socket;
  }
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
    error: (error: Error): void => this.#user?.onError(error),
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

  reuse(user: ConnectionUser): void {
    this.#user = user;
    this.socket.setTimeout(0).ref();
  }

  /** Keeps it for another request, for as long as the last response allows. */
  release({ rawHeaders }: ResponseHead): void {
    const { socket } = this;
    const hint = /timeout=(\d+)/.exec(findHeader(rawHeaders, "keep-alive") ?? "")?.[1];
    const restMs = hint === undefined ? IDLE_MS : Number(hint) * 1_000 - HINT_MARGIN_MS;
    this.#user = undefined;
    if (restMs <= 0 || !socket.writable || this.#pool.idle.length >= IDLE_MAX) {
      socket.destroy();
      return;
    }
    socket.setTimeout(restMs).unref();
    this.#pool.idle.push(this);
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
    const { open, idle } = this.#pool;
    this.parser.close();
    open.delete(this);
    if (idle.includes(this)) idle.splice(idle.indexOf(this), 1);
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
