import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { BreakerStats } from "../components/circuit-breaker/circuit-breaker.ts";
import type { Adapter } from "../components/receipts/adapter.ts";
import type { Receipt, ReceiptCounts } from "../components/receipts/receipt.ts";
import { FailStopError, FaultlineError } from "../ports/errors.ts";
import { HttpRefusal, readIdempotencyKey, readText, addressOf, listen } from "./http-server.ts";
import { Till, type TillOptions } from "./till.ts";

export interface TillServerOptions extends TillOptions {
  /** Default 0: any free one. */
  readonly port?: number;
  /** Default `127.0.0.1`: this machine alone. */
  readonly host?: string;
  /** A receipt of more bytes is refused. Default 65,536. */
  readonly bodyBytesMax?: number;
}

/** The answer to `GET /status`. */
export interface TillStatus {
  readonly till: string;
  readonly receipts: ReceiptCounts;
  /** In front of the OFD. */
  readonly breaker: BreakerStats["state"];
}

const ROUTES: Readonly<Record<string, string>> = {
  "/receipts": "POST",
  "/sync": "POST",
  "/status": "GET",
  "/failed": "GET",
  "/failed/retry": "POST",
};
/** Time limit for slow clients at an orderly end. */
const CLOSE_MS = 5_000;
/** By the code of what was thrown; everything else is 500. */
const STATUS: Readonly<Record<string, number>> = {
  RECEIPT_INVALID: 400,
  RECEIPT_CONFLICT: 409,
  RECEIPT_UNKNOWN: 404,
  BUFFER_FULL: 503,
  BUFFER_UNAVAILABLE: 503,
};

/**
 * Starts a point of sale as an HTTP server. `POST /receipts` stores a receipt, `POST /sync` sends the pending ones to
 * the OFD now, and `GET /status` counts them. `GET /failed` lists the abandoned ones, and `POST /failed/retry` sends
 * them again.
 *
 * A receipt is stored once for its `Idempotency-Key`: who got no answer asks again, and gets the same one. docs/database/receipts.md has the
 * requests and their answers.
 *
 * @throws {FaultlineError} `TILL_CONFIG`; what the folder, the Redis or the port refuses.
 * @example
 * const till = await startTillServer({ id: "pos-1", folder: "/var/lib/pos", ofd: "https://ofd.example", port: 8000 });
 * process.once("SIGTERM", () => void till.close());
 */
export async function startTillServer(options: TillServerOptions): Promise<TillServer> {
  const { bodyBytesMax = 65_536 } = options;
  const till = await Till.open(options);
  const server = createServer();
  try {
    await listen(server, options);
  } catch (error) {
    await till.close();
    throw error;
  }
  return new TillServer({ server, till, bodyBytesMax });
}

/** The running point of sale that {@link startTillServer} returns. */
export class TillServer {
  /** As `http://127.0.0.1:8000`. */
  readonly url: string;
  readonly port: number;
  /** The served adapter, for code in this process. */
  readonly adapter: Adapter;
  readonly #server: Server;
  readonly #till: Till;
  readonly #bodyBytesMax: number;
  #closed: Promise<void> | undefined;

  constructor(parts: { readonly server: Server; readonly till: Till; readonly bodyBytesMax: number }) {
    const { url, port } = addressOf(parts.server);
    this.url = url;
    this.port = port;
    this.adapter = parts.till.adapter;
    this.#server = parts.server;
    this.#till = parts.till;
    this.#bodyBytesMax = parts.bodyBytesMax;
    this.#server.on("request", (request, response) => void this.#serve(request, response));
  }

  /** Ends it in order: what was asked is answered, the receipt on its way to the OFD is settled, and the rest waits in the folder. */
  close(): Promise<void> {
    return (this.#closed ??= this.#close());
  }

  async #close(): Promise<void> {
    const closed = once(this.#server, "close");
    this.#server.close();
    // A sync that a client waits for ends with the adapter, and is answered then.
    await this.adapter.end();
    const late = setTimeout(() => this.#server.closeAllConnections(), CLOSE_MS);
    await closed;
    clearTimeout(late);
    await this.#till.close();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    response.on("error", () => undefined);
    try {
      const [status, content] = await this.#answer(request);
      this.#send(response, status, content);
    } catch (error) {
      const { status, headers, ...content } = refusalOf(error);
      for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
      this.#send(response, status, content);
      // This process must not continue, so the error remains uncaught.
      if (error instanceof FailStopError) throw error;
    }
  }

  #send(response: ServerResponse, status: number, content: unknown): void {
    if (response.destroyed) return;
    if (this.#closed !== undefined) response.setHeader("Connection", "close");
    response.writeHead(status, { "Content-Type": "application/json", "Cache-Control": "no-store" });
    response.end(`${JSON.stringify(content)}\n`);
  }

  async #answer(request: IncomingMessage): Promise<readonly [status: number, content: unknown]> {
    const { method = "", url = "/" } = request;
    const path = url.replace(/[?#].*$/s, "");
    const allowed = ROUTES[path];
    if (allowed === undefined)
      throw new HttpRefusal(
        404,
        "NOT_FOUND",
        `There is no ${path}; try ${Object.entries(ROUTES)
          .map(([one, verb]) => `${verb} ${one}`)
          .join(", ")}.`,
      );
    if (method !== allowed)
      throw new HttpRefusal(405, "METHOD_NOT_ALLOWED", `${path} takes ${allowed}, not ${method}.`, { Allow: allowed });
    if (path === "/receipts") return [201, await this.#create(request)];
    if (path === "/sync") return [200, await this.adapter.triggerSync()];
    if (path === "/failed") return [200, { receipts: await this.#till.buffer.listFailed() }];
    if (path === "/failed/retry") return [200, { retried: await this.#retry(request) }];
    return [200, await this.#status()];
  }

  async #create(request: IncomingMessage): Promise<Omit<Receipt, "payload" | "claim">> {
    const key = readIdempotencyKey(request);
    requireJson(request, "A receipt");
    if (key === "")
      throw new HttpRefusal(400, "NO_KEY", 'A receipt is named by the header Idempotency-Key, such as "pos-1:000017".');
    const payload = await readText(request, this.#bodyBytesMax);
    try {
      JSON.parse(payload);
    } catch (error) {
      throw new HttpRefusal(400, "NO_JSON", `The receipt is no JSON: ${(error as Error).message}.`);
    }
    const { id, posId, hlc, status, retryCount, serverHlc } = await this.adapter.create(key, payload);
    return { id, posId, hlc, status, retryCount, serverHlc };
  }

  async #retry(request: IncomingMessage): Promise<readonly string[]> {
    requireJson(request, "The list of receipts");
    const ids = parseIds(await readText(request, this.#bodyBytesMax));
    return this.#till.buffer.retryFailed(ids);
  }

  async #status(): Promise<TillStatus> {
    return { till: this.#till.id, receipts: await this.#till.counts(), breaker: this.adapter.breakerStats.state };
  }
}

/** A page in a browser on this machine could send any other type here without being asked. */
function requireJson({ headers }: IncomingMessage, subject: string): void {
  if (!/^application\/json\s*(;|$)/i.test(headers["content-type"] ?? ""))
    throw new HttpRefusal(415, "CONTENT_TYPE", `${subject} comes as Content-Type: application/json.`);
}

/** @returns `undefined` for all receipts. */
function parseIds(body: string): readonly string[] | undefined {
  let value: unknown;
  try {
    value = JSON.parse(body === "" ? "{}" : body);
  } catch {
    // Refused below.
  }
  if (typeof value === "object" && value !== null && !Array.isArray(value)) {
    const { ids, ...others } = value as { readonly ids?: unknown };
    const isList = Array.isArray(ids) && ids.every((id) => typeof id === "string");
    if (Object.keys(others).length === 0 && (ids === undefined || isList)) return ids;
  }
  throw new HttpRefusal(
    400,
    "NO_IDS",
    'Invalid body; expected {} for all failed receipts, or {"ids": ["pos-1:000017"]}.',
  );
}

function refusalOf(error: unknown): Pick<HttpRefusal, "status" | "headers" | "code"> & { readonly reason: string } {
  if (error instanceof HttpRefusal) {
    const { status, headers, code, message: reason } = error;
    return { status, headers, code, reason };
  }
  const code = error instanceof FaultlineError ? error.code : "TILL_FAILED";
  const status = STATUS[code] ?? 500;
  const reason = error instanceof Error ? error.message.replace(`${code}: `, "") : String(error);
  return { status, headers: status === 503 ? { "Retry-After": "5" } : {}, code, reason };
}
