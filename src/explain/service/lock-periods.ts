// The leases of a run as periods: who held a lock, and who waited for it.
import type { Span } from "../../service/regular/tally.ts";
import type { HeldLease } from "../../trace/tasks/lease.ts";
import type { CallStep } from "../request-log.ts";
import type { ServiceRun } from "./service-run.ts";

export interface Hold extends Span {
  readonly lease: HeldLease;
}

/** One call that its server blocked, or all calls of a node that found one grant of a lock in their way. */
export interface LockWait extends Span {
  readonly node: string;
  readonly holder: string | undefined;
  /** The holder's. Absent for the lock of a row or a table. */
  readonly lease: HeldLease | undefined;
  readonly steps: readonly CallStep[];
  readonly isBlocked: boolean;
}

export function listHolds({ log: { leases }, endTime }: ServiceRun): Hold[] {
  const locks = leases.all.filter((lease) => lease.kind === "lock" && leases.isLock(lease));
  return locks.map((lease) => {
    const { granted, renewed = granted, ttl = Infinity, ended, next, evidence } = lease;
    const expiry = evidence === "announced" ? Infinity : renewed.time + ttl;
    return { lease, from: granted.time, to: Math.min(endTime, expiry, (ended ?? next?.granted)?.time ?? Infinity) };
  });
}

export function listWaits(run: ServiceRun): LockWait[] {
  const { leases, calls } = run.log;
  const waits: LockWait[] = [];
  const polls = new Map<string, LockWait & { to: number; steps: CallStep[] }>();
  for (const step of calls) {
    const { call, node, time } = step;
    const { waited, answered, lost } = call;
    const blocker = leases.findBlocker(call);
    const to = (answered ?? lost)?.time ?? run.findLifetime(node, time)?.to ?? run.endTime;
    if (waited !== undefined) {
      const lease = blocker ?? leases.findGrant(call)?.previous ?? findKeptLease(step, run);
      const holder = waited.holder?.from;
      const own = lease?.node === holder ? lease : undefined;
      waits.push({ node, from: waited.time, to, holder, lease: own, steps: [step], isBlocked: true });
    } else if (blocker !== undefined && leases.isUsedAsLock(blocker)) {
      const name = `${node} ${blocker.granted.record} ${blocker.key}`;
      const wait = polls.get(name) ?? {
        node,
        from: time,
        to,
        holder: blocker.node,
        lease: blocker,
        steps: [],
        isBlocked: false,
      };
      if (wait.steps.push(step) === 1) waits.push(wait);
      wait.to = to;
      polls.set(name, wait);
    }
  }
  return waits;
}

/** A request for a lock that never ended names no key. The connection in its way may hold only one. */
function findKeptLease({ call }: CallStep, { log: { leases } }: ServiceRun): HeldLease | undefined {
  const holder = call.waited?.holder;
  if (holder === undefined || !leases.isLeaseCall(call)) return undefined;
  const kept = leases.all.filter((one) => !one.released && one.node === holder.from && one.call?.port === holder.port);
  return kept.length === 1 ? kept[0] : undefined;
}

/** `the lock prices`, `the advisory lock 7`. */
export function nameLock(lease: HeldLease | undefined, run: ServiceRun): string {
  if (lease === undefined) return "a database lock";
  return `the ${lease.evidence === "protocol" && lease.session !== undefined ? "advisory " : ""}lock ${run.quote(lease.key, 40)}`;
}
