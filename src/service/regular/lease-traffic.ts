import type { Leases } from "../leases.ts";
import { listDoing } from "./normal.ts";
import type { RegularWork } from "./regular-work.ts";
import type { SuccessLog } from "./success-log.ts";

/** Who asks for a lock, and how often, changes with its holder. That is no doubled work, and the last thing to name or measure an outage by. */
export function demoteLeaseTraffic(all: readonly RegularWork[], log: SuccessLog, leases: Leases): RegularWork[] {
  const isLeaseTraffic = (work: RegularWork): boolean =>
    listDoing(work, log).some(({ lastCall }) => lastCall !== undefined && leases.isLeaseCall(lastCall));
  const ofLeases = all.filter(isLeaseTraffic).map((work): RegularWork => ({ ...work, type: "upkeep", isSolo: false }));
  return [...all.filter((work) => !isLeaseTraffic(work)), ...ofLeases];
}
