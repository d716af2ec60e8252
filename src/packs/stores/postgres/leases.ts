// The exclusive advisory locks of PostgreSQL.
import type { LeaseSource } from "../../../trace/tasks/lease.ts";
import type { LockFunction } from "../sql/leases/lock-functions.ts";
import { SessionLocks } from "../sql/leases/session-locks.ts";

const FUNCTIONS = new Map<string, LockFunction>([
  ["pg_advisory_lock", { action: "take", isVoid: true }],
  ["pg_try_advisory_lock", { action: "take" }],
  ["pg_advisory_xact_lock", { action: "take", isVoid: true, isForTransaction: true }],
  ["pg_try_advisory_xact_lock", { action: "take", isForTransaction: true }],
  ["pg_advisory_unlock", { action: "release" }],
  ["pg_advisory_unlock_all", { action: "release-all", isVoid: true }],
]);
/** A `SqlFencingGuard` queues its transactions by a lock whose key is a list in JSON. */
const GUARD_QUEUE = /^\[".*"\]:0$/s;

export function createAdvisoryLocks(): LeaseSource {
  return new SessionLocks({ protocol: "postgres", functions: FUNCTIONS, ignored: GUARD_QUEUE });
}
