// The named locks of MySQL and MariaDB.
import type { LeaseSource } from "../../../trace/tasks/lease.ts";
import type { LockFunction } from "../sql/leases/lock-functions.ts";
import { SessionLocks } from "../sql/leases/session-locks.ts";

const FUNCTIONS = new Map<string, LockFunction>([
  // Its second argument is the time to wait.
  ["get_lock", { action: "take", keyLength: 1 }],
  ["release_lock", { action: "release" }],
  ["release_all_locks", { action: "release-all", isVoid: true }],
]);

export function createNamedLocks(): LeaseSource {
  return new SessionLocks({ protocol: "mysql", functions: FUNCTIONS });
}
