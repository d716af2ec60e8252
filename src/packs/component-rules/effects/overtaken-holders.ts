// Finds a holder that keeps writing after its lock has passed on, where no event or answer shows that it was told. redlock, for one,
// aborts its signal by its own clock. Correct code finishes its step then, so only a long series of writes counts.
import type { HeldLease } from "../../../trace/tasks/lease.ts";
import type { Service } from "./service.ts";

/** @returns `undefined` if correct code would go on too. */
export function judgeOvertaken(
  { work, activity, firstFault }: Service,
  lease: HeldLease,
): "failure" | "warning" | undefined {
  const { node, family, evidence, session, overtaken: { time } = lease.granted } = lease;
  if (evidence === "announced") {
    // A holder that was not paused is left to `lock-mutex`, which knows when a server's loss excuses it.
    const pause = activity.faults.effective.findLast(
      (fault) =>
        fault.facts?.kind === "pause" && fault.isOnNode(node) && fault.measureOverlap(lease.granted.time, time) > 0,
    );
    return pause && (pause.to >= time ? "failure" : "warning");
  }
  // A lock that nobody renews has no way to tell its holder. But without any fault, it is too short for its work.
  const canTell =
    session !== undefined || work.leases.some((one) => one.family === family && one.renewed !== undefined);
  if (time < firstFault) return "warning";
  return canTell ? "failure" : undefined;
}
