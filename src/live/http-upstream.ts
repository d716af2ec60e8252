import { Agent, type ClientRequest, request as httpRequest, type IncomingMessage } from "node:http";
import { Agent as TlsAgent, request as tlsRequest } from "node:https";
import type { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { AnswerTime } from "../components/proxy/answer-time.ts";
import type { UpstreamResponse } from "../components/proxy/read-your-writes-proxy.ts";
import { endToEndHeaders, headersByName, isChunked, originForm, pairsOf, trailerHeader } from "./http-message.ts";

/** An answer that has begun. */
export interface HttpResponse extends UpstreamResponse {
  readonly message: IncomingMessage;
  /** The connection, once the server has agreed to speak another protocol on it. */
  readonly tunnel?: Duplex;
}

/** One request on its way through. */
export interface Passage {
  readonly incoming: IncomingMessage;
  /** Ends it, until the answer begins. */
  readonly signal: AbortSignal;
  readonly time: AnswerTime;
  /** The client sends its body only after a word that it may (`Expect: 100-continue`); this gives the word. */
  readonly onContinue?: () => void;
  /** The request asks for this protocol instead of HTTP. */
  readonly upgrade?: string;
}

export interface Destination {
  /** As `http://127.0.0.1:8000`. */
  readonly base: URL;
  /** Headers in the place of those of that name. Names are in small letters. */
  readonly added?: Readonly<Record<string, string>>;
  /** True if a server that refuses connections is probably restarting. */
  readonly isRestarting?: boolean;
  /** Additional time for its answer, ms, because it may have to wait itself. */
  readonly moreMs?: number;
}

/** Between two tries of a server that refuses connections, as LiteFS has it. */
const RETRY_MS = 100;
/** Waiting time for a server that does not support `Expect: 100-continue`, as in Go and curl. */
const CONTINUE_MS = 1_000;
/** Headers of an answer, as large as Go's servers take those of a request. */
export const HEADER_BYTES_MAX = 1_048_576;

/** Passes requests on to other HTTP servers, body and all, and gives their answers once they begin. */
export class HttpUpstream {
  readonly #agent = new Agent({ keepAlive: true });
  readonly #tlsAgent = new TlsAgent({ keepAlive: true });
  readonly #connectTimeoutMs: number;

  /** @param connectTimeoutMs  Time limit for a connection, including all attempts. */
  constructor(connectTimeoutMs: number) {
    this.#connectTimeoutMs = connectTimeoutMs;
  }

  /**
   * Passes a request on, once. It is tried again where the server certainly has nothing of it, as it took no connection; and, if it has
   * no effect, when a kept connection turns out to be closed.
   *
   * @throws when there is no answer.
   */
  async pass(passage: Passage, destination: Destination): Promise<HttpResponse> {
    const { incoming, signal } = passage;
    const isRead = incoming.method === "GET" || incoming.method === "HEAD";
    // After a write on a kept connection that the server is closing, its effect would be unknown.
    let isKept = isRead && !hasBody(incoming) && passage.upgrade === undefined;
    const giveUpAtMs = performance.now() + this.#connectTimeoutMs;
    passage.time.hold();
    for (;;) {
      const request = this.#request(passage, destination, isKept);
      const leftMs = giveUpAtMs - performance.now();
      try {
        return await answerOf(request, passage, { leftMs, moreMs: destination.moreMs ?? 0 });
      } catch (error) {
        if (signal.aborted) throw error;
        if (request.reusedSocket) isKept = false;
        else if (destination.isRestarting !== true || !isRefused(error) || leftMs <= RETRY_MS) throw error;
        else await sleep(RETRY_MS, undefined, { signal });
      }
    }
  }

  /** Ends idle connections; requests under way go on. */
  close(): void {
    this.#agent.destroy();
    this.#tlsAgent.destroy();
  }

  #request(
    { incoming, onContinue, upgrade }: Passage,
    { base, added = {} }: Destination,
    isKept: boolean,
  ): ClientRequest {
    const isTls = base.protocol === "https:";
    const given = endToEndHeaders(incoming).filter(([name]) => added[name.toLowerCase()] === undefined);
    const ofConnection = trailerHeader(incoming);
    if (isChunked(incoming)) ofConnection.push(["Transfer-Encoding", "chunked"]);
    if (onContinue !== undefined) ofConnection.push(["Expect", "100-continue"]);
    if (upgrade !== undefined) ofConnection.push(["Connection", "Upgrade"], ["Upgrade", upgrade]);
    const options = {
      protocol: base.protocol,
      hostname: base.hostname.replace(/^\[(.*)\]$/, "$1"),
      port: base.port,
      method: incoming.method ?? "GET",
      path: originForm(incoming.url ?? "/"),
      headers: headersByName([...given, ...Object.entries(added), ...ofConnection]),
      agent: isKept ? (isTls ? this.#tlsAgent : this.#agent) : false,
      maxHeaderSize: HEADER_BYTES_MAX,
      // Either side of a tunnel may end before the other.
      allowHalfOpen: upgrade !== undefined,
    };
    const request = isTls ? tlsRequest(options) : httpRequest(options);
    request.maxHeadersCount = 0;
    return request;
  }
}

/** True if a request has a body, even an empty one. */
export function hasBody(incoming: IncomingMessage): boolean {
  return incoming.headers["content-length"] !== undefined || isChunked(incoming);
}

/** No process listens at the address, so nothing was sent. */
function isRefused(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === "ECONNREFUSED";
}

function answerOf(
  request: ClientRequest,
  { incoming, signal, time, onContinue, upgrade }: Passage,
  { leftMs, moreMs }: { readonly leftMs: number; readonly moreMs: number },
): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => void request.destroy(signal.reason as Error);
    const connecting = setTimeout(() => request.destroy(new Error("there was no connection in time")), leftMs);
    let continuing: NodeJS.Timeout | undefined;
    const settle = (): void => {
      clearTimeout(connecting);
      clearTimeout(continuing);
      signal.removeEventListener("abort", onAbort);
    };
    const send = (): void => {
      clearTimeout(continuing);
      request.off("continue", send);
      onContinue?.();
      sendBody(incoming, request, time, moreMs);
    };
    request.once("socket", (socket) => {
      const onConnection = (): void => {
        clearTimeout(connecting);
        time.start(moreMs);
        if (onContinue !== undefined) continuing = setTimeout(send, CONTINUE_MS);
        else if (hasBody(incoming)) send();
      };
      if (socket.connecting) socket.once("connect", onConnection);
      else onConnection();
    });
    // Stays for good: a connection that breaks after the answer has begun breaks the answer, which is reported there.
    request.on("error", (error) => {
      settle();
      reject(error);
    });
    request.once("response", (message) => {
      settle();
      resolve({ message, status: message.statusCode ?? 0, discard: () => void message.destroy() });
    });
    const onUpgrade = (message: IncomingMessage, socket: Duplex, head: Buffer): void => {
      settle();
      // Data that it already sent.
      if (head.length > 0) socket.unshift(head);
      resolve({ message, status: 101, tunnel: socket, discard: () => void socket.destroy() });
    };
    // Without a listener, a server that changes the protocol unasked is one that gave no answer.
    if (upgrade !== undefined) request.once("upgrade", onUpgrade);
    signal.addEventListener("abort", onAbort, { once: true });
    if (signal.aborted) onAbort();
    else if (onContinue !== undefined) request.once("continue", send);
    else if (!hasBody(incoming)) request.end();
  });
}

/**
 * Pipes the body and the trailers of one request into another, at the speed of the receiver.
 *
 * The time limit for the answer runs only while the server is responsible: while it accepts no data, and after it has
 * everything.
 *
 * @param moreMs  Additional time for the server after that.
 */
function sendBody(incoming: IncomingMessage, request: ClientRequest, time: AnswerTime, moreMs: number): void {
  time.hold();
  const onData = (chunk: Buffer): void => {
    if (request.write(chunk)) return;
    incoming.pause();
    time.start(moreMs);
  };
  const onDrain = (): void => {
    time.hold();
    incoming.resume();
  };
  const onEnd = (): void => {
    request.off("drain", onDrain);
    request.addTrailers(pairsOf(incoming.rawTrailers));
    request.end();
    time.start(moreMs);
  };
  request.on("drain", onDrain);
  request.once("close", () => {
    incoming.off("data", onData).off("end", onEnd);
    // The rest is read and dropped, so that the next request on this connection is found.
    incoming.resume();
  });
  incoming.on("data", onData).once("end", onEnd);
}
