// The part of `lock-ownership` for the locks of other libraries, which are known only from their calls.
import type { CheckerContext } from "../../../lab/checkers/checker.ts";
import type { Leases } from "../../../service/leases.ts";
import { groupBy } from "../../../data/maps.ts";
import type { HeldLease, LeaseMisuse } from "../../../trace/tasks/lease.ts";
import { formatSeconds } from "../../../text/units.ts";
import type { Violation } from "../../../results/verdict.ts";

export function listRecognisedLocks(leases: Leases): HeldLease[] {
  return leases.all.filter((lease) => lease.evidence !== "announced" && leases.isLock(lease));
}

/** Reports the first misuse of each family. A key may only look like a lock, so only a server's refusal of a release is a failure. */
export function judgeRecognisedLocks(context: CheckerContext, locks: readonly HeldLease[]): void {
  context.judged(locks.length);
  // If the right connection has released the lock too, the other release was merely needless.
  const misused = locks.filter(
    ({ misuse, released }) => misuse !== undefined && (misuse.how !== "wrong-connection" || released === undefined),
  );
  for (const [lease] of groupBy(misused, ({ family }) => family).values()) {
    if (lease?.misuse === undefined) continue;
    const { how, call, time } = lease.misuse;
    if (how === "wrong-connection") return context.violated(describeWrongConnection(lease, lease.misuse));
    context.warn(
      `${call.from} ${how} the key "${lease.key}" at ${formatSeconds(time)}, which seems to be a lock that ${lease.node} had held since ${formatSeconds(lease.granted.time)}. Give each holder a random value, and compare it in the script that ${how === "deleted" ? "deletes" : "renews"} the key`,
    );
  }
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
