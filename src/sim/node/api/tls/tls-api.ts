import net, { type NetConnectOpts, type Server, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { encodeHello, readHello, type Hello } from "../../../../ports/tls-hello.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Shims } from "../shim.ts";
import { SecureSocket } from "./secure-socket.ts";

interface ConnectOptions {
  readonly host?: string;
  readonly port?: number;
  readonly servername?: string;
  /** An existing connection. */
  readonly socket?: Duplex;
  readonly ALPNProtocols?: readonly string[] | Uint8Array;
  readonly timeout?: number | null;
}

/** Default handshake timeout of Node.js, ms. */
const HANDSHAKE_MS = 120_000;

/**
 * `node:tls`, and `https` above it: plain bytes after a handshake of one round trip. Certificates are not verified, and
 * a server needs none.
 */
export function tls(process: NodeProcess): Shims {
  process.beforeListen.push(secureServer);
  return {
    "node:tls.connect": (args) => connect(args),
    "node:tls.createServer": (args, original, self) => Reflect.apply(original, self, args),
  };
}

/** `connect(options, callback)`, or with a port and a host in front. */
function parseConnectOptions(args: readonly unknown[]): ConnectOptions {
  const options: ConnectOptions = Object.assign({}, ...args.filter((arg) => typeof arg === "object")) as ConnectOptions;
  const [port, host] = args;
  return {
    ...options,
    ...(typeof port === "number" || typeof port === "string" ? { port: Number(port) } : {}),
    ...(typeof host === "string" ? { host } : {}),
  };
}

function connect(args: readonly unknown[]): SecureSocket {
  const options = parseConnectOptions(args);
  const under = options.socket ?? net.connect({ ...options, timeout: undefined } as NetConnectOpts);
  const socket = new SecureSocket(under);
  const onSecure = args.at(-1);
  if (typeof onSecure === "function") socket.once("secureConnect", onSecure as () => void);
  if (options.timeout != null) socket.setTimeout(options.timeout);
  const servername = options.servername ?? (net.isIP(options.host ?? "") === 0 ? (options.host ?? "localhost") : "");
  const begin = (): void => {
    socket.isOpening = false;
    under.write(encodeHello({ from: "client", servername, alpn: parseAlpn(options.ALPNProtocols) }));
    awaitHello(under, (hello) => {
      under.removeListener("end", onEnd);
      if (hello === undefined) {
        socket.destroy(wrongVersion());
        return;
      }
      socket.secure({ alpn: hello.alpn?.[0] ?? false, servername: servername === "" ? false : servername });
      socket.emit("secure");
      socket.emit("secureConnect");
    });
  };
  const onEnd = (): void => {
    socket.destroy(endedEarly(options));
  };
  under.once("end", onEnd);
  if ((under as Partial<Socket>).connecting === true) {
    socket.isOpening = true;
    under.once("connect", () => {
      begin();
      socket.emit("connect");
    });
  } else begin();
  return socket;
}

/** Installs the simulated handshake on a `tls.Server` or `https.Server`. */
function secureServer(server: Server): void {
  const own = server.listeners("connection").find(({ name }) => name === "tlsConnectionListener");
  if (own === undefined) return;
  server.removeListener("connection", own as () => void);
  const offered = parseAlpn((server as { readonly ALPNProtocols?: Uint8Array }).ALPNProtocols);
  server.on("connection", (under: Socket) => {
    const socket = new SecureSocket(under, { allowHalfOpen: under.allowHalfOpen });
    const refuse = (code: string, message: string): void => {
      server.emit("tlsClientError", Object.assign(new Error(message), { code }), socket);
      socket.destroy();
    };
    const onTimeout = (): void => {
      refuse("ERR_TLS_HANDSHAKE_TIMEOUT", "TLS handshake timeout");
    };
    under.setTimeout(HANDSHAKE_MS, onTimeout);
    // The outer socket reports the error; without a listener here it would be uncaught.
    socket.on("error", () => undefined);
    awaitHello(under, (hello) => {
      under.setTimeout(0, onTimeout);
      if (hello === undefined) {
        refuse("ERR_SSL_HTTP_REQUEST", "SSL routines: http request");
        return;
      }
      const alpn = offered.find((protocol) => hello.alpn?.includes(protocol)) ?? false;
      under.write(encodeHello({ from: "server", alpn: alpn === false ? [] : [alpn] }));
      socket.secure({ alpn, servername: hello.servername === "" ? false : (hello.servername ?? false) });
      server.emit("secureConnection", socket);
    });
  });
}

/** Parses ALPN protocols: an array, or the length-prefixed wire format. */
function parseAlpn(given: readonly string[] | Uint8Array | undefined): readonly string[] {
  if (!(given instanceof Uint8Array)) return given ?? [];
  const protocols: string[] = [];
  for (let at = 0; at < given.length; at += 1 + (given[at] as number))
    protocols.push(Buffer.from(given.subarray(at + 1, at + 1 + (given[at] as number))).toString("latin1"));
  return protocols;
}

function wrongVersion(): Error {
  const message = "write EPROTO: SSL routines: wrong version number";
  return Object.assign(new Error(message), { code: "EPROTO", errno: -71, syscall: "write" });
}

function endedEarly({ host, port }: ConnectOptions): Error {
  const message = "Client network socket disconnected before secure TLS connection was established";
  return Object.assign(new Error(message), { code: "ECONNRESET", path: null, host, port });
}

/**
 * Waits for the peer's hello.
 *
 * @param onHello  Receives `undefined` for any other message. Data after the hello stays in the stream.
 */
function awaitHello(stream: Duplex, onHello: (hello: Hello | undefined) => void): void {
  let text = "";
  const take = (chunk: Buffer): void => {
    text += chunk.toString("latin1");
    const read = readHello(text);
    if (read === undefined) return;
    stream.removeListener("removeListener", keep).removeListener("data", take);
    stream.pause();
    if (read.hello !== undefined && read.rest !== "") stream.unshift(Buffer.from(read.rest, "latin1"));
    onHello(read.hello);
  };
  // Real TLS takes the socket's handle, so a program may remove this listener together with its own.
  const keep = (_event: string, listener: unknown): void => {
    if (listener === take) stream.on("data", take);
  };
  stream.on("data", take).on("removeListener", keep);
}
