import type { CallAnswer } from "./call.ts";

/** The outcome that an HTTP status stands for. With 307 and 308, the client is to repeat the request elsewhere. */
export function classifyStatus(status: number): CallAnswer["outcome"] {
  if (status >= 500) return "failed";
  return status >= 400 || status === 307 || status === 308 ? "rejected" : "ok";
}

/** True for a request to Node's own HTTP server that may be a long poll. */
export function mayBePoll(operation: string): boolean {
  return operation.startsWith("GET ");
}
