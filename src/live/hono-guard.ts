import { isRefusal } from "../components/guard/refusal-answer.ts";
import type { SplitBrainGuard } from "../components/guard/split-brain-guard.ts";
import type { FaultlineError } from "../ports/errors.ts";
import { errorOptions, guardOf, isWriteTo, type GuardedNode, type GuardHttpOptions, answerTo } from "./guard-http.ts";
import { wrongPackage } from "./wrong-package.ts";

/** Part of Hono's context that is used. */
interface Context {
  readonly req: { readonly raw: Request };
}

/**
 * Adapts a `SplitBrainGuard` as middleware for Hono 3 and 4.
 *
 * @throws {FaultlineError} `PACKAGE_VERSION` at the first request to an older Hono.
 * @example
 * // With its path: without one Hono 3 guards nothing but "/".
 * app.use("*", honoGuard(guard));
 * app.onError(honoGuardErrors((error, c) => c.text("Internal Server Error", 500)));
 */
export function honoGuard(
  source: SplitBrainGuard | GuardedNode,
  given: GuardHttpOptions = {},
): (context: Context, next: () => Promise<void>) => Promise<Response | undefined> {
  const { guard, options } = guardOf(source, given);
  return async ({ req: { raw } }, next) => {
    if ((raw as Request | undefined) === undefined)
      throw wrongPackage({ name: "hono", from: "3.0.0", by: "honoGuard", lacks: "req.raw" });
    const { method } = raw;
    const refusal = await guard.request(isWriteTo({ method, path: pathOf(raw) }, options) ? "write" : "read");
    if (refusal !== undefined) return refuse(refusal, raw, options);
    await next();
    return undefined;
  };
}

/**
 * An error handler that answers a write that was refused in a handler as the guard would have.
 *
 * @param otherwise Answers every other error.
 */
export function honoGuardErrors<C extends Context>(
  otherwise: (error: Error, context: C) => Response | Promise<Response>,
  source: GuardHttpOptions | GuardedNode = {},
): (error: Error, context: C) => Response | Promise<Response> {
  const options = errorOptions(source);
  return (error, context) => (isRefusal(error) ? refuse(error, context.req.raw, options) : otherwise(error, context));
}

async function refuse(refusal: FaultlineError, request: Request, options: GuardHttpOptions): Promise<Response> {
  const { method, headers, body, bodyUsed } = request;
  const refused = {
    method,
    path: pathOf(request),
    hasBody: !bodyUsed,
    headerOf: (name: string) => headers.get(name),
    content: () => ({ headers, body }),
  };
  const answer = await answerTo(refusal, refused, options);
  return answer instanceof Response ? answer : new Response(answer.body, answer);
}

function pathOf(request: Request): string {
  const { pathname, search } = new URL(request.url);
  return pathname + search;
}
