/** The callbacks of each signal, which share one listener. Node.js 20 warns at the eleventh listener of a signal. */
const followers = new WeakMap<AbortSignal, { readonly callbacks: Set<() => void>; readonly listener: () => void }>();

/**
 * Calls back when a signal aborts, which it has not done yet. Any number of calls may follow one signal, such as that of a shutdown.
 *
 * @returns the function that stops following, after which the signal keeps nothing of this call.
 */
export function followSignal(signal: AbortSignal, onAbort: () => void): () => void {
  let shared = followers.get(signal);
  if (shared === undefined) {
    const callbacks = new Set<() => void>();
    shared = { callbacks, listener: () => callbacks.forEach((callback) => callback()) };
    followers.set(signal, shared);
    signal.addEventListener("abort", shared.listener);
  }
  const { callbacks, listener } = shared;
  callbacks.add(onAbort);
  return () => {
    if (!callbacks.delete(onAbort) || callbacks.size > 0) return;
    followers.delete(signal);
    signal.removeEventListener("abort", listener);
  };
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
