/**
 * A signal that aborts after so much real time, or with another signal. Its timer keeps no process alive.
 *
 * `AbortSignal.any` holds its sources weakly in Node.js 20, so an `AbortSignal.timeout` among them can be collected and never fire.
 */
export function withTimeLimit(limitMs: number, signal: AbortSignal | undefined): AbortSignal {
  const limit = new AbortController();
  setTimeout(() => limit.abort(new DOMException("The time limit was reached.", "TimeoutError")), limitMs).unref();
  return signal === undefined ? limit.signal : AbortSignal.any([limit.signal, signal]);
}
