import { z } from "zod";
import type { NodeEnv, NodeId, Program, RunningProgram } from "../../../../ports/node.ts";
import type { Outcome } from "../../../../ports/observer.ts";
import type { Timer } from "../../../../ports/timers.ts";
import type { Message, Plain } from "../../../../ports/transport.ts";
import type { HttpHeader, HttpRequest, HttpResponse } from "../../../../programs/ryw-proxy/protocol.ts";
import { findUntilMs, nodeFor, ms, percent, type ClientConfig, type Workload } from "../../../../lab/pack/workload.ts";
import { formatMilliseconds } from "../../../../text/units.ts";

const DEFAULTS = { reads: 9, ownPercent: 75, requestTimeoutMs: 8_000 };

const sessionsConfig = z.strictObject({
  reads: z.int().min(0).optional().describe(`Reads after each write. Default ${DEFAULTS.reads}.`),
  ownPercent: percent
    .optional()
    .describe(`Percentage of reads of a client's own keys. Default ${DEFAULTS.ownPercent}.`),
  requestTimeoutMs: ms()
    .optional()
    .describe(`Time limit for a request. Default ${formatMilliseconds(DEFAULTS.requestTimeoutMs)}.`),
});

/** Settings of a client with a session. Times are integer ms. */
type SessionsClientConfig = ClientConfig & z.infer<typeof sessionsConfig>;

const RESEND_MS = 200;
const RESEND_MS_MAX = 1_600;

/**
 * A browser: sends one request after another with its cookies, each to any node.
 *
 * Operations: `put` (key, value = `{ value }`) and `get` (completes with the value or `null`). A request with an
 * error response completes with `{ status }`: a `get` with `fail`, a `put` with `info`, because an attempt may have
 * succeeded.
 */
export const sessionsClient: Program<SessionsClientConfig> = {
  name: "sessions-client",
  ambient: "refuse",
  start(env: NodeEnv, config: SessionsClientConfig): RunningProgram {
    new SessionsClient(env, config).start();
    return {};
  },
};

export const sessions: Workload = {
  name: "sessions",
  live: true,
  serves: "ryw-proxy",
  config: sessionsConfig,
  waits: true,
  countRoundSteps: () => 1,
  program: sessionsClient,
};

interface Request {
  readonly operation: number;
  readonly isRead: boolean;
  readonly to: NodeId;
  readonly message: HttpRequest;
  readonly giveUpAtMs: number;
  pauseMs: number;
}

class SessionsClient {
  readonly #env: NodeEnv;
  readonly #config: SessionsClientConfig;
  readonly #next: Timer;
  readonly #resend: Timer;
  readonly #jar = new CookieJar();
  /** A restarted client has no cookies and starts another session. */
  readonly #session: string;
  #request: Request | undefined;
  #count = 0;
  #nextAtMs = 0;

  constructor(env: NodeEnv, config: SessionsClientConfig) {
    this.#env = env;
    this.#config = config;
    this.#session = `${env.id}#${env.incarnation}`;
    this.#next = env.timers.create("next request", () => this.#begin());
    this.#resend = env.timers.create("http answer", () => this.#onSilence());
  }

  start(): void {
    const { fromMs, intervalMs, client, clients } = this.#config;
    this.#env.transport.subscribe((from, message) => this.#receive(from, message));
    // Clients of one workload are spread over the interval, so that their requests interleave.
    const offset = Math.floor((client * intervalMs) / clients);
    this.#nextAtMs = this.#now() + fromMs + offset;
    this.#next.arm(fromMs + offset);
  }

  #begin(): void {
    const { observer, random, transport } = this.#env;
    const { reads = DEFAULTS.reads, requestTimeoutMs = DEFAULTS.requestTimeoutMs } = this.#config;
    const now = this.#now();
    if (now >= findUntilMs(this.#config)) return;
    const id = ++this.#count;
    const isRead = (id - 1) % (reads + 1) !== 0;
    const key = this.#key(isRead);
    // Written values are distinct in the whole run.
    const value = isRead ? "" : `${this.#session}:${id}`;
    const call = isRead ? { name: "get", key } : { name: "put", key, value: { value } };
    const to = nodeFor(this.#config, random);
    const headers: HttpHeader[] = isRead ? [] : [["idempotency-key", value]];
    const cookie = this.#jar.header(now);
    if (cookie !== "") headers.push(["cookie", cookie]);
    const message: HttpRequest = {
      type: "http.request",
      hop: "client",
      session: this.#session,
      id,
      method: isRead ? "GET" : "PUT",
      path: `/kv/${key}`,
      headers,
      body: value,
    };
    const giveUpAtMs = now + requestTimeoutMs;
    this.#request = { operation: observer.invoke(call), isRead, to, message, giveUpAtMs, pauseMs: RESEND_MS };
    this.#resend.arm(RESEND_MS);
    transport.send(to, message);
  }

  /** One of its own, or of another client of the workload. */
  #key(isRead: boolean): string {
    const { random, id } = this.#env;
    const { keys, client, clients, ownPercent = DEFAULTS.ownPercent } = this.#config;
    const [, prefix = "", number = "1"] = /^(.*?)(\d+)$/.exec(id) ?? [];
    const isOwn = !isRead || clients === 1 || random.integer(0, 99) < ownPercent;
    const other = isOwn ? client : (client + random.integer(1, clients - 1)) % clients;
    return `${prefix}${Number(number) - client + other}.k${random.integer(0, keys - 1)}`;
  }

  #onSilence(): void {
    const request = this.#request;
    if (request === undefined) return;
    if (this.#now() >= request.giveUpAtMs) {
      this.#end(request, request.isRead ? "fail" : "info", null);
      return;
    }
    this.#env.transport.send(request.to, request.message);
    request.pauseMs = Math.min(2 * request.pauseMs, RESEND_MS_MAX);
    this.#resend.arm(Math.min(request.pauseMs, request.giveUpAtMs - this.#now()));
  }

  #receive(from: NodeId, message: Message): void {
    const request = this.#request;
    if (message.type !== "http.response" || request === undefined || from !== request.to) return;
    const { session, id, status, headers, body } = message as HttpResponse;
    if (session !== this.#session || id !== request.message.id) return;
    this.#jar.take(headers, this.#now());
    if (!request.isRead) this.#end(request, status < 300 ? "ok" : "info", status < 300 ? null : { status });
    else if (status === 200 || status === 404) this.#end(request, "ok", status === 200 ? body : null);
    else this.#end(request, "fail", { status });
  }

  #end(request: Request, outcome: Outcome, value: Plain): void {
    this.#request = undefined;
    this.#resend.cancel();
    this.#env.observer.complete(request.operation, outcome, value);
    const now = this.#now();
    this.#nextAtMs += this.#config.intervalMs;
    // A request that took longer than the interval does not lead to a burst afterwards.
    if (this.#nextAtMs < now) this.#nextAtMs = now;
    this.#next.arm(this.#nextAtMs - now);
  }

  #now(): number {
    return this.#env.clock.monotonic();
  }
}

/** The cookies of one session, of one site. */
class CookieJar {
  readonly #cookies = new Map<string, { readonly value: string; readonly untilMs: number }>();

  /** The `Cookie` header at a moment of the client's monotonic clock; `""` for none. */
  header(nowMs: number): string {
    const valid = [...this.#cookies].filter(([, { untilMs }]) => untilMs > nowMs);
    return valid.map(([name, { value }]) => `${name}=${value}`).join("; ");
  }

  /** Keeps, replaces and drops what an answer says. */
  take(headers: readonly HttpHeader[], nowMs: number): void {
    for (const [name, text] of headers) {
      if (name !== "set-cookie") continue;
      const [, cookie = "", value = "", attributes = ""] = /^([^=]+)=([^;]*)(.*)$/.exec(text) ?? [];
      const [, seconds] = /;\s*max-age=(-?\d+)/i.exec(attributes) ?? [];
      const untilMs = seconds === undefined ? Infinity : nowMs + 1_000 * Number(seconds);
      if (untilMs <= nowMs) this.#cookies.delete(cookie);
      else this.#cookies.set(cookie, { value, untilMs });
    }
  }
}
