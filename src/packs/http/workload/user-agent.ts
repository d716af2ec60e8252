// One client's way to a response: name resolution, kept connections, cookies, redirects and a time limit.
import type { NodeEnv, NodeId } from "../../../system/ports/node.ts";
import type { Timer } from "../../../system/ports/timers.ts";
import { byCodeUnit } from "../../../trace/plain.ts";
import { formatDuration } from "../../../trace/units.ts";
import { ClientConnection, CLOSED, type NoAnswer } from "../client-connection.ts";
import { Content } from "../content.ts";
import { getHeader, type ResponseHead } from "../parser.ts";
import { encodeUtf8, formatHead, openTcp, requireMachine, type HeaderList } from "../wire.ts";
import type { CookieJar } from "./cookie-jar.ts";

export interface OutgoingRequest {
  readonly method: string;
  readonly url: URL;
  /** Names in lower case. */
  readonly headers: HeaderList;
  readonly body: string | undefined;
}

export interface FetchOptions {
  readonly timeoutMs: number;
  readonly cookies: CookieJar;
  /** True for a status that is the answer, although it redirects. */
  readonly isFinal: (status: number) => boolean;
}

export type Result = ({ readonly answer: Content } | ({ readonly answer?: undefined } & NoAnswer)) & {
  readonly latencyMs: number;
  /** Time for which its connection had been idle. A fault in that time may have broken it. */
  readonly idleMs: number;
  readonly isRedirected: boolean;
};

interface Fetch extends FetchOptions {
  readonly onResult: (result: Result) => void;
  readonly startedAtMs: number;
  idleMs: number;
  redirects: number;
  connection?: ClientConnection;
}

const REDIRECTS_MAX = 10;
const REDIRECTS = [301, 302, 303, 307, 308];

/** Makes one request at a time. */
export class UserAgent {
  readonly #env: NodeEnv;
  readonly #kept = new Map<string, ClientConnection>();
  readonly #deadline: Timer;
  /** Delivers a failure that needs no network in a separate event. */
  readonly #failure: Timer;
  #error = "";
  #fetch: Fetch | undefined;
  #turn: number;

  /** @param turn  Index of the address that its first connection uses, so that clients spread over a group. */
  constructor(env: NodeEnv, turn: number) {
    this.#env = env;
    this.#turn = turn;
    this.#failure = env.timers.create("request failure", () =>
      this.#end({ error: this.#error, mayHaveArrived: false }),
    );
    this.#deadline = env.timers.create("request timeout", () => {
      this.#fetch?.connection?.close();
      const limit = formatDuration((this.#fetch?.timeoutMs ?? 0) * 1_000);
      this.#end({ error: `timeout after ${limit}`, mayHaveArrived: true });
    });
  }

  fetch(request: OutgoingRequest, options: FetchOptions, onResult: (result: Result) => void): void {
    const startedAtMs = this.#env.clock.monotonic();
    this.#fetch = { ...options, onResult, startedAtMs, idleMs: 0, redirects: 0 };
    this.#deadline.arm(options.timeoutMs);
    this.#send(this.#fetch, request, 0);
  }

  close(): void {
    for (const connection of this.#kept.values()) connection.close();
  }

  /** @param tries  Connections that failed before the request reached a server. */
  #send(fetch: Fetch, request: OutgoingRequest, tries: number): void {
    const { method, url } = request;
    const kept = this.#kept.get(url.origin);
    const isReused = kept?.isReusable === true;
    if (isReused) fetch.idleMs = Math.max(fetch.idleMs, this.#env.clock.monotonic() - kept.usedAtMs);
    else kept?.close();
    const connection = isReused ? kept : this.#connect(url);
    if (typeof connection === "string") {
      this.#error = connection;
      this.#failure.arm(0);
      return;
    }
    fetch.connection = connection;
    let head: ResponseHead;
    let body = "";
    connection.send(method, this.#format(request, fetch.cookies), {
      onHead: (received) => {
        head = received;
        fetch.cookies.store(url, head.headers, this.#env.clock.wall());
      },
      onBody: (data) => {
        body += data;
      },
      onEnd: () => this.#onAnswer(fetch, request, new Content(head, body)),
      onError: (failure) => {
        const isUnread = !failure.mayHaveArrived && (failure.error === CLOSED || failure.error === "ECONNREFUSED");
        const next = isReused ? tries : tries + 1;
        if (isUnread && next < this.#resolve(url).length) this.#send(fetch, request, next);
        else this.#end(failure);
      },
    });
  }

  #resolve({ hostname }: URL): NodeId[] {
    return requireMachine(this.#env).resolveAll(hostname).toSorted(byCodeUnit);
  }

  #connect(url: URL): ClientConnection | string {
    const peers = this.#resolve(url);
    const peer = peers[this.#turn++ % peers.length];
    if (peer === undefined) return `ENOTFOUND ${url.hostname}`;
    const isSecure = url.protocol === "https:";
    const socket = openTcp(this.#env).connect(peer, url.port === "" ? (isSecure ? 443 : 80) : Number(url.port));
    if (typeof socket === "string") return socket;
    const connection = new ClientConnection(this.#env, socket, isSecure ? url.hostname : undefined);
    this.#kept.set(url.origin, connection);
    return connection;
  }

  #format({ method, url, headers, body }: OutgoingRequest, jar: CookieJar): string {
    const all = new Map([
      ["host", url.host],
      ["user-agent", "faultline"],
      ["accept", "*/*"],
    ]);
    if (url.username !== "") all.set("authorization", formatBasicAuth(url));
    for (const [name, value] of headers) all.set(name, encodeUtf8(value));
    const cookies = [all.get("cookie") ?? "", jar.format(url, this.#env.clock.wall())].filter((text) => text !== "");
    if (cookies.length > 0) all.set("cookie", cookies.join("; "));
    const bytes = encodeUtf8(body ?? "");
    if (body !== undefined || /^(POST|PUT|PATCH)$/.test(method)) all.set("content-length", `${bytes.length}`);
    return formatHead(`${method} ${url.pathname}${url.search} HTTP/1.1`, [...all]) + bytes;
  }

  #onAnswer(fetch: Fetch, request: OutgoingRequest, answer: Content): void {
    const isRedirect = REDIRECTS.includes(answer.status) && !fetch.isFinal(answer.status);
    const url = isRedirect ? parseHttpUrl(getHeader(answer, "location"), request.url) : undefined;
    // A redirect that leaves the cluster, such as to a login provider, is the answer.
    if (url === undefined || this.#resolve(url).length === 0) this.#end({ answer });
    else if (++fetch.redirects > REDIRECTS_MAX)
      this.#end({ error: `more than ${REDIRECTS_MAX} redirects`, mayHaveArrived: true });
    else this.#send(fetch, redirect(request, answer.status, url), 0);
  }

  #end(end: { readonly answer: Content } | NoAnswer): void {
    const fetch = this.#fetch;
    if (fetch === undefined) return;
    this.#fetch = undefined;
    this.#deadline.cancel();
    const isRedirected = fetch.redirects > 0;
    const timing = { latencyMs: this.#env.clock.monotonic() - fetch.startedAtMs, idleMs: fetch.idleMs, isRedirected };
    if ("answer" in end) fetch.onResult({ answer: end.answer, ...timing });
    else fetch.onResult({ error: end.error, mayHaveArrived: end.mayHaveArrived || isRedirected, ...timing });
  }
}

/** @returns `undefined` for anything but an `http:` or `https:` URL. */
export function parseHttpUrl(text: string | undefined, base?: URL): URL | undefined {
  if (text === undefined) return undefined;
  try {
    const url = new URL(text, base);
    return /^https?:$/.test(url.protocol) ? url : undefined;
  } catch {
    return undefined;
  }
}

/** The request that follows a redirect, as the Fetch standard defines it. */
function redirect({ method, url: from, headers, body }: OutgoingRequest, status: number, url: URL): OutgoingRequest {
  const becomesGet = status === 303 ? method !== "HEAD" : status < 303 && method === "POST";
  const dropped = [
    ...(becomesGet ? ["content-type"] : []),
    ...(url.origin === from.origin ? [] : ["authorization", "cookie", "host"]),
  ];
  const kept = headers.filter(([name]) => !dropped.includes(name));
  return becomesGet ? { method: "GET", url, headers: kept, body: undefined } : { method, url, headers: kept, body };
}

function formatBasicAuth({ username, password }: URL): string {
  const bytes = `${username}:${password}`.replace(/%([\da-f]{2})/gi, (_all, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return `Basic ${Buffer.from(bytes, "latin1").toString("base64")}`;
}
