import {
  Agent,
  request as httpRequest,
  type ClientRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
} from "node:http";
import { Agent as TlsAgent, request as tlsRequest } from "node:https";
import { TLSSocket } from "node:tls";
import { OfdError, type OfdAcceptance, type OfdErrorCode, type OfdPort, type OfdRegistration } from "../ports/ofd.ts";

export interface HttpOfdClientOptions {
  /** Where the OFD is, `http:` or `https:`, without the path `/receipts`. */
  readonly url: string;
  /** Receives the stamp of each answer (`X-Hlc`) before its call settles. Its errors do not affect the answer. */
  readonly onStamp?: (hlc: string) => void;
  /** Connections at once. Default 4. */
  readonly socketsMax?: number;
}

/** An answer's body of more bytes is not read. */
const BODY_BYTES_MAX = 1_048_576;
/** Maximum `Retry-After`: one hour. */
const RETRY_AFTER_MS_MAX = 3_600_000;

/**
 * {@link OfdPort} over HTTP: `POST /receipts` with the key as `Idempotency-Key`. It sends each registration once, and
 * repeats it only if a kept connection turns out to be closed. The caller decides about further attempts and, by the
 * signal, about the time limit.
 *
 * @remarks Status → error: 400, 410, 413 and 422 `OFD_REFUSED`, 409 `OFD_IN_FLIGHT`, 412 `OFD_STALE_TOKEN`, each only
 * if the JSON body has that `code`. Every other answer that is not 2xx is `OFD_FAILED`, because it may be a gateway's.
 * A missing connection is `OFD_UNAVAILABLE`. A broken one, or a 2xx that is not the OFD's, is `OFD_LOST`.
 * @example
 * const ofd = new HttpOfdClient({ url: "http://127.0.0.1:8080", onStamp: (hlc) => clock.receive(decodeStamp(hlc)) });
 */
export class HttpOfdClient implements OfdPort {
  readonly #url: URL;
  readonly #agent: Agent;
  readonly #onStamp: ((hlc: string) => void) | undefined;

  constructor(options: HttpOfdClientOptions) {
    this.#url = new URL("receipts", options.url.endsWith("/") ? options.url : `${options.url}/`);
    const settings = { keepAlive: true, maxSockets: options.socketsMax ?? 4 };
    this.#agent = this.#url.protocol === "https:" ? new TlsAgent(settings) : new Agent(settings);
    this.#onStamp = options.onStamp;
  }

  async register(
    registration: OfdRegistration,
    { signal, hlc }: { readonly signal: AbortSignal; readonly hlc: string },
  ): Promise<OfdAcceptance> {
    signal.throwIfAborted();
    const { key } = registration;
    for (;;) {
      const request = this.#request(registration, hlc);
      const onAbort = (): void => void request.destroy();
      signal.addEventListener("abort", onAbort, { once: true });
      try {
        const answer = await answerOf(request, key);
        this.#hear(answer);
        return acceptanceOf(key, answer);
      } catch (error) {
        signal.throwIfAborted();
        // Each time with one kept connection less. Should the OFD have the receipt all the same, its key says so.
        if (!(error instanceof StaleConnectionError)) throw error;
      } finally {
        signal.removeEventListener("abort", onAbort);
      }
    }
  }

  /** Ends idle connections; calls under way go on. */
  close(): void {
    this.#agent.destroy();
  }

  #hear({ stamp }: Answer): void {
    if (stamp === "") return;
    try {
      this.#onStamp?.(stamp);
    } catch {
      // The OFD's decision stands, whatever its clock says.
    }
  }

  #request({ key, posId, payload, receiptHlc, fencing }: OfdRegistration, hlc: string): ClientRequest {
    const body = Buffer.from(JSON.stringify({ posId, payload, receiptHlc }));
    const send = this.#url.protocol === "https:" ? tlsRequest : httpRequest;
    const request = send(this.#url, {
      method: "POST",
      agent: this.#agent,
      headers: {
        "Content-Type": "application/json",
        "Content-Length": body.length,
        "Idempotency-Key": key,
        "X-Fencing-Token": fencing,
        "X-Hlc": hlc,
      },
    });
    request.end(body);
    return request;
  }
}

interface Answer {
  readonly status: number;
  /** Of its sending; `""` for none. */
  readonly stamp: string;
  /** For so long the server wants to be left alone, ms. */
  readonly retryAfterMs: number;
  /** Where it says that it is instead. */
  readonly location: string;
  readonly body: string;
}

/** A kept connection that was closed when it was used, as servers do with idle ones: there was no answer. */
class StaleConnectionError extends Error {}

/** @throws {OfdError} when none came. @throws {StaleConnectionError} */
function answerOf(request: ClientRequest, key: string): Promise<Answer> {
  return new Promise((resolve, reject) => {
    let isConnected = false;
    request.once("socket", (socket) => {
      // A kept one will never say again that it is connected.
      if (request.reusedSocket) isConnected = true;
      else socket.once(socket instanceof TLSSocket ? "secureConnect" : "connect", () => (isConnected = true));
    });
    const fail = (error: Error): void => {
      const [code, reason] = isConnected
        ? (["OFD_LOST", "the connection broke"] as const)
        : (["OFD_UNAVAILABLE", "there is no connection"] as const);
      reject(new OfdError(code, key, `${reason} (${error.message})`));
    };
    const onError = (error: Error): void => {
      if (request.reusedSocket) reject(new StaleConnectionError());
      else fail(error);
    };
    request.on("error", onError);
    request.once("response", (response) => {
      request.off("error", onError).on("error", fail);
      const { headers, statusCode: status = 0 } = response;
      const stamp = headers["x-hlc"];
      const head = {
        status,
        stamp: typeof stamp === "string" ? stamp : "",
        retryAfterMs: retryAfterMs(headers),
        location: headers.location ?? "",
      };
      readBody(response).then((body) => resolve({ ...head, body }), fail);
    });
  });
}

/** `Retry-After` (RFC 9110 §10.2.3): seconds, or a date by the server's own clock. A server that says nothing of use gives 0. */
function retryAfterMs(headers: IncomingHttpHeaders): number {
  const text = headers["retry-after"] ?? "";
  const givenMs = /^\d+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - Date.parse(headers.date ?? "");
  return givenMs > 0 ? Math.min(givenMs, RETRY_AFTER_MS_MAX) : 0;
}

async function readBody(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > BODY_BYTES_MAX) throw new Error(`an answer of more than ${String(BODY_BYTES_MAX)} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}

/** Converts an answer into an acceptance. @throws {OfdError} */
function acceptanceOf(key: string, { status, body, location, retryAfterMs }: Answer): OfdAcceptance {
  const { isReplay, hlc, code, reason, largest } = parsed(body);
  if (status >= 200 && status < 300) {
    if (typeof isReplay === "boolean" && typeof hlc === "string") return { isReplay, hlc };
    throw new OfdError("OFD_LOST", key, `the answer, with status ${String(status)}, is not an OFD's`);
  }
  const leads = location === "" ? "" : `, which leads to ${location}`;
  const why = typeof reason === "string" ? reason : `status ${String(status)}${leads}`;
  // A gateway has the same statuses, and says nothing about the receipt with them.
  throw new OfdError(code === codeOf(status) ? codeOf(status) : "OFD_FAILED", key, why, {
    ...(typeof largest === "string" && largest !== "" ? { largest } : {}),
    ...(retryAfterMs > 0 ? { retryAfterMs } : {}),
  });
}

function parsed(body: string): Readonly<Record<string, unknown>> {
  try {
    return (JSON.parse(body) ?? {}) as Readonly<Record<string, unknown>>;
  } catch {
    return {};
  }
}

/** Statuses with which the OFD refuses a receipt for good. */
const REFUSALS: readonly number[] = [400, 410, 413, 422];

function codeOf(status: number): OfdErrorCode {
  if (status === 409) return "OFD_IN_FLIGHT";
  if (status === 412) return "OFD_STALE_TOKEN";
  return REFUSALS.includes(status) ? "OFD_REFUSED" : "OFD_FAILED";
}
