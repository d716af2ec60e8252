// A service may pass on the 429 of an outside API, as it may pass on a 503. Any other 429 is the service's own answer.
import type { NodeEnv } from "../../../ports/node.ts";
import { parseDuration } from "../../../text/units.ts";
import { requireMachine } from "../wire.ts";

export const TOO_MANY_REQUESTS = 429;

/** `Retry-After` is rounded up to seconds. */
const ROUNDING_MS = 1_000;

/** True if a fault made a stub answer 429 during a request of this latency, or so shortly before that its `Retry-After` still held. */
export function isLimitInjected(env: NodeEnv, latencyMs: number): boolean {
  return (requireMachine(env).listFaults?.() ?? []).some(({ spec, endedMsAgo }) => {
    const {
      kind,
      status,
      retryAfter = "0s",
    } = JSON.parse(spec) as { kind: string; status?: number; retryAfter?: string };
    const isLimit = kind === "stub-rate-limit" || (kind === "stub-errors" && status === TOO_MANY_REQUESTS);
    return isLimit && endedMsAgo <= latencyMs + (parseDuration(retryAfter) ?? 0) / 1_000 + ROUNDING_MS;
  });
}
