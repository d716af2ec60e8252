import type { CallAnswer } from "./call.ts";

/** Classifies an HTTP status for a decoder: its outcome, and whether it means a conflict, a timeout or an unavailable server. */
export function describeStatus(status: number): Omit<CallAnswer, "request" | "text"> {
  const outcome = classifyStatus(status);
  if (status === 409 || status === 412) return { outcome, isConflict: true };
  if (status >= 400 && status < 500) return { outcome, isError: true, ...(status === 408 && { isTimeout: true }) };
  if (status === 504) return { outcome, isTimeout: true };
  return status === 502 || status === 503 ? { outcome, isUnavailable: true } : { outcome };
}

/** The outcome that an HTTP status stands for. With 307 and 308, the client is to repeat the request elsewhere. */
function classifyStatus(status: number): CallAnswer["outcome"] {
  if (status >= 500) return "failed";
  return status >= 400 || status === 307 || status === 308 ? "rejected" : "ok";
}
