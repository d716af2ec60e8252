// The part of `lock-ownership` for the locks of other libraries, which are known only from their calls.
import type { CheckerContext } from "../../../lab/checkers/checker.ts";
import type { Reading } from "../../../lab/checkers/other-runs.ts";
import { leasesView, type Leases } from "../../../service/leases.ts";
import type { HeldLease, LeaseMisuse } from "../../../trace/tasks/lease.ts";
import { formatSeconds } from "../../../text/units.ts";
import type { Violation } from "../../../results/verdict.ts";

export function listRecognisedLocks(leases: Leases): HeldLease[] {
  return leases.all.filter((lease) => lease.evidence !== "announced" && leases.isLock(lease));
}

/** The families of keys that others than their holders delete even without faults. Those may be flags that only look like locks. */
export const SHARED_KEYS: Reading<Leases, readonly string[]> = {
  view: leasesView,
  read: (leases) => [
    ...new Set(listRecognisedLocks(leases).flatMap((lease) => (isDeleted(lease) ? lease.family : []))),
  ],
};

export function isDeleted({ misuse }: HeldLease): boolean {
  return misuse?.how === "deleted";
}

/**
 * Reports the first misuse of each family.
 *
 * @param sharedFamilies  Those of {@link SHARED_KEYS}; `undefined` if the baseline was not read, so that a deletion only warns.
 */
export function judgeRecognisedLocks(
  context: CheckerContext,
  locks: readonly HeldLease[],
  sharedFamilies: readonly string[] | undefined,
): void {
  context.judged(locks.length);
  // If the right connection has released the lock too, the other release was merely needless.
  const misused = locks.filter(
    ({ misuse, released }) => misuse !== undefined && (misuse.how !== "wrong-connection" || released === undefined),
  );
  for (const [family, own] of Map.groupBy(misused, (lease) => lease.family)) {
    const lease = own.find(isDeleted) ?? own[0];
    if (lease?.misuse === undefined) continue;
    const { how, call, time } = lease.misuse;
    if (how === "wrong-connection") return context.violated(describeWrongConnection(lease, lease.misuse));
    if (how === "deleted" && sharedFamilies?.includes(family) === false)
      return context.violated(describeDeletion(lease, lease.misuse));
    context.warn(
      `${call.from} ${how} the key "${lease.key}" at ${formatSeconds(time)}, which seems to be a lock that ${lease.node} had held since ${formatSeconds(lease.granted.time)}. Give each holder a random value, and compare it in the script that ${how === "deleted" ? "deletes" : "renews"} the key`,
    );
  }
}

function describeDeletion({ node, server, key, granted, call }: HeldLease, misuse: LeaseMisuse): Violation {
  const { record, time } = misuse;
  const { from } = misuse.call;
  return {
    record,
    time,
    nodes: [...new Set([from, node, server])],
    headline: `${from} deleted the lock of its successor`,
    message: `${from} deleted the key "${key}" at ${formatSeconds(time)}, a lock that ${node} had held since ${formatSeconds(granted.time)}. Give each holder a random value, and compare it in the script that deletes the key`,
    hint: "If the key is no lock, add skipChecks: [lock-ownership]",
    expected: "a deletion only by the holder, as without faults",
    observed: `a deletion by ${from}`,
    related: [(call?.sent ?? granted).record, misuse.call.sent.record],
  };
}

function describeWrongConnection({ node, server, key, granted, call }: HeldLease, misuse: LeaseMisuse): Violation {
  return {
    record: misuse.record,
    time: misuse.time,
    nodes: [node, server],
    headline: "A lock was released on the wrong connection",
    message: `${node} got the lock "${key}" at ${formatSeconds(granted.time)}, and tried to release it on another connection at ${formatSeconds(misuse.time)}. ${server} refused, and kept the lock. Take one connection from the pool, and use it for both statements`,
    expected: "a release on the connection that holds the lock",
    observed: "a release that the server refused",
    related: [(call?.sent ?? granted).record, misuse.call.sent.record],
  };
}
