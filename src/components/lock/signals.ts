/**
 * Calls back when a signal aborts, which it has not done yet.
 *
 * @returns the function that stops following, after which the signal keeps nothing of this call.
 */
export function followSignal(signal: AbortSignal, onAbort: () => void): () => void {
  signal.addEventListener("abort", onAbort);
  return () => signal.removeEventListener("abort", onAbort);
}

/**
 * Makes `aborted` and `throwIfAborted()` call `check` first, which may abort the signal. After a pause or a suspend, code runs before the
 * timer of a deadline that has passed.
 */
export function checkOnRead(signal: AbortSignal, check: () => unknown): void {
  const prototype = Object.getPrototypeOf(signal) as AbortSignal;
  const isAborted = (): boolean => {
    check();
    return Reflect.get(prototype, "aborted", signal);
  };
  const throwIfAborted = (): void => {
    check();
    prototype.throwIfAborted.call(signal);
  };
  Object.defineProperties(signal, {
    aborted: { get: isAborted, configurable: true },
    throwIfAborted: { value: throwIfAborted, configurable: true, writable: true },
  });
}
