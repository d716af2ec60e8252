// One client's way to a response: name resolution, kept connections, cookies, redirects and a time limit.
import { assert } from "../../../ports/errors.ts";
import type { NodeEnv, NodeId } from "../../../ports/node.ts";
import type { Timer } from "../../../ports/timers.ts";
import { byCodeUnit } from "../../../data/plain.ts";
import { formatDuration } from "../../../text/units.ts";
import { ClientConnection, CLOSED, type NoAnswer } from "../client-connection.ts";
import { Content } from "../content.ts";
import { getHeader, type ResponseHead } from "../parser.ts";
import { formatHead, openTcp, requireMachine, type HeaderList } from "../wire.ts";
import type { Message } from "../../../ports/transport.ts";
import { listMembers } from "../../workloads/client/members.ts";
import type { CookieJar } from "./cookie-jar.ts";
import { isLimitInjected, TOO_MANY_REQUESTS } from "./rate-limit.ts";
import { encodeUtf8 } from "../../../data/utf8.ts";

export interface OutgoingRequest {
  readonly method: string;
  readonly url: URL;
  /** Path and query as they are sent. */
  readonly path: string;
  /** Names in lower case. */
  readonly headers: HeaderList;
  /** Bytes. */
  readonly body: string | undefined;
}

export interface FetchOptions {
  readonly timeoutMs: number;
  /** If set, only half of the body is sent, and the client hangs up this long afterwards. */
  readonly hangUpMs?: number;
  readonly cookies: CookieJar;
  /** True for a status that is the answer, although it redirects. */
  readonly isFinal: (status: number) => boolean;
}

export type Result = ({ readonly answer: Content } | ({ readonly answer?: undefined } & NoAnswer)) & {
  readonly latencyMs: number;
  /** Time for which its connection had been idle. A fault in that time may have broken it. */
  readonly idleMs: number;
  readonly isRedirected: boolean;
  /** True for a 429 during an injected rate limit. */
  readonly isRateLimited?: boolean;
  /** The node that received the request first, if its host has several. */
  readonly node?: NodeId | undefined;
};

/** A client's number from 0, and the number of the clients of its workload. */
export type ClientPlace = Readonly<Record<"client" | "clients", number>>;

interface Fetch extends FetchOptions {
  readonly onResult: (result: Result) => void;
  readonly startedAtMs: number;
  idleMs: number;
  redirects: number;
  connection?: ClientConnection;
  node?: NodeId | undefined;
}

export const SECURE_COOKIE_POINT = "client.secure-cookie";
const REDIRECTS_MAX = 20;
/** Connections on which the bodies of redirects still arrive. A browser has as many for one host. */
const DRAINING_MAX = 6;
const REDIRECTS = [301, 302, 303, 307, 308];

/** Makes one request at a time. */
export class UserAgent {
  readonly #env: NodeEnv;
  readonly #kept = new Map<string, ClientConnection>();
  readonly #draining: ClientConnection[] = [];
  readonly #deadline: Timer;
  /** Delivers a failure that needs no network in a separate event. */
  readonly #failure: Timer;
  #error = "";
  #hasWithheldCookie = false;
  #fetch: Fetch | undefined;
  #turn: number;
  /** The turn to which it returns for each new connection, once it stays at its node. */
  #home: number | undefined;
  #only: NodeId | undefined;
  #avoided: NodeId | undefined;
  /** The latest order `workload.members`. */
  #members: Message | undefined;
  /** Its number among the clients, until it has moved after that order. */
  #movingClient: number | undefined;
  /** By the origin of a host with several nodes: the first node that it used, and the process of that node which it has last reached. */
  readonly #firstNodes = new Map<
    string,
    { readonly node: NodeId; readonly turn: number; starts: number; isWanted: boolean }
  >();
  /** Of connections to a host with several nodes. */
  readonly #peers = new WeakMap<ClientConnection, NodeId>();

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
    assert(this.#fetch === undefined, "the earlier request has ended, so that this one cannot get its answer");
    const startedAtMs = this.#env.clock.monotonic();
    this.#fetch = { ...options, onResult, startedAtMs, idleMs: 0, redirects: 0 };
    this.#deadline.arm(options.timeoutMs);
    this.#send(this.#fetch, request, 0);
  }

  /**
   * Reacts to a failed operation of a history. Half of the clients of each node follow: they move to the next node. The others
   * stay, and so keep asking a deposed leader. If a node has only one client, that one stays.
   *
   * @param client  Its number among the clients, from 0, which was its first turn.
   */
  followOrStay(url: URL, { client, clients }: ClientPlace): void {
    const count = this.#resolve(url).length;
    if (count < 2) return;
    // With an even number of nodes, the clients of one node would otherwise all be even or all be odd.
    const shift = count % 2 === 0 ? Math.floor(client / count) : 0;
    const areFew = clients >= count && clients < 2 * count;
    if (areFew ? client < count : (client + shift) % 2 === 1) this.#home = client;
    else this.moveOn(url);
  }

  /** Its next request goes to the next node of the host. */
  moveOn(url: URL): void {
    this.#kept.get(url.origin)?.close();
  }

  /** Goes back to its first node if that has been restarted. All clients leave a node that is down, and nobody would ask it again. */
  returnAfterRestart(): void {
    for (const [origin, first] of this.#firstNodes) {
      const kept = this.#kept.get(origin);
      if (this.#countStarts(first.node) === first.starts) continue;
      first.isWanted = true;
      if (kept !== undefined && this.#peers.get(kept) !== first.node) kept.close();
    }
  }

  /** Sends all later requests for a host with several nodes to this one, even if it refuses connections. */
  stayAt(node: NodeId): void {
    this.#only = node;
  }

  /** Takes the order `workload.members`. The first client moves to the newest member, the second to the one before it, and so on. */
  follow(order: Message, client: number): void {
    this.#members = order;
    this.#movingClient = client;
  }

  /** Sends no request for a host with several nodes to this one. With `undefined`, it goes back to its first node. */
  avoid(node: NodeId | undefined): void {
    const left = this.#avoided;
    this.#avoided = node;
    for (const first of this.#firstNodes.values()) first.isWanted ||= first.node === left;
  }

  close(): void {
    for (const connection of [...this.#kept.values(), ...this.#draining]) connection.close();
  }

  /** @param tries  Connections that failed before the request reached a server. */
  #send(fetch: Fetch, request: OutgoingRequest, tries: number): void {
    const { method, url } = request;
    if (this.#movingClient !== undefined) this.#spread(url, this.#movingClient);
    const kept = this.#kept.get(url.origin);
    const mustMove = kept !== undefined && this.#mustLeave(url, kept);
    const isReused = kept?.isReusable === true && !mustMove;
    if (isReused) fetch.idleMs = Math.max(fetch.idleMs, this.#env.clock.monotonic() - kept.usedAtMs);
    else kept?.close();
    if (!isReused && this.#home !== undefined) this.#turn = this.#home + tries;
    const connection = isReused ? kept : this.#connect(url);
    if (typeof connection === "string") {
      this.#error = connection;
      this.#failure.arm(0);
      return;
    }
    fetch.connection = connection;
    if (fetch.redirects === 0) fetch.node = this.#peers.get(connection);
    let head: ResponseHead | undefined;
    let body = "";
    const { hangUpMs } = fetch;
    const bytes = this.#format(request, fetch.cookies);
    const unsent = hangUpMs === undefined ? 0 : Math.ceil((request.body?.length ?? 0) / 2);
    connection.send(method, bytes.slice(0, bytes.length - unsent), {
      onSent: () => {
        if (hangUpMs !== undefined) this.#deadline.arm(hangUpMs);
      },
      onHead: (received) => {
        head = received;
        this.#storeCookies(fetch.cookies, url, head);
      },
      onBody: (data) => {
        body += data;
      },
      // Browsers follow a redirect at its head, while the server may still work on the rest, such as storing a session.
      onPause: () => {
        if (head === undefined || this.#findRedirect(fetch, request, head) === undefined) return;
        this.#drain(url, connection);
        this.#onAnswer(fetch, request, new Content(head, ""));
      },
      onEnd: () => this.#onAnswer(fetch, request, new Content(head as ResponseHead, body)),
      onError: (failure) => {
        if (head !== undefined && this.#findRedirect(fetch, request, head) !== undefined)
          return this.#onAnswer(fetch, request, new Content(head, ""));
        const isUnread = !failure.mayHaveArrived && (failure.error === CLOSED || failure.error === "ECONNREFUSED");
        const first = this.#firstNodes.get(url.origin);
        // A restarted process may not listen yet.
        if (failure.error === "ECONNREFUSED" && first !== undefined && first.node === this.#peers.get(connection))
          first.starts = 1;
        const next = isReused ? tries : tries + 1;
        if (isUnread && next < this.#resolve(url).length) this.#send(fetch, request, next);
        else this.#end(failure);
      },
    });
  }

  #spread(url: URL, client: number): void {
    const count = this.#resolve(url).length;
    if (count < 2) return;
    this.#movingClient = undefined;
    this.#turn = count - 1 - (client % count);
    this.#firstNodes.delete(url.origin);
    this.#kept.get(url.origin)?.close();
  }

  #mustLeave({ origin }: URL, connection: ClientConnection): boolean {
    const peer = this.#peers.get(connection);
    const first = this.#firstNodes.get(origin);
    return peer !== undefined && (peer === this.#avoided || (first?.isWanted === true && peer !== first.node));
  }

  #storeCookies(jar: CookieJar, url: URL, { headers }: ResponseHead): void {
    const name = jar.store(url, headers, this.#env.clock.wall());
    if (name === undefined || this.#hasWithheldCookie) return;
    this.#hasWithheldCookie = true;
    this.#env.observer.point(SECURE_COOKIE_POINT, { name, origin: url.origin });
  }

  #drain({ origin }: URL, connection: ClientConnection): void {
    this.#kept.delete(origin);
    connection.drain();
    if (this.#draining.push(connection) > DRAINING_MAX) this.#draining.shift()?.close();
  }

  #countStarts(node: NodeId): number {
    return Math.max(1, requireMachine(this.#env).countStarts?.(node) ?? 1);
  }

  #resolve({ hostname }: URL): NodeId[] {
    const named = requireMachine(this.#env).resolveAll(hostname);
    // The name of a group stands for its present members, as that of a load balancer would.
    const all =
      this.#members === undefined || named.length < 2
        ? named
        : (listMembers(this.#members, named) as readonly NodeId[]);
    if (this.#only !== undefined && all.includes(this.#only)) return [this.#only];
    return all.filter((node) => all.length < 2 || node !== this.#avoided).sort(byCodeUnit);
  }

  #connect(url: URL): ClientConnection | string {
    const peers = this.#resolve(url);
    const first = this.#firstNodes.get(url.origin);
    if (first?.isWanted === true) {
      this.#turn = first.turn;
      first.isWanted = false;
    }
    const turn = this.#turn++;
    const peer = peers[turn % peers.length];
    if (peer === undefined) return `ENOTFOUND ${url.hostname}`;
    if (peer === first?.node) first.starts = this.#countStarts(peer);
    else if (first === undefined && peers.length > 1)
      this.#firstNodes.set(url.origin, { node: peer, turn, starts: this.#countStarts(peer), isWanted: false });
    const isSecure = url.protocol === "https:";
    const socket = openTcp(this.#env).connect(peer, url.port === "" ? (isSecure ? 443 : 80) : Number(url.port));
    if (typeof socket === "string") return socket;
    const connection = new ClientConnection(this.#env, socket, isSecure ? url.hostname : undefined);
    this.#kept.set(url.origin, connection);
    if (peers.length > 1 || peer === this.#only) this.#peers.set(connection, peer);
    return connection;
  }

  #format({ method, url, path, headers, body }: OutgoingRequest, jar: CookieJar): string {
    const all = new Map([
      ["host", url.host],
      ["user-agent", "faultline"],
      ["accept", "*/*"],
    ]);
    if (url.username !== "") all.set("authorization", formatBasicAuth(url));
    for (const [name, value] of headers) all.set(name, encodeUtf8(value));
    const cookies = jar.format(url, this.#env.clock.wall(), all.get("cookie"));
    if (cookies !== "") all.set("cookie", cookies);
    const bytes = body ?? "";
    if (body !== undefined || /^(POST|PUT|PATCH)$/.test(method)) all.set("content-length", `${bytes.length}`);
    return formatHead(`${method} ${path} HTTP/1.1`, [...all]) + bytes;
  }

  /** Returns the URL to follow. A redirect that leaves the cluster, such as to a login provider, is the answer. */
  #findRedirect(fetch: Fetch, request: OutgoingRequest, head: Pick<Content, "status" | "headers">): URL | undefined {
    if (!REDIRECTS.includes(head.status) || fetch.isFinal(head.status)) return undefined;
    // Browsers send the bytes of the header, whatever their character set.
    const location = getHeader(head, "location")?.replace(
      /[\x80-\xff]/g,
      (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase()}`,
    );
    const url = parseHttpUrl(location, request.url);
    return url !== undefined && this.#resolve(url).length > 0 ? url : undefined;
  }

  #onAnswer(fetch: Fetch, request: OutgoingRequest, answer: Content): void {
    const url = this.#findRedirect(fetch, request, answer);
    if (url === undefined) this.#end({ answer });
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
    const { idleMs, node } = fetch;
    const timing = { latencyMs: this.#env.clock.monotonic() - fetch.startedAtMs, idleMs, isRedirected, node };
    if ("answer" in end) {
      const isRateLimited = end.answer.status === TOO_MANY_REQUESTS && isLimitInjected(this.#env, timing.latencyMs);
      fetch.onResult({ answer: end.answer, isRateLimited, ...timing });
    } else fetch.onResult({ error: end.error, mayHaveArrived: end.mayHaveArrived || isRedirected, ...timing });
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

export function formatPath({ pathname, search }: URL): string {
  return pathname + search;
}

/** The request that follows a redirect, as the Fetch standard defines it. */
function redirect({ method, url: from, headers, body }: OutgoingRequest, status: number, url: URL): OutgoingRequest {
  const becomesGet = status === 303 ? method !== "HEAD" && method !== "GET" : status < 303 && method === "POST";
  const dropped = [
    ...(becomesGet ? ["content-type", "content-encoding", "content-language", "content-location"] : []),
    ...(url.origin === from.origin ? [] : ["authorization", "proxy-authorization", "cookie", "host"]),
  ];
  const kept = headers.filter(([name]) => !dropped.includes(name));
  const next = { url, path: formatPath(url), headers: kept };
  return becomesGet ? { ...next, method: "GET", body: undefined } : { ...next, method, body };
}

function formatBasicAuth({ username, password }: URL): string {
  const bytes = `${username}:${password}`.replace(/%([\da-f]{2})/gi, (_all, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return `Basic ${Buffer.from(bytes, "latin1").toString("base64")}`;
}
