import type { IncomingMessage, ServerResponse } from "node:http";
import { isRefusal } from "../components/guard/refusal-answer.ts";
import type { SplitBrainGuard } from "../components/guard/split-brain-guard.ts";
import type { FaultlineError } from "../ports/errors.ts";
import {
  errorOptions,
  guardOf,
  isWriteTo,
  writeResponse,
  type GuardedNode,
  type GuardHttpOptions,
  answerTo,
  nodeRequest,
} from "./guard-http.ts";

/** Part of Express's request that is used: Node's own, and the path before a router shortened it. */
type Request = IncomingMessage & { readonly originalUrl?: string };
type Next = (error?: unknown) => void;

/**
 * Adapts a `SplitBrainGuard` as middleware for Express 4 and 5, Connect, and any framework that calls `(request,
 * response, next)`.
 *
 * Put it before body parsers: a body that was read cannot be forwarded, and its write is answered 503.
 *
 * @param source  A guard, or the node of `startNode`, which knows where the other applications are.
 * @example
 * app.use(expressGuard(guard, { onReplica: "forward", primaryUrl: (host) => `http://${host}:8080` }));
 * app.post("/users", createUser);
 * app.use(expressGuardErrors());
 */
export function expressGuard(
  source: SplitBrainGuard | GuardedNode,
  given: GuardHttpOptions = {},
): (request: Request, response: ServerResponse, next: Next) => void {
  const { guard, options } = guardOf(source, given);
  return (request, response, next) => {
    const { method = "GET" } = request;
    const kind = isWriteTo({ method, path: pathOf(request) }, options) ? "write" : "read";
    guard
      .request(kind)
      .then((refusal) => {
        if (refusal !== undefined) return refuse(refusal, request, response, options);
        next();
        return undefined;
      })
      .catch(next);
  };
}

/**
 * Error middleware that answers a write that was refused inside a handler as the guard would have. Other errors pass
 * through. Put it after the routes.
 */
export function expressGuardErrors(
  source: GuardHttpOptions | GuardedNode = {},
): (error: unknown, request: Request, response: ServerResponse, next: Next) => void {
  const options = errorOptions(source);
  // Express recognises error handlers by their four parameters.
  return (error, request, response, next) => {
    if (!isRefusal(error) || response.headersSent) next(error);
    else refuse(error, request, response, options).catch(next);
  };
}

async function refuse(
  refusal: FaultlineError,
  request: Request,
  response: ServerResponse,
  options: GuardHttpOptions,
): Promise<void> {
  const answer = await answerTo(refusal, nodeRequest(request, pathOf(request)), options);
  if (answer instanceof Response) return writeResponse(answer, response);
  response.writeHead(answer.status, { ...answer.headers });
  response.end(answer.body);
}

function pathOf({ originalUrl, url }: Request): string {
  return originalUrl ?? url ?? "/";
}
