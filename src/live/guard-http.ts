import type { IncomingMessage, ServerResponse } from "node:http";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { SplitBrainGuard } from "../components/guard/split-brain-guard.ts";
import {
  FORWARDED_HEADER,
  kindOf,
  PRIMARY_HEADER,
  REPLAYED_HEADER,
  type RefusalOptions,
  answerRefusal,
  type RefusalAnswer,
} from "../components/guard/refusal-answer.ts";
import { timeoutMsOf } from "../ports/defaults/system-timers.ts";
import type { FaultlineError } from "../ports/errors.ts";
import { PER_HOP } from "./http-message.ts";

export interface GuardHttpOptions extends RefusalOptions {
  /** Which requests are writes. Default: by method; what RFC 9110 calls safe is a read. */
  readonly kindOf?: (request: { readonly method: string; readonly path: string }) => "read" | "write";
  /** Name of this node in the header of what it passes on. Default `replica`. */
  readonly nodeId?: string;
  /** The primary must begin its answer within so many ms. Default 5,000. */
  readonly forwardMsMax?: number;
}

/** A node with a guard, and perhaps with the addresses of the other applications: a `ClusterNode`, a `SqlNode`. */
export interface GuardedNode {
  readonly guard: SplitBrainGuard;
  /** Settings of a face that is given no others. */
  readonly http?: GuardHttpOptions;
}

/** A guard and its settings: a node's own, where nothing else is said. */
export function guardOf(
  source: SplitBrainGuard | GuardedNode,
  options: GuardHttpOptions,
): { readonly guard: SplitBrainGuard; readonly options: GuardHttpOptions } {
  return "guard" in source
    ? { guard: source.guard, options: { ...source.http, ...options } }
    : { guard: source, options };
}

/** Settings of a handler of errors, which may be given the node. */
export function errorOptions(source: GuardHttpOptions | GuardedNode): GuardHttpOptions {
  return "guard" in source ? (source.http ?? {}) : source;
}

interface ForwardedRequest {
  readonly url: string;
  readonly primaryHostname: string;
  readonly method: string;
  readonly headers: Headers;
  readonly body: ReadableStream | null;
}

export function isWriteTo(request: { method: string; path: string }, options: GuardHttpOptions): boolean {
  return (options.kindOf ?? ((one) => kindOf(one.method)))(request) === "write";
}

interface RefusedRequest {
  readonly method: string;
  readonly path: string;
  readonly headerOf: (name: string) => unknown;
  /** False once it was read: it cannot be forwarded then. */
  readonly hasBody: boolean;
  /** For the primary; asked for only when the request goes there. */
  readonly content: () => Pick<ForwardedRequest, "headers" | "body">;
}

/** @returns the guard's own answer, or that of the primary to which the request was forwarded. */
export async function answerTo(
  refusal: FaultlineError,
  { method, path, headerOf, hasBody, content }: RefusedRequest,
  options: GuardHttpOptions,
): Promise<Extract<RefusalAnswer, { kind: "answer" }> | Response> {
  const isForwarded = [FORWARDED_HEADER, REPLAYED_HEADER].some((name) => (headerOf(name) ?? undefined) !== undefined);
  const answer = answerRefusal(refusal, { path, isForwarded, hasBody }, options);
  if (answer.kind === "answer") return answer;
  const { url, primaryHostname } = answer;
  return forwardToPrimary({ url, primaryHostname, method, ...content() }, options);
}

export function nodeRequest(raw: IncomingMessage, path: string): RefusedRequest {
  return {
    method: raw.method ?? "GET",
    path,
    headerOf: (name) => raw.headers[name],
    hasBody: !raw.readableDidRead,
    content: () => ({ headers: headersOf(raw), body: Readable.toWeb(raw) as ReadableStream }),
  };
}

/**
 * Asks the primary, once.
 *
 * @returns its answer; or one of this node's own: 503 when the primary certainly did not get the request, 502 and 504 when it may have.
 */
async function forwardToPrimary(request: ForwardedRequest, options: GuardHttpOptions): Promise<Response> {
  const { url, method, primaryHostname } = request;
  const headers = withoutHop(request.headers);
  headers.set(FORWARDED_HEADER, options.nodeId ?? "replica");
  // The answer is forwarded unchanged, so it must have no encoding that this hop would undo.
  headers.set("accept-encoding", "identity");
  const body = method === "GET" || method === "HEAD" ? null : request.body;
  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(), timeoutMsOf(options.forwardMsMax ?? 5_000));
  try {
    const response = await fetch(url, {
      method,
      headers,
      redirect: "manual",
      signal: deadline.signal,
      ...(body === null ? {} : { body, duplex: "half" }),
    });
    const answered = withoutHop(response.headers);
    if (answered.has("content-encoding"))
      for (const name of ["content-encoding", "content-length"]) answered.delete(name);
    answered.set(PRIMARY_HEADER, primaryHostname);
    return new Response(response.body, { status: response.status, headers: answered });
  } catch (error) {
    return failure(error, { isLate: deadline.signal.aborted, primaryHostname, options });
  } finally {
    clearTimeout(timer);
  }
}

function headersOf(request: IncomingMessage): Headers {
  const headers = new Headers();
  for (let i = 0; i + 1 < request.rawHeaders.length; i += 2)
    headers.append(request.rawHeaders[i] as string, request.rawHeaders[i + 1] as string);
  return headers;
}

/** Headers as Node's servers take them: cookies in a list. */
export function responseHeaders({ headers }: Response): [name: string, value: string | string[]][] {
  const cookies = headers.getSetCookie();
  const others = [...headers].filter(([name]) => name !== "set-cookie");
  return cookies.length === 0 ? others : [...others, ["set-cookie", cookies]];
}

/** Writes an answer as Node's response. An incomplete answer ends the connection, so that clients notice it. */
export async function writeResponse(response: Response, out: ServerResponse): Promise<void> {
  out.statusCode = response.status;
  for (const [name, value] of responseHeaders(response)) out.setHeader(name, value);
  if (response.body === null) {
    out.end();
    return;
  }
  try {
    await pipeline(Readable.fromWeb(response.body), out);
  } catch {
    out.destroy();
  }
}

/** Codes of a connection that was never made. */
const NOT_SENT: ReadonlySet<unknown> = new Set([
  "ECONNREFUSED",
  "ENOTFOUND",
  "EAI_AGAIN",
  "EHOSTUNREACH",
  "ENETUNREACH",
]);

function failure(
  error: unknown,
  about: { readonly isLate: boolean; readonly primaryHostname: string; readonly options: GuardHttpOptions },
): Response {
  const cause = error instanceof Error ? (error.cause as { readonly code?: unknown } | undefined) : undefined;
  const isNotSent = !about.isLate && NOT_SENT.has(cause?.code);
  const status = about.isLate ? 504 : isNotSent ? 503 : 502;
  const message = isNotSent
    ? "The primary cannot be reached. Nothing was changed; try again later."
    : "The primary gave no answer. It may have done what was asked.";
  return new Response(JSON.stringify({ error: "EFORWARD", message }), {
    status,
    headers: {
      "content-type": "application/json",
      [PRIMARY_HEADER]: about.primaryHostname,
      ...(isNotSent ? { "retry-after": String(about.options.retryAfterSeconds ?? 30) } : {}),
    },
  });
}

function withoutHop(headers: Headers): Headers {
  const kept = new Headers(headers);
  // A connection may name more headers that end with it.
  const named = (headers.get("connection") ?? "").split(",").map((name) => name.trim().toLowerCase());
  // `fetch` writes the host of the primary.
  for (const name of [...PER_HOP, ...named, "host"]) if (name !== "") kept.delete(name);
  return kept;
}
