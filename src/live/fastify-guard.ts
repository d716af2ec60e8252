import type { IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import { isRefusal } from "../components/guard/refusal-answer.ts";
import type { SplitBrainGuard } from "../components/guard/split-brain-guard.ts";
import type { FaultlineError } from "../ports/errors.ts";
import {
  errorOptions,
  guardOf,
  isWriteTo,
  type GuardedNode,
  type GuardHttpOptions,
  answerTo,
  nodeRequest,
  responseHeaders,
} from "./guard-http.ts";

/** Part of Fastify's request that is used. */
interface Request {
  readonly raw: IncomingMessage;
  readonly method: string;
  /** Fastify 3 has none. */
  readonly originalUrl?: string;
}

/** Part of Fastify's reply that is used. */
interface Reply {
  code(status: number): unknown;
  header(name: string, value: string | string[]): unknown;
  send(payload?: unknown): unknown;
}

/**
 * Adapts a `SplitBrainGuard` as an `onRequest` hook for Fastify 3 and later, so that a write is refused before its body
 * is read.
 *
 * @example
 * app.addHook("onRequest", fastifyGuard(guard));
 * app.setErrorHandler(fastifyGuardErrors());
 */
export function fastifyGuard(
  source: SplitBrainGuard | GuardedNode,
  given: GuardHttpOptions = {},
): (request: Request, reply: Reply) => Promise<unknown> {
  const { guard, options } = guardOf(source, given);
  return async (request, reply) => {
    const { method } = request;
    const path = pathOf(request);
    const refusal = await guard.request(isWriteTo({ method, path }, options) ? "write" : "read");
    // The returned reply ends the request in Fastify.
    return refusal === undefined ? undefined : refuse(refusal, { request, reply, options });
  };
}

/** An error handler that answers a write that was refused in a route as the guard would have, and throws other errors again. */
export function fastifyGuardErrors(
  source: GuardHttpOptions | GuardedNode = {},
): (error: unknown, request: Request, reply: Reply) => Promise<unknown> {
  const options = errorOptions(source);
  return async (error, request, reply) => {
    if (!isRefusal(error)) throw error;
    return refuse(error, { request, reply, options });
  };
}

async function refuse(
  refusal: FaultlineError,
  { request, reply, options }: { request: Request; reply: Reply; options: GuardHttpOptions },
): Promise<unknown> {
  const answer = await answerTo(refusal, nodeRequest(request.raw, pathOf(request)), options);
  reply.code(answer.status);
  if (answer instanceof Response) {
    for (const [name, value] of responseHeaders(answer)) reply.header(name, value);
    reply.send(answer.body === null ? undefined : Readable.fromWeb(answer.body));
  } else {
    for (const [name, value] of Object.entries(answer.headers)) reply.header(name, value);
    reply.send(answer.body);
  }
  return reply;
}

function pathOf({ originalUrl, raw }: Request): string {
  return originalUrl ?? raw.url ?? "/";
}
