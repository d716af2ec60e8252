// The program `load-balancer`: a reverse proxy with round robin. It buffers requests, and streams responses.
import type { Connection } from "../../../sim/tcp/connection.ts";
import { Hosts } from "../../../sim/tcp/hosts.ts";
import type { NodeEnv, Program } from "../../../ports/node.ts";
import { SocketReader } from "../../../ports/socket-reader.ts";
import type { Timer } from "../../../ports/timers.ts";
import { byCodeUnit } from "../../../data/plain.ts";
import { CLOSED, type ClientConnection, type NoAnswer } from "../client-connection.ts";
import { getHeader, type Head, type ResponseHead } from "../parser.ts";
import { serveHttp, type Request, type ServerConnection } from "../server-connection.ts";
import { formatHead, formatStatusLine, hasNoBody, requireMachine } from "../wire.ts";
import { Backend } from "./backend.ts";
import { BALANCER_DEFAULTS, parseUpstream, type BalancerConfig } from "./config.ts";
import { HTTP_PORTS } from "../stub/routes.ts";

const LOOK_UP_INTERVAL_MS = 1_000;
const HOP_BY_HOP = ["connection", "keep-alive", "proxy-connection", "te", "transfer-encoding", "upgrade", "expect"];

export const balancerServer: Program<BalancerConfig> = {
  name: "load-balancer",
  ambient: "refuse",
  start(env, config) {
    const { host = "", port = config.port ?? 80 } = parseUpstream(config.to) ?? {};
    let backends: readonly Backend[] = [];
    let turn = 0;
    const extras = new Map<string, Backend>();
    // A deployment tells the balancer of its extra replica once that is ready, and again before it stops.
    const updateExtras = (): void => {
      const ids = requireMachine(env).listExtras?.(host) ?? [];
      for (const [id, backend] of extras) {
        if (ids.includes(id)) continue;
        backend.close();
        extras.delete(id);
      }
      for (const id of ids.filter((other) => !extras.has(other))) {
        const backend = new Backend(env, config, { id, port }, listen);
        backend.isUp = true;
        extras.set(id, backend);
      }
    };
    const choose = (tried: readonly Backend[]): Backend | undefined => {
      updateExtras();
      const usable = [...backends, ...extras.values()].filter((backend) => backend.isUp && !tried.includes(backend));
      return usable[turn++ % usable.length];
    };
    let isListening = false;
    // It is ready only with a healthy server, so that clients that wait for it get no 503.
    const listen = (): void => {
      if (isListening) return;
      isListening = true;
      serveHttp(env, config.port === undefined ? [...HTTP_PORTS, port] : [config.port], (request, client) =>
        new Relay(env, config, { request, client, choose }).start(),
      );
    };
    const lookUp = env.timers.create("look-up", () => {
      const ids = requireMachine(env).resolveAll(host).toSorted(byCodeUnit);
      const temporary = requireMachine(env).listExtras?.(host) ?? [];
      backends = ids
        .filter((id) => !temporary.includes(id))
        .map((id) => new Backend(env, config, { id, port }, listen));
      // A fault of DNS may hide the group.
      if (ids.length === 0) lookUp.arm(LOOK_UP_INTERVAL_MS);
    });
    lookUp.arm(0);
    return {};
  },
};

interface Incoming {
  readonly request: Request;
  readonly client: ServerConnection;
  readonly choose: (tried: readonly Backend[]) => Backend | undefined;
}

/** One request on its way to a server, and the response on its way back. */
class Relay {
  readonly #env: NodeEnv;
  readonly #config: BalancerConfig;
  readonly #incoming: Incoming;
  readonly #tried: Backend[] = [];
  readonly #timeout: Timer;
  #upstream: ClientConnection | undefined;
  /** Framing of the response to the client, once its head is sent. */
  #framing: "length" | "chunks" | "close" | undefined;

  constructor(env: NodeEnv, config: BalancerConfig, incoming: Incoming) {
    this.#env = env;
    this.#config = config;
    this.#incoming = incoming;
    this.#timeout = env.timers.create("gateway timeout", () =>
      this.#refuse(504, `${this.#tried.at(-1)?.id ?? ""}: no answer`),
    );
  }

  start(): void {
    const { client, choose } = this.#incoming;
    const backend = choose([]);
    if (backend === undefined) return this.#refuse(503, "no healthy server");
    client.onAbort = () => this.#abort();
    this.#timeout.arm(this.#config.timeoutMs ?? BALANCER_DEFAULTS.timeoutMs);
    this.#tried.push(backend);
    this.#send(backend, backend.takeIdle());
  }

  #send(backend: Backend, idle: ClientConnection | undefined): void {
    const { request, client } = this.#incoming;
    const upstream = (this.#upstream = idle ?? backend.connect());
    if (upstream === undefined) return this.#refuse(502, "no free port");
    upstream.send(request.head.method, this.#formatRequest(), {
      onHead: (head) => this.#onHead(head),
      onBody: (data) =>
        client.socket.write(this.#framing === "chunks" ? `${data.length.toString(16)}\r\n${data}\r\n` : data),
      onEnd: () => {
        if (this.#framing === "chunks") client.socket.write("0\r\n\r\n");
        backend.release(upstream);
        client.finish(request.head.keepAlive && this.#framing !== "close");
      },
      onError: (failure) => this.#onError(backend, failure, idle !== undefined),
      onUpgrade: (head, socket, rest) => {
        this.#timeout.cancel();
        client.socket.write(head.raw + rest);
        socket.write(client.detach());
        tunnel(client.socket, socket);
      },
    });
  }

  #formatRequest(): string {
    const { request, client } = this.#incoming;
    const { head, body } = request;
    const headers = withoutHopByHop(head, ["content-length", "x-forwarded-for", "x-forwarded-proto"]);
    const address = Hosts.of(requireMachine(this.#env).names).addressOf(client.socket.peer);
    headers.push(["x-forwarded-for", [getHeader(head, "x-forwarded-for") ?? [], address ?? []].flat().join(", ")]);
    headers.push(["x-forwarded-proto", client.isSecure ? "https" : "http"]);
    if (getHeader(head, "host") === undefined) headers.push(["host", this.#env.id]);
    const upgrade = getHeader(head, "upgrade");
    if (upgrade !== undefined) headers.push(["connection", "upgrade"], ["upgrade", upgrade]);
    if (body !== "" || getHeader(head, "content-length") !== undefined)
      headers.push(["content-length", `${body.length}`]);
    return formatHead(`${head.method} ${head.target} HTTP/1.1`, headers) + body;
  }

  #onHead(head: ResponseHead): void {
    const { request, client } = this.#incoming;
    this.#timeout.cancel();
    const hasLength =
      getHeader(head, "content-length") !== undefined && getHeader(head, "transfer-encoding") === undefined;
    const isOld = /^[^\r]* HTTP\/1\.0\r/.test(request.head.raw);
    this.#framing = hasLength || hasNoBody(request.head.method, head.status) ? "length" : isOld ? "close" : "chunks";
    const headers = withoutHopByHop(head, hasLength ? [] : ["content-length"]);
    if (this.#framing === "chunks") headers.push(["transfer-encoding", "chunked"]);
    headers.push(["connection", request.head.keepAlive && this.#framing !== "close" ? "keep-alive" : "close"]);
    client.socket.write(formatHead(formatStatusLine(head.status, head.reason), headers));
  }

  #onError(backend: Backend, { error, mayHaveArrived }: NoAnswer, wasIdle: boolean): void {
    // After the head, only a reset shows the client that the body is incomplete.
    if (this.#framing !== undefined) return this.#incoming.client.reset();
    const { retries = BALANCER_DEFAULTS.retries, idleMs } = this.#config;
    const wasStale = !mayHaveArrived && wasIdle && error === CLOSED;
    if (wasStale && (idleMs === undefined || retries > 0)) return this.#send(backend, undefined);
    if (wasStale) return this.#refuse(502, `${backend.id} closed an idle connection while this request was on its way`);
    const mayRetry = !mayHaveArrived && this.#tried.length <= retries;
    const next = mayRetry ? this.#incoming.choose(this.#tried) : undefined;
    if (next === undefined) return this.#refuse(502, `${backend.id}: ${error}`);
    this.#tried.push(next);
    this.#send(next, next.takeIdle());
  }

  #refuse(status: number, reason: string): void {
    this.#abort();
    this.#env.observer.point("balancer.error", { status, reason });
    this.#incoming.client.respond({ status, headers: [["content-type", "text/plain"]], body: `${reason}\n` });
  }

  #abort(): void {
    this.#timeout.cancel();
    this.#upstream?.close();
  }
}

function withoutHopByHop({ headers }: Head, more: readonly string[]): (readonly [string, string])[] {
  // RFC 9110, §7.6.1: Connection names further fields that are meant for this hop alone. The framing is never one of them.
  const named = (getHeader({ headers }, "connection") ?? "").toLowerCase().split(/\s*,\s*/);
  const dropped = [...HOP_BY_HOP, ...more, ...named.filter((name) => name !== "content-length" && name !== "host")];
  return headers.filter(([name]) => !dropped.includes(name));
}

/** Copies bytes, FINs and resets between two sockets. */
function tunnel(a: Connection, b: Connection): void {
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const)
    new SocketReader(from, {
      onData: (data) => to.write(data),
      onEnd: () => to.shutdown(),
      onFailure: () => {
        to.flush();
        to.reset();
      },
    });
}
