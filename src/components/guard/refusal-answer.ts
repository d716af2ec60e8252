import { DatabaseError, NotPrimaryError } from "../../ports/database-errors.ts";
import { FaultlineError } from "../../ports/errors.ts";

/** Answer to a write on a replica. Without a known primary, and for another replica's request, a refusal. */
export type OnReplica =
  /** 503 with `Retry-After`. */
  | "refuse"
  /** 307 to the primary. */
  | "redirect"
  /** Fly.io's proxy repeats it at the primary (`fly-replay`). */
  | "fly-replay"
  /** This node asks the primary and passes its answer on. */
  | "forward";

export interface RefusalOptions {
  /** Default `refuse`. */
  readonly onReplica?: OnReplica;
  /** Base address of the application at a host. Default `http://HOST`. */
  readonly primaryUrl?: (hostname: string) => string;
  /** Seconds, whole, after which a refused client may try again. Default 30. */
  readonly retryAfterSeconds?: number;
}

export interface RefusedRequest {
  /** Path with query, as it was asked for; it begins with `/`. */
  readonly path: string;
  /** A replica has passed it on already: one hop is all there is. */
  readonly isForwarded: boolean;
  /** Its body can still be passed on. */
  readonly hasBody: boolean;
}

export type RefusalAnswer =
  | {
      readonly kind: "answer";
      readonly status: 307 | 502 | 503;
      readonly headers: Readonly<Record<string, string>>;
      readonly body: string;
    }
  | { readonly kind: "forward"; readonly url: string; readonly primaryHostname: string };

/** The HTTP header that marks a request as passed on by a replica. Its value is the name of that replica. */
export const FORWARDED_HEADER = "x-litefs-forwarded";
/** The HTTP header by which a response tells the client which node takes writes. */
export const PRIMARY_HEADER = "x-litefs-primary-node";
/** Header that Fly.io's proxy puts on what it repeats. */
export const REPLAYED_HEADER = "fly-replay-src";

/** Methods that change nothing (RFC 9110 §9.2.1); every other one is a write. */
const SAFE_METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS", "TRACE"]);

/** Classifies an HTTP method as a `read`, if it is a safe one such as GET, or else as a `write`. */
export function kindOf(method: string): "read" | "write" {
  return SAFE_METHODS.has(method.toUpperCase()) ? "read" : "write";
}

/** Code of an error that leaves open whether a write took effect: its leadership ended before it was done. */
const UNCONFIRMED = "WRITE_UNCONFIRMED";

/** True if a handler's error means that its node must not write, or does not know if it did. */
export function isRefusal(error: unknown): error is FaultlineError {
  return error instanceof DatabaseError || (error instanceof FaultlineError && error.code === UNCONFIRMED);
}

/**
 * Builds the HTTP answer for a write that the guard has refused, such as a 503 with `Retry-After`. The adapters for web
 * frameworks use it.
 */
export function answerRefusal(
  error: FaultlineError,
  request: RefusedRequest,
  options: RefusalOptions = {},
): RefusalAnswer {
  const { onReplica = "refuse", primaryUrl = (hostname) => `http://${hostname}`, retryAfterSeconds = 30 } = options;
  const primary = error instanceof NotPrimaryError ? error.primaryHostname : undefined;
  const named: Record<string, string> = primary === undefined ? {} : { [PRIMARY_HEADER]: primary };
  const answer = (status: 307 | 502 | 503, headers: Readonly<Record<string, string>>): RefusalAnswer => ({
    kind: "answer",
    status,
    headers: { "content-type": "application/json", ...named, ...headers },
    body: JSON.stringify({ error: error.code, message: error.message }),
  });
  // An immediate second attempt could repeat the write.
  if (error.code === UNCONFIRMED) return answer(502, {});
  const refused = { "retry-after": String(retryAfterSeconds) };
  if (primary === undefined || request.isForwarded) return answer(503, refused);
  const url = primaryUrl(primary).replace(/\/$/, "") + request.path;
  switch (onReplica) {
    case "refuse":
      return answer(503, refused);
    case "redirect":
      return answer(307, { location: url });
    case "fly-replay":
      // Fly.io goes by the header alone; a client that is not behind it must not take this for success.
      return answer(503, { ...refused, "fly-replay": `instance=${primary}` });
    case "forward":
      return request.hasBody ? { kind: "forward", url, primaryHostname: primary } : answer(503, refused);
  }
}
