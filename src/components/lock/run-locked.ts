import { LockLostError, type HeldLock, type LockedResult, type UsingWork } from "./lock-port.ts";
import { checkOnRead, followSignal } from "./signals.ts";

/**
 * Runs the work of `using` under a granted lock, and releases that. Rejects as the work does.
 *
 * @param own  The caller's signal, which the work's signal follows until the work has ended.
 */
export async function runLocked<Value>(
  lock: HeldLock,
  work: UsingWork<Value>,
  own: AbortSignal | undefined,
): Promise<LockedResult<Value>> {
  const { signal, unfollow } = own === undefined ? { signal: lock.signal } : joinSignals(lock, own);
  let value: Value;
  try {
    value = await work(lock.fencing, signal, lock);
  } finally {
    unfollow?.();
    await lock.release();
  }
  const lost = await findLoss(lock);
  return lost === undefined ? { outcome: "done", value } : { outcome: "lost", value, lost };
}

/** `AbortSignal.any` would do, but its result and all listeners of that live as long as the caller's signal. */
function joinSignals(lock: HeldLock, own: AbortSignal): { signal: AbortSignal; unfollow?: () => void } {
  if (own.aborted) return { signal: AbortSignal.abort(own.reason) };
  const joined = new AbortController();
  checkOnRead(joined.signal, () => lock.isHeld());
  if (lock.signal.aborted) joined.abort(lock.signal.reason);
  lock.signal.addEventListener("abort", () => joined.abort(lock.signal.reason));
  return { signal: joined.signal, unfollow: followSignal(own, () => joined.abort(own.reason)) };
}

/** A server that has forgotten the grant may say so only in its answer to the release. */
async function findLoss(released: HeldLock): Promise<LockLostError | undefined> {
  if (released.signal.aborted) return released.signal.reason as LockLostError;
  return (await released.release()) === "lost" ? new LockLostError(released.key, released.token, "taken") : undefined;
}
