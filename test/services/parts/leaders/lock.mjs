// The replica that holds the lock "leader" leads.
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { LEASE_MS } from "./config.mjs";
import { withLock } from "./lock.mjs";
import { report } from "./log.mjs";

let leadership;

export function findLeadership() {
  return leadership?.isHeld() ? leadership : undefined;
}

async function lead(lock) {
  leadership = lock;
  if (!lock.signal.aborted) await once(lock.signal, "abort");
}

async function campaign() {
  for (;;) {
    await withLock("leader", lead).catch(report);
    await sleep(Math.min(LEASE_MS / 2, 15_000));
  }
}

campaign();
