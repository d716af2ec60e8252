// `node:http2`: Node's own code and nghttp2, over the node's sockets and clock.
//
// Models: all of the protocol, with and without TLS. The order of frames is that of this Node.js version.
// Omits: `respondWithFile` and `respondWithFD`, which read in native code.

import type { Http2Server, Http2Session, Http2Stream, OutgoingHttpHeaders, ServerHttp2Stream } from "node:http2";
import net, { type Socket } from "node:net";
import tls from "node:tls";
import { realTurns } from "../../patches/real-turns.ts";
import { parseObject } from "../argument-errors.ts";
import { notSimulated } from "../net/handle.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Original, Shim, Shims } from "../shim.ts";
import { NativeOwners } from "./native-owners.ts";
import { wrapSocket } from "./session-socket.ts";

type Callback = (...args: unknown[]) => void;

interface ConnectOptions {
  readonly protocol?: string;
  readonly createConnection?: (authority: URL, options: object) => Socket;
}

export function http2Api(process: NodeProcess): Shims {
  let isUsed = false;
  const use = (): void => {
    if (!isUsed) process.env.observer.point("http2.used");
    isUsed = true;
    realTurns.allow();
  };
  const createServer =
    (event: string): Shim =>
    (args, original) => {
      use();
      return adaptServer(process, original(...args) as Http2Server, event);
    };
  return {
    "node:http2.createServer": createServer("connection"),
    "node:http2.createSecureServer": createServer("secureConnection"),
    "node:http2.connect": ([authority, ...rest], original) => {
      use();
      const given = (typeof rest[0] === "object" ? parseObject("options", rest[0]) : {}) as ConnectOptions;
      const createConnection = (url: URL, options: object): Socket =>
        wrapSocket((given.createConnection ?? connect)(url, options));
      const listener = rest.find((arg) => typeof arg === "function");
      return adaptSession(process, original(authority, { ...given, createConnection }, listener) as Http2Session);
    },
  };
}

/** The default connection of `http2.connect`. */
function connect(authority: URL, options: ConnectOptions): Socket {
  const protocol = authority.protocol || (options.protocol ?? "https:");
  const host = (authority.hostname || authority.host || "localhost").replace(/^\[|\]$/g, "");
  const port = Number(authority.port || (protocol === "http:" ? 80 : 443));
  if (protocol === "http:") return net.connect({ port, host, ...options });
  if (protocol === "https:") return tls.connect(port, host, { ...options, ALPNProtocols: ["h2"] });
  throw Object.assign(new Error(`protocol "${protocol}" is unsupported.`), { code: "ERR_HTTP2_UNSUPPORTED_PROTOCOL" });
}

/** @param event  The event in which Node.js creates a session. */
function adaptServer(process: NodeProcess, server: Http2Server & { timeout?: number }, event: string): Http2Server {
  const createSession = server.listeners(event)[0] as Original;
  let timeout = 0;
  server.removeListener(event, createSession).prependListener(event, (socket: Socket & { alpnProtocol?: unknown }) => {
    const isOther = socket.alpnProtocol === false || socket.alpnProtocol === "http/1.1";
    // Node.js would start a real timer for the server's timeout.
    if (!isOther) {
      timeout = server.timeout ?? 0;
      server.timeout = 0;
    }
    createSession.call(server, isOther ? Object.assign(socket, { server }) : wrapSocket(socket));
  });
  // Without a listener, Node.js would start a real timer here, too.
  server.on("unknownProtocol", (socket: Socket) => {
    if (server.listenerCount("unknownProtocol") === 1) socket.end("HTTP/1.0 403 Forbidden\r\n\r\n");
  });
  return server.prependListener("session", (session) => {
    server.timeout = timeout;
    adaptSession(process, session);
    if (timeout > 0) session.setTimeout(timeout, () => server.emit("timeout", session) || session.destroy());
  });
}

/** Gives a session and its streams the node's clock. */
function adaptSession(process: NodeProcess, session: Http2Session): Http2Session {
  NativeOwners.of(process).add(session);
  const ping = session.ping.bind(session) as Original;
  // A ping without a payload would carry the real time.
  session.ping = (...args: unknown[]) => {
    const callback = args.at(-1);
    if (typeof callback !== "function") return ping(...args) as boolean;
    const startMs = process.time.now();
    const onAck: Callback = (error, _realMs, ...rest) =>
      (callback as Callback)(error, process.time.now() - startMs, ...rest);
    return ping((args.length > 1 ? args[0] : undefined) ?? Buffer.alloc(8), onAck) as boolean;
  };
  const request = (Reflect.get(session, "request") as Original | undefined)?.bind(session);
  if (request !== undefined)
    Object.assign(session, {
      request: (...args: unknown[]) => adaptStream(process, request(...args) as ServerHttp2Stream),
    });
  return withOwnTimeout(session).prependListener("stream", (stream: ServerHttp2Stream) => adaptStream(process, stream));
}

function adaptStream(process: NodeProcess, stream: ServerHttp2Stream): Http2Stream {
  NativeOwners.of(process).add(withOwnTimeout(stream));
  if (!("respond" in (stream as object))) return stream;
  const respond = stream.respond.bind(stream) as Original;
  const pushStream = stream.pushStream.bind(stream) as Original;
  const refuseFile = (): never => {
    throw notSimulated("node:http2 respond", "a file", "Pipe fs.createReadStream into the stream.");
  };
  return Object.assign(stream, {
    respond: (headers?: OutgoingHttpHeaders | string[], options?: { readonly sendDate?: boolean }) =>
      respond(options?.sendDate === false ? headers : withDate(headers, process.env.clock.wall()), options),
    pushStream: (...args: unknown[]) =>
      pushStream(...args.slice(0, -1), (error: unknown, pushed?: ServerHttp2Stream, headers?: unknown) => {
        if (pushed !== undefined) adaptStream(process, pushed);
        (args.at(-1) as Callback)(error, pushed, headers);
      }),
    respondWithFile: refuseFile,
    respondWithFD: refuseFile,
  });
}

/** Node.js would add the real date. */
function withDate(headers: OutgoingHttpHeaders | string[] = {}, wallMs: number): object {
  const date = new Date(wallMs).toUTCString();
  if (!Array.isArray(headers)) return { ...parseObject("headers", headers), date: headers["date"] ?? date };
  return headers.some((name, i) => i % 2 === 0 && /^date$/i.test(name)) ? headers : [...headers, "date", date];
}

/** Sessions and streams share `setTimeout` with sockets, whose version has a shim. */
function withOwnTimeout<T extends object>(owner: T): T {
  return Object.assign(owner, { setTimeout: Reflect.get(net.Socket.prototype, "setTimeout") });
}
