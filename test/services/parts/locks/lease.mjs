// A lock is a lease that its holder renews. The holder counts its time from before it asked.
import { randomUUID } from "node:crypto";
import { LEASE_MS } from "./config.mjs";
import { giveUp, renew, take } from "./lease.mjs";
import { report } from "./log.mjs";

export async function withLock(key, work) {
  const owner = randomUUID();
  let heldUntil = performance.now() + 0.9 * LEASE_MS;
  const isGranted = await take(key, owner).catch(report);
  if (!isGranted) return isGranted === false ? "busy" : "unavailable";

  const lost = new AbortController();
  const renewal = setInterval(async () => {
    const askedAt = performance.now();
    const isRenewed = await renew(key, owner).catch(report);
    if (isRenewed) heldUntil = askedAt + 0.9 * LEASE_MS;
    else if (isRenewed === false) lost.abort();
  }, LEASE_MS / 3);
  try {
    await work({ signal: lost.signal, isHeld: () => !lost.signal.aborted && performance.now() < heldUntil });
    return "done";
  } finally {
    clearInterval(renewal);
    await giveUp(key, owner).catch(report);
  }
}
