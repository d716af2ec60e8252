import { once } from "node:events";
import { WebSocket, WebSocketServer } from "ws";
import { config, logger, REQUEST_TIMEOUT_MS } from "./config.ts";
import { LogError, Request } from "./protocol.ts";

export function serveRpc(handle: (request: Request) => Promise<unknown>): WebSocketServer {
  const server = new WebSocketServer({ host: config.HOST, port: config.PORT });
  server.on("connection", (socket) => {
    socket.on("error", (err) => logger.debug({ err }, "client socket failed"));
    socket.on("message", async (data) => {
      const { id, request } = JSON.parse(data.toString());
      try {
        socket.send(JSON.stringify({ id, result: await handle(Request.parse(request)) }));
      } catch (err) {
        if (!(err instanceof LogError)) logger.error({ err }, "request failed");
        socket.send(JSON.stringify({ id, error: err instanceof LogError ? err.code : "INTERNAL" }));
      }
    });
  });
  return server;
}

/** One multiplexed WebSocket per broker. A timeout drops the connection, as it may be half open. */
export class RpcPool {
  readonly #sockets = new Map<string, WebSocket>();
  readonly #pending = new Map<number, PromiseWithResolvers<any> & { socket: WebSocket }>();
  #nextId = 1;

  async call<T>(url: string, request: Request): Promise<T> {
    const socket = this.#sockets.get(url) ?? this.#connect(url);
    if (socket.readyState === WebSocket.CONNECTING) await once(socket, "open");
    const id = this.#nextId++;
    const call = { ...Promise.withResolvers<T>(), socket };
    this.#pending.set(id, call);
    const timer = setTimeout(() => {
      call.reject(new LogError("TIMEOUT"));
      socket.terminate();
    }, REQUEST_TIMEOUT_MS);
    socket.send(JSON.stringify({ id, request }), (err) => err && call.reject(err));
    try {
      return await call.promise;
    } finally {
      clearTimeout(timer);
      this.#pending.delete(id);
    }
  }

  #connect(url: string): WebSocket {
    const socket = new WebSocket(url, { handshakeTimeout: REQUEST_TIMEOUT_MS });
    socket.on("error", (err) => logger.debug({ err, url }, "broker socket failed"));
    socket.on("message", (data) => {
      const { id, result, error } = JSON.parse(data.toString());
      if (error) this.#pending.get(id)?.reject(new LogError(error));
      else this.#pending.get(id)?.resolve(result);
    });
    socket.on("close", () => {
      this.#sockets.delete(url);
      for (const call of this.#pending.values()) if (call.socket === socket) call.reject(new LogError("DISCONNECTED"));
    });
    this.#sockets.set(url, socket);
    return socket;
  }
}
