// Resolves the target `holder(KEY)` of a fault.
import type { Micros } from "../trace/record.ts";
import type { HeldLease } from "../trace/tasks/lease.ts";
import type { Leases } from "./leases.ts";

/**
 * The node that was last granted a matching lock, among those that still hold one.
 *
 * @param pattern  A key, in which `*` stands for any text. Alone it matches only the keys that are known to be locks.
 */
export function findHolder(leases: Leases, pattern: string, now: Micros): string | undefined {
  const isMeant = (lease: HeldLease): boolean => (pattern === "*" ? leases.isLock(lease) : matches(lease.key, pattern));
  return leases.listOpen().findLast((lease) => isHeld(lease, now) && isMeant(lease))?.node;
}

/** True if the node has a lock that has neither ended nor expired. */
export function holdsLock(leases: Leases, node: string, now: Micros): boolean {
  return leases.listClaimed(node).some((lease) => lease.ended === undefined && isHeld(lease, now));
}

function isHeld({ kind, evidence, granted, renewed = granted, ttl = Infinity }: HeldLease, now: Micros): boolean {
  return kind === "lock" && (evidence === "announced" || now < renewed.time + ttl);
}

function matches(key: string, pattern: string): boolean {
  const [first = "", ...middle] = pattern.split("*");
  const last = middle.pop();
  if (last === undefined || !key.startsWith(first)) return key === pattern;
  let end = first.length;
  for (const part of middle) {
    const start = key.indexOf(part, end);
    if (start < 0) return false;
    end = start + part.length;
  }
  return key.slice(end).endsWith(last);
}
