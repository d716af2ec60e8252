import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import { FORWARDED_HEADER, type OwnAnswer, type ProxyAnswer } from "../components/proxy/proxy-answer.ts";
import type { ProxyConfig } from "../components/proxy/proxy-config.ts";
import type { ProxyNode } from "../components/proxy/proxy-node.ts";
import { ReadYourWritesProxy, type Upstream } from "../components/proxy/read-your-writes-proxy.ts";
import { LiteFSConfigError } from "../ports/errors.ts";
import type { Observer } from "../ports/observer.ts";
import { endToEndHeaders, headersByName, httpAddress, pairsOf, pathOf, trailerHeader } from "./http-message.ts";
import { answerUpgrade, stayHttp, tunnelOf } from "./http-tunnel.ts";
import { HEADER_BYTES_MAX, HttpUpstream, type HttpResponse, type Passage } from "./http-upstream.ts";
import { SystemClock } from "../ports/defaults/system-clock.ts";
import { SystemTimers } from "../ports/defaults/system-timers.ts";
import { addressOf, listen } from "./http-server.ts";

export interface HttpProxyOptions {
  /** The node it stands before. */
  readonly node: ProxyNode;
  /** Where the application is: `localhost:8000`, as LiteFS's `target`, or in full with `http:` or `https:`. */
  readonly target: string;
  /** Where the proxy of another node is, by that node's name. Default `http://NAME`, on the port of this proxy. */
  readonly primaryUrl?: (name: string) => string;
  /** Default 0: any free one. */
  readonly port?: number;
  /** Default `127.0.0.1`. */
  readonly host?: string;
  readonly config?: ProxyConfig;
  readonly observer?: Observer;
  /**
   * Time limit for an idle connection, ms. Default 75,000. It must exceed the limit of clients that keep connections
   * to this proxy; otherwise their requests meet a closing one. The limits are 60 s for nginx and AWS's balancers,
   * and 600 s for Google's.
   */
  readonly idleTimeoutMs?: number;
  /** Time limit for an application that accepts no connections, for example during a restart, ms. Default 30,000. */
  readonly connectTimeoutMs?: number;
}

/** Interval of probes for silent clients, ms. */
const TCP_KEEP_ALIVE_MS = 15_000;

/**
 * Starts a {@link ReadYourWritesProxy} as a real HTTP server, in front of an application on this machine.
 *
 * Bodies are streamed both ways, connections kept; headers pass as they are, but for those that belong to one connection. A client that
 * goes away ends its request at the application too. WebSockets pass, as everything does that a client and the application agree to
 * speak after a GET with `Upgrade`.
 *
 * @throws {LiteFSConfigError} `PROXY_CONFIG`, or what the port refuses.
 * @example
 * const proxy = await startHttpProxy({ node, target: "http://127.0.0.1:8000", port: 8080 });
 */
export async function startHttpProxy(options: HttpProxyOptions): Promise<HttpProxy> {
  const { node, config, observer } = options;
  const target = httpAddress(options.target);
  const idleTimeoutMs = timeoutMs("idleTimeoutMs", options.idleTimeoutMs ?? 75_000);
  const connectTimeoutMs = timeoutMs("connectTimeoutMs", options.connectTimeoutMs ?? 30_000);
  const timers = new SystemTimers();
  const settings = {
    keepAliveTimeout: idleTimeoutMs,
    // A balancer may open connections before it needs them.
    headersTimeout: idleTimeoutMs,
    // An upload takes as long as it takes.
    requestTimeout: 0,
    maxHeaderSize: HEADER_BYTES_MAX,
    keepAlive: true,
    keepAliveInitialDelay: TCP_KEEP_ALIVE_MS,
    // Asked by newer versions of Node. Older ones hand over every such request, and what stays HTTP is given back.
    shouldUpgradeCallback: (request: IncomingMessage) => tunnelOf(request) !== undefined,
  };
  const server = createServer(settings);
  // Node leaves out what is beyond 2,000 of them, without a word.
  server.maxHeadersCount = 0;
  try {
    const proxy = new ReadYourWritesProxy({
      node,
      clock: new SystemClock(),
      timers,
      ...(config === undefined ? {} : { config }),
      ...(observer === undefined ? {} : { observer }),
    });
    await listen(server, options);
    const { port: own } = addressOf(server);
    const primaryUrl = options.primaryUrl ?? ((name) => `http://${name}:${String(own)}`);
    return new HttpProxy({ server, proxy, timers, target, primaryUrl, nodeId: node.id, connectTimeoutMs });
  } catch (error) {
    timers.close();
    throw error;
  }
}

interface HttpProxyParts {
  readonly server: Server;
  readonly proxy: ReadYourWritesProxy;
  readonly timers: SystemTimers;
  readonly target: URL;
  readonly primaryUrl: (name: string) => string;
  readonly nodeId: string;
  readonly connectTimeoutMs: number;
}

/** The running server that {@link startHttpProxy} returns. */
export class HttpProxy {
  /** As `http://127.0.0.1:41234`. */
  readonly url: string;
  readonly port: number;
  readonly #parts: HttpProxyParts;
  readonly #upstream: HttpUpstream;
  /** Of clients, those that speak another protocol by now included. */
  readonly #sockets = new Set<Socket>();

  constructor(parts: HttpProxyParts) {
    const { server, connectTimeoutMs } = parts;
    const { url, port } = addressOf(server);
    this.url = url;
    this.port = port;
    this.#parts = parts;
    this.#upstream = new HttpUpstream(connectTimeoutMs);
    server.on("connection", (socket: Socket) => this.#track(socket));
    server.on("request", (request, response) => void this.#serve(request, response));
    server.on("checkContinue", (request, response) => void this.#serve(request, response, true));
    server.on("upgrade", (request, socket, head) => void this.#upgrade(request, socket, head));
  }

  /** Ends it at once: connections are broken, what waits is not answered. */
  async close(): Promise<void> {
    const { server, timers } = this.#parts;
    if (!server.listening) return;
    const closed = once(server, "close");
    server.close();
    for (const socket of this.#sockets) socket.destroy();
    await closed;
    this.#upstream.close();
    timers.close();
  }

  #track(socket: Socket): void {
    // One that was given back to the server comes a second time.
    if (this.#sockets.has(socket)) return;
    this.#sockets.add(socket);
    socket.once("close", () => this.#sockets.delete(socket));
  }

  /** @param asksFirst  The client sends its body only after a word that it may. */
  async #serve(incoming: IncomingMessage, response: ServerResponse, asksFirst = false): Promise<void> {
    const gone = new AbortController();
    response.on("error", () => undefined);
    response.once("close", () => gone.abort(new Error("the client is gone")));
    // Node closes a connection on which `100 Continue` was never sent, because the next request on it could not be
    // found.
    const onContinue = (): void => response.writeContinue();
    try {
      const answer = await this.#ask({ incoming, signal: gone.signal, ...(asksFirst ? { onContinue } : {}) });
      if (answer.kind === "own") sendOwn(response, answer, incoming.method);
      else await relay(response, answer.response, answer.setCookie);
    } catch {
      // Only a client or an answer that broke off ends up here: neither may be taken for whole.
      response.destroy();
    }
  }

  async #upgrade(incoming: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const upgrade = tunnelOf(incoming);
    if (upgrade === undefined) {
      stayHttp(this.#parts.server, incoming, socket, head);
      return;
    }
    // At once: a client that has ended already could not be given back what it said.
    if (head.length > 0) socket.unshift(head);
    const gone = new AbortController();
    socket.on("error", () => undefined);
    socket.once("close", () => gone.abort(new Error("the client is gone")));
    try {
      answerUpgrade(socket, await this.#ask({ incoming, signal: gone.signal, upgrade }));
    } catch {
      socket.destroy();
    }
  }

  #ask(passage: Omit<Passage, "time">): Promise<ProxyAnswer<HttpResponse>> {
    const { proxy, target, nodeId, primaryUrl, connectTimeoutMs } = this.#parts;
    const { headers, method = "GET", url = "/" } = passage.incoming;
    const forwardedBy = headers[FORWARDED_HEADER];
    const asked = {
      method,
      path: pathOf(url),
      cookies: headers.cookie ?? "",
      forwardedBy: typeof forwardedBy === "string" ? forwardedBy : "",
    };
    const upstream: Upstream<HttpResponse> = {
      target: (signal, time) => this.#upstream.pass({ ...passage, signal, time }, { base: target, isRestarting: true }),
      primary: async (name, signal, time) => {
        const added = { [FORWARDED_HEADER]: nodeId };
        // The proxy there waits for its own application, and is to say itself what became of that.
        const destination = { base: httpAddress(primaryUrl(name)), added, moreMs: connectTimeoutMs };
        return this.#upstream.pass({ ...passage, signal, time }, destination);
      },
    };
    return proxy.handle(asked, upstream, passage.signal);
  }
}

function sendOwn(response: ServerResponse, { status, headers, body }: OwnAnswer, method: string | undefined): void {
  response.writeHead(status, { ...headers, "content-length": Buffer.byteLength(body) });
  response.end(method === "HEAD" ? undefined : body);
}

/** @throws when the answer breaks off on the way. */
async function relay(response: ServerResponse, { message }: HttpResponse, setCookie: string): Promise<void> {
  const headers = endToEndHeaders(message);
  if (setCookie !== "") headers.push(["Set-Cookie", setCookie]);
  // A client of HTTP/1.0 gets a body that ends with the connection, and no trailers.
  if (response.req.httpVersion !== "1.0" && response.req.method !== "HEAD") headers.push(...trailerHeader(message));
  response.writeHead(message.statusCode ?? 502, message.statusMessage ?? "", headersByName(headers));
  await pipeline(message, response, { end: false });
  response.addTrailers(pairsOf(message.rawTrailers));
  response.end();
}

function timeoutMs(name: string, value: number): number {
  if (Number.isSafeInteger(value) && value >= 1 && value <= 2_147_483_647) return value;
  throw new LiteFSConfigError("PROXY_CONFIG", `Invalid ${name} ${String(value)}; expected integer ms from 1.`, {
    [name]: value,
  });
}
