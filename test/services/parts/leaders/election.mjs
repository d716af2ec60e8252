import { LockElection, SplitBrainDetector, WriteFence } from "faultline/components";
import { LEASE_MS } from "./config.mjs";
import { locks } from "./lock.mjs";
import { report } from "./log.mjs";

const election = new LockElection({ lock: locks, key: "leader", ttlMs: LEASE_MS, onError: report });
const fence = new WriteFence();
await new SplitBrainDetector({ election }).watch(fence);

export function findLeadership() {
  const epoch = fence.pass();
  return epoch === undefined ? undefined : { token: epoch, isHeld: () => fence.pass() === epoch };
}
