// A regression case for a late write needs a fault that outlasts the lock. If an edit raises the lock's TTL beyond the
// length of the fault, the lock is never lost, and the case tests nothing.
import type { RunHooks } from "../../lab/run/extension.ts";
import type { Catalog } from "../../lab/scenario/model.ts";
import { leasesView, Leases } from "../../service/leases.ts";
import { CallTracker } from "../../trace/calls/tracker.ts";
import { replayTrace } from "../../trace/listeners.ts";
import type { HeldLease } from "../../trace/tasks/lease.ts";
import type { Trace } from "../../trace/trace.ts";

export function isAboutLostLocks(catalog: Catalog, rule: string | undefined): boolean {
  return catalog.checkers.some(({ name, isAboutLostLeases }) => name === rule && isAboutLostLeases === true);
}

/** True if a lock or a fence was lost in a run with records. */
export function hasLostLock(catalog: Catalog, trace: Trace): boolean {
  const tracker = new CallTracker(catalog.decoders);
  const leases = new Leases(catalog.leases, tracker);
  replayTrace(trace, [tracker, leases]);
  return listLocks(leases).some(hasEndedEarly);
}

/** Follows the locks and fences in the runs of a case, one run at a time. */
export class LockLosses {
  #hasLoss = false;
  /** Of the latest run. */
  #hasLocks = false;

  readonly extension = (): RunHooks => {
    let leases: Leases;
    return {
      views: [leasesView],
      connect: ({ readView }) => (leases = readView(leasesView)),
      review: (findings) => {
        const locks = listLocks(leases);
        this.#hasLocks = locks.length > 0;
        this.#hasLoss ||= locks.some(hasEndedEarly);
        return findings;
      },
    };
  };

  /** True if the programs hold locks, and no run has lost one. */
  areAllKept(): boolean {
    return this.#hasLocks && !this.#hasLoss;
  }
}

function listLocks(leases: Leases): HeldLease[] {
  return leases.all.filter((lease) => lease.kind !== "leader" && leases.isLock(lease));
}

function hasEndedEarly({ ended, overtaken }: HeldLease): boolean {
  return overtaken !== undefined || (ended !== undefined && ended.reason !== "released" && ended.reason !== "exited");
}
