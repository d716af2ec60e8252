import type { Agent, ClientRequest, IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { Timers } from "../../../../system/ports/timers.ts";
import { http, https } from "../http/modules.ts";

/** Undici's defaults, ms. */
const CONNECT_MS = 10_000;
const IDLE_MS = 4_000;
/** Margin that is subtracted from a server's keep-alive hint. */
const HINT_MARGIN_MS = 2_000;

type Connect = (this: Agent, options: object, onCreate: unknown) => Duplex;

/** Creates an HTTP agent with the connect and keep-alive timeouts of `fetch`. */
export function fetchAgent(protocol: string, timers: Timers): Agent {
  const agent = protocol === "https:" ? new https.Agent({ keepAlive: true }) : new http.Agent({ keepAlive: true });
  const connect = Reflect.get(agent, "createConnection") as unknown as Connect;
  const reuse = agent.reuseSocket.bind(agent);
  return Object.assign(agent, {
    createConnection(options: { host: string; port: number }, onCreate: unknown): Duplex {
      const socket = connect.call(agent, options, onCreate);
      limit(socket, protocol === "https:" ? "secureConnect" : "connect", options, timers);
      return socket;
    },
    keepSocketAlive(
      socket: Socket & { readonly _httpMessage?: ClientRequest & { readonly res?: IncomingMessage } },
    ): boolean {
      const hint = /timeout=(\d+)/.exec(String(socket._httpMessage?.res?.headers["keep-alive"]))?.[1];
      const restMs = hint === undefined ? IDLE_MS : Number(hint) * 1_000 - HINT_MARGIN_MS;
      if (restMs > 0) socket.setTimeout(restMs).unref();
      return restMs > 0;
    },
    reuseSocket(socket: Socket, request: ClientRequest): void {
      socket.setTimeout(0);
      reuse(socket, request);
    },
  });
}

function limit(socket: Duplex, event: string, { host, port }: { host: string; port: number }, timers: Timers): void {
  const timer = timers.create("fetch connect timeout", () => {
    const facts = `attempted address: ${host}:${port}, timeout: ${CONNECT_MS}ms`;
    socket.destroy(undiciError("ConnectTimeoutError", "CONNECT_TIMEOUT", `Connect Timeout Error (${facts})`));
  });
  timer.arm(CONNECT_MS);
  for (const end of [event, "close"])
    socket.once(end, () => {
      timer.cancel();
    });
}

/** Creates an undici error, the `cause` of a rejected `fetch`. */
export function undiciError(name: string, code: string, message: string, facts: object = {}): Error {
  return Object.assign(new Error(message), { name, code: `UND_ERR_${code}`, ...facts });
}

/** Renames errors of connections that ended too early: undici and Node's client have different names. */
export function translated(error: NodeJS.ErrnoException, socket: Socket | null): Error {
  const isEarlyEnd = error.code === "ECONNRESET" && (error.message === "socket hang up" || error.message === "aborted");
  if (isEarlyEnd) return undiciError("SocketError", "SOCKET", "other side closed", { socket: factsOf(socket) });
  if (error.code?.startsWith("HPE_") === true) error.name = "HTTPParserError";
  return error;
}

function factsOf(socket: Socket | null): object | null {
  if (socket === null) return null;
  const { localAddress, localPort, remoteAddress, remotePort, remoteFamily, timeout, bytesWritten, bytesRead } = socket;
  return { localAddress, localPort, remoteAddress, remotePort, remoteFamily, timeout, bytesWritten, bytesRead };
}
