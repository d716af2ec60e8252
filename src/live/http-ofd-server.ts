import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { HlcClock } from "../components/hlc/hlc-clock.ts";
import { DiskOfdJournal } from "../components/receipts/ofd-journal.ts";
import { parseOfdMode, type OfdMode } from "../components/receipts/ofd-modes.ts";
import type { OfdErrorCode } from "../ports/ofd.ts";
import { OfdRegister, type OfdArrival, type OfdVerdict } from "../components/receipts/ofd-register.ts";
import type { Disk } from "../ports/disk.ts";
import { FaultlineError } from "../ports/errors.ts";
import { nodeId } from "../ports/node-id.ts";
import { silentObserver, type Observer } from "../ports/observer.ts";
import { SystemClock } from "../ports/defaults/system-clock.ts";
import { SystemTimers } from "../ports/defaults/system-timers.ts";
import { addressOf, listen, HttpRefusal, readIdempotencyKey, readText } from "./http-server.ts";

export interface HttpOfdOptions {
  /** Default 0: any free one. */
  readonly port?: number;
  /** Default `127.0.0.1`. */
  readonly host?: string;
  /** Refuse fencing tokens below the largest one seen. Default true. */
  readonly checksTokens?: boolean;
  /** Keeps what was accepted. Default: it is forgotten with the server. */
  readonly disk?: Disk;
  readonly observer?: Observer;
}

const ID = nodeId("ofd");
/** Tills may be wrong by so much. */
const MAX_OFFSET_MS = 10_000;
const BODY_BYTES_MAX = 1_048_576;

const STATUS: Readonly<Record<OfdErrorCode, number>> = {
  OFD_REFUSED: 422,
  OFD_STALE_TOKEN: 412,
  OFD_IN_FLIGHT: 409,
  OFD_FAILED: 503,
  OFD_UNAVAILABLE: 503,
  OFD_LOST: 503,
  OFD_TIMEOUT: 503,
};

/**
 * Starts a mock OFD, the service that registers receipts, as a real HTTP server. It has the same {@link OfdRegister} as
 * the simulated one.
 *
 * `POST /receipts` registers, `GET /accepted` gives what was accepted, `PUT /mode` sets the mode; docs/database/receipts.md has the details.
 *
 * @throws what the port or the disk refuses.
 * @example
 * const ofd = await startHttpOfd({ port: 8080 });
 * ofd.setMode({ mode: "failing" });
 */
export async function startHttpOfd(options: HttpOfdOptions = {}): Promise<HttpOfd> {
  const { disk, observer = silentObserver, checksTokens = true } = options;
  const clock = new SystemClock();
  const timers = new SystemTimers();
  const settings = { nodeId: ID, clock, observer, maxOffsetMs: MAX_OFFSET_MS };
  const hlc = disk === undefined ? new HlcClock(settings) : await HlcClock.open({ ...settings, disk, timers });
  const stored = disk === undefined ? {} : await DiskOfdJournal.open({ disk });
  const register = new OfdRegister({ hlc, timers, observer, checksTokens, ...stored });
  const server = createServer();
  try {
    await listen(server, options);
  } catch (error) {
    timers.close();
    throw error;
  }
  return new HttpOfd({ server, register, hlc, timers });
}

/** The running mock server that {@link startHttpOfd} returns. */
export class HttpOfd {
  /** As `http://127.0.0.1:41234`. */
  readonly url: string;
  readonly port: number;
  /** Its data: `accepted`, `attempts`. */
  readonly register: OfdRegister;
  readonly #server: Server;
  readonly #hlc: HlcClock;
  readonly #timers: SystemTimers;
  #connections = 0;

  constructor(parts: { server: Server; register: OfdRegister; hlc: HlcClock; timers: SystemTimers }) {
    const { url, port } = addressOf(parts.server);
    this.url = url;
    this.port = port;
    this.register = parts.register;
    this.#server = parts.server;
    this.#hlc = parts.hlc;
    this.#timers = parts.timers;
    this.#server.on("connection", () => this.#connections++);
    this.#server.on("request", (request, response) => void this.#serve(request, response));
  }

  /** Connections that were opened to it so far. */
  get connections(): number {
    return this.#connections;
  }

  setMode(mode: OfdMode): void {
    this.register.setMode(mode);
  }

  /** Ends it at once: connections are broken, what waits is not answered. */
  async close(): Promise<void> {
    if (!this.#server.listening) return;
    const closed = once(this.#server, "close");
    this.#server.close();
    this.#server.closeAllConnections();
    await closed;
    this.#hlc.close();
    this.#timers.close();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    // A broken connection has no client to inform.
    response.on("error", () => undefined);
    try {
      const { pathname } = new URL(request.url ?? "/", this.url);
      const route = `${request.method ?? ""} ${pathname}`;
      if (route === "POST /receipts") await this.#onReceipt(request, response);
      else if (route === "GET /accepted") send(response, 200, this.#accepted());
      else if (route === "PUT /mode") this.#onMode(response, await readJson(request));
      else send(response, 404, { reason: `there is no ${route}; try POST /receipts, GET /accepted, PUT /mode` });
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      if (error instanceof HttpRefusal) send(response, error.status, { code: "OFD_REFUSED", reason });
      else send(response, 500, { code: "OFD_FAILED", reason });
    }
  }

  async #onReceipt(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { posId, payload, receiptHlc } = (await readJson(request)) as Readonly<Record<string, unknown>>;
    const arrival: OfdArrival = {
      key: readIdempotencyKey(request),
      posId: text(posId, "posId"),
      payload: text(payload, "payload"),
      receiptHlc: text(receiptHlc, "receiptHlc"),
      fencing: header(request, "x-fencing-token"),
      hlc: header(request, "x-hlc"),
      by: request.socket.remoteAddress ?? "",
    };
    const verdict = await this.register.register(arrival);
    if (verdict.outcome === "silent" || response.destroyed) return;
    response.setHeader("X-Hlc", await this.register.stamp());
    sendVerdict(response, verdict);
  }

  #onMode(response: ServerResponse, given: unknown): void {
    try {
      this.setMode(parseOfdMode(given));
    } catch (error) {
      if (error instanceof FaultlineError) throw new HttpRefusal(422, error.code, error.message);
      throw error;
    }
    send(response, 200, this.register.mode);
  }

  #accepted(): unknown {
    const { accepted, attempts } = this.register;
    return { count: accepted.length, attempts, receipts: accepted };
  }
}

function sendVerdict(response: ServerResponse, verdict: Exclude<OfdVerdict, { outcome: "silent" }>): void {
  if (verdict.outcome === "accepted") {
    const { isReplay, acceptedHlc } = verdict;
    send(response, isReplay ? 200 : 201, { isReplay, hlc: acceptedHlc });
    return;
  }
  const { code, reason, largest } = verdict;
  if (code === "OFD_IN_FLIGHT") response.setHeader("Retry-After", "1");
  send(response, STATUS[code], { code, reason, ...(largest === "" ? {} : { largest }) });
}

function send(response: ServerResponse, status: number, content: unknown): void {
  if (response.headersSent || response.destroyed) return;
  response.writeHead(status, { "Content-Type": "application/json" }).end(`${JSON.stringify(content)}\n`);
}

async function readJson(request: IncomingMessage): Promise<unknown> {
  const body = await readText(request, BODY_BYTES_MAX);
  try {
    const value: unknown = JSON.parse(body);
    if (typeof value === "object" && value !== null) return value;
  } catch {
    // Said below.
  }
  throw new HttpRefusal(400, "NO_JSON", "the body is no JSON object");
}

function header(request: IncomingMessage, name: string): string {
  const value = request.headers[name];
  return typeof value === "string" ? value : "";
}

function text(value: unknown, name: string): string {
  if (typeof value === "string") return value;
  throw new HttpRefusal(400, "NO_TEXT", `${name} of the body is a text`);
}
