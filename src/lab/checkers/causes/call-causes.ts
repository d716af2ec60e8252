// Finds the faults behind calls that failed, or that their callers gave up.
import type { Call } from "../../../trace/calls/call.ts";
import type { Micros } from "../../../trace/record.ts";
import type { HeldLease } from "../../../trace/tasks/lease.ts";
import { leasesView } from "../../service/leases.ts";
import type { Views } from "../views/views.ts";
import { damageView, isBreaking, listCauses, toCause, type Cause } from "./damage.ts";
import { explainsWait, measureDelays, measureStall, sumDelays, type Delay } from "./delays.ts";
import { faultLog, type StartedFault } from "./fault-log.ts";
import { lockWaitsView } from "./lock-waits.ts";
import { peersView } from "./peers.ts";
import { mayBeFor, type Exchange, type Task } from "./tasks.ts";

export interface Explanation {
  readonly causes: readonly Cause[];
  /** The call that got a conflict, if that was the last thing that went wrong. */
  readonly conflict?: Call | undefined;
}

/** Some work of a process that has failed. */
export interface Work extends Pick<Task, "node" | "begunAt" | "exchanges" | "hasTimer"> {
  /** True if each call without an answer counts as given up, because the work's timers do not show that. */
  readonly isImpatient: boolean;
  /** Kinds of calls whose conflicts it is known to handle. */
  readonly handledConflicts?: ReadonlySet<string> | undefined;
}

/** A holder gives its lock up with a margin, and its own work takes a part of the lifetime too. */
const LIFETIME_SHARE = 0.5;

export const UNEXPLAINED: Explanation = { causes: [] };

export class CallCauses {
  /** Explanations of the answers that are no success, from the moment at which the server gave them. */
  readonly answers = new WeakMap<Call, Explanation>();
  readonly #faults: readonly StartedFault[];
  readonly #peers;
  readonly #damage;
  readonly #leases;
  readonly #lockWaits;
  readonly #explainOpen: (task: Task, now: Micros) => Explanation;

  /** @param explainOpen  Explains that a server has not answered yet. */
  constructor(views: Views, explainOpen: (task: Task, now: Micros) => Explanation) {
    this.#faults = views.of(faultLog).effective;
    this.#peers = views.of(peersView);
    this.#damage = views.of(damageView);
    this.#leases = views.of(leasesView);
    this.#lockWaits = views.of(lockWaitsView);
    this.#explainOpen = explainOpen;
  }

  /** Goes back through the calls of some work, up to a conflict. `failedAt` is the last failed answer without a cause. */
  explainWork(work: Work, now: Micros): Explanation & { readonly failedAt: Micros } {
    const { exchanges, handledConflicts } = work;
    const causes: Cause[] = [];
    let failedAt = -Infinity;
    let hasGivenUp = false;
    for (const [i, exchange] of [...exchanges.entries()].reverse()) {
      const { to, call, repliedAt } = exchange;
      const answer = repliedAt === undefined ? undefined : call?.answered;
      const isAbandoned = wasAbandoned(exchange, work);
      const isSilent = isAbandoned || repliedAt === undefined || (call === undefined && exchange.isOpaque === true);
      // A script that seems to have found a lock busy, although no source knows that lock, as with a counting semaphore.
      const isHolderUnknown = answer?.isLocked === true && this.#leases.findBlocker(call as Call) === undefined;
      if (!isSilent && (answer === undefined || (answer.outcome === "ok" && !isHolderUnknown))) continue;
      const later = exchanges.slice(i + 1);
      if (later.some((one) => repeats(one, exchange))) continue;
      hasGivenUp ||= isAbandoned;
      if (isSilent) causes.push(...this.explainSilence(exchange, repliedAt ?? call?.lost?.time ?? now, isAbandoned));
      if (call === undefined || answer === undefined) continue;
      const { causes: behind, conflict } = this.answers.get(call) ?? UNEXPLAINED;
      if (conflict !== undefined && handledConflicts?.has(call.request.kind) !== true) {
        // Only the failure of a second attempt excuses it.
        const isRetried = causes.length > 0 && later.some((one) => one.to === to && hasFailed(one));
        return isRetried ? { causes, failedAt } : { causes: [], conflict, failedAt };
      }
      causes.push(...behind, ...(isHolderUnknown ? this.#explainUnknownHolder(to, now, work.hasTimer) : []));
      if (answer.outcome === "failed" && behind.length === 0) failedAt = Math.max(failedAt, answer.time);
    }
    return {
      causes: [...causes, ...this.#explainBusyLocks(work, now), ...this.#explainDuration(work, now, hasGivenUp)],
      failedAt,
    };
  }

  /** Explains that an exchange had no answer in time, or one that the records cannot read. */
  explainSilence(exchange: Exchange, now: Micros, isAbandoned = true): Cause[] {
    const { from, to, begunAt, idleSince, call, served, repliedAt, isOpaque = false } = exchange;
    const faults = this.#faults;
    const causes = listCauses(
      faults,
      now,
      (fault) => isOpaque && (isAbandoned || fault.harm !== "delays") && this.#peers.isOnWay(from, to, fault),
    );
    if (repliedAt === undefined) {
      const isAtServer = call?.received !== undefined && call.answered === undefined;
      const hasBroken = (fault: StartedFault): boolean =>
        fault.harm === "drops"
          ? isAbandoned && !isAtServer && fault.isOnLink(from, to)
          : isBreaking(fault) && (fault.isOnLink(from, to) || fault.isOnNode(to));
      // A connection that broke while it was idle fails at its next use.
      for (const fault of faults)
        if (fault.measureOverlap(idleSince, now) >= 0 && hasBroken(fault)) causes.push({ fault, until: now });
      for (const one of this.#damage.findOnNode(to, now))
        if (!isAtServer || one.hitAt >= begunAt) causes.push(...one.causes);
      if (call !== undefined) causes.push(...this.#damage.explainLateClose(call, now));
    }
    if (!isAbandoned) return causes;
    const delays = [...this.measureDelays(exchange, now), ...measureStall(faults, from, begunAt, now)];
    if (explainsWait(delays, now - begunAt)) causes.push(...delays.map(({ fault }) => toCause(fault, now)));
    if (served === undefined || served.isOver) return causes;
    const isForLock = served.call.waited !== undefined;
    return [
      ...causes,
      ...(isForLock ? this.#explainUnknownHolder(to, now, false) : this.#explainOpen(served, now).causes),
    ];
  }

  measureDelays(exchange: Exchange, now: Micros): Delay[] {
    return measureDelays({ faults: this.#faults, peers: this.#peers }, exchange, now);
  }

  /** Explains that a holder has found out that it lost the lock of this call. A jump of the server's clock is enough for that. */
  explainLostLock({ from, to, call }: Exchange): Cause[] {
    const lease = call && this.#leases.findGrant(call);
    if (lease?.noticed === undefined || !this.#leases.isLock(lease)) return [];
    const { granted, noticed } = lease;
    return this.#faults
      .filter((fault) => !fault.isMild && fault.measureOverlap(granted.time, noticed.time) >= 0)
      .filter((fault) => fault.isOnNode(to) || fault.isOnNode(from) || fault.isOnLink(from, to))
      .map((fault) => ({ fault, until: noticed.time }));
  }

  /** Explains that a lock had little time left when its grant arrived. */
  explainLateGrant(exchange: Exchange, now: Micros): Cause[] {
    if ((exchange.call?.request.lifetimesMs?.length ?? 0) === 0) return [];
    const { from: node, begunAt } = exchange;
    return this.#explainDuration(
      { node, begunAt, exchanges: [exchange], hasTimer: false, isImpatient: false },
      now,
      false,
    );
  }

  /** Small delays may add up to a time limit, or outlast a lock that the work took. */
  #explainDuration({ node, begunAt, exchanges }: Work, now: Micros, hasGivenUp: boolean): Cause[] {
    const delays = [
      ...exchanges.flatMap((one) => this.measureDelays(one, now)),
      ...measureStall(this.#faults, node, begunAt, now),
    ];
    const lifetimesMs = exchanges.flatMap(({ call }) => call?.request.lifetimesMs ?? []);
    const total = sumDelays(delays);
    const isLate =
      (hasGivenUp && explainsWait(delays, now - begunAt)) ||
      lifetimesMs.some((ms) => total >= ms * 1_000 * LIFETIME_SHARE);
    return isLate ? delays.map(({ fault }) => toCause(fault, now)) : [];
  }

  /** Explains by their holders that some work found locks busy. A lock that it got in the end counts only while time may run out. */
  #explainBusyLocks({ exchanges, hasTimer, isImpatient }: Work, now: Micros): Cause[] {
    const waits = new Map<
      string,
      { readonly blocker: HeldLease; readonly since: Micros; readonly isRetried: boolean }
    >();
    for (const { call, begunAt } of exchanges) {
      if (call?.returned === undefined) continue;
      const granted = this.#leases.findGrant(call);
      if (granted !== undefined && !isImpatient) waits.delete(granted.key);
      const blocker = this.#leases.findBlocker(call);
      const earlier = blocker && waits.get(blocker.key);
      if (blocker !== undefined)
        waits.set(blocker.key, { blocker, since: earlier?.since ?? begunAt, isRetried: earlier !== undefined });
    }
    return [...waits.values()].flatMap(({ blocker, since, isRetried }) =>
      this.#lockWaits
        .listAwaited(blocker, since)
        .flatMap((node) => this.#explainHolder({ node, server: blocker.server }, now, hasTimer || isRetried)),
    );
  }

  /** Any caller of a server may hold a lock that is no lease, such as that of a row. */
  #explainUnknownHolder(server: string, now: Micros, hasWaited: boolean): Cause[] {
    return this.#peers.listCallers(server).flatMap((node) => this.#explainHolder({ node, server }, now, hasWaited));
  }

  /** The holder of a lock may have lost its process or its connection. For a caller that waited, a delay of the holder counts too. */
  #explainHolder({ node, server }: Pick<HeldLease, "node" | "server">, now: Micros, hasWaited: boolean): Cause[] {
    const breaks = [...this.#damage.findOnNode(node, now), ...this.#damage.findOnLink(node, server, now)];
    const delays = listCauses(this.#faults, now, (fault) => hasWaited && this.#peers.isBehind(node, fault));
    return [...breaks.flatMap(({ causes }) => causes), ...delays];
  }
}

/** True if the caller stopped waiting for the answer, or the server closed the connection while the answer was on its way. */
function wasAbandoned({ call, repliedAt, overdueAt, closedAt = Infinity }: Exchange, { isImpatient }: Work): boolean {
  if (overdueAt !== undefined) return true;
  return repliedAt === undefined ? isImpatient || call?.lost !== undefined : closedAt <= repliedAt;
}

function hasFailed({ call, repliedAt, overdueAt }: Exchange): boolean {
  return repliedAt === undefined || overdueAt !== undefined || call?.answered?.outcome === "failed";
}

/** True if an exchange made an earlier call again, with success. */
function repeats({ to, begunAt, call }: Exchange, earlier: Exchange): boolean {
  if (begunAt <= earlier.begunAt || call?.returned === undefined) return false;
  if (call.answered?.outcome !== "ok" || call.answered.isLocked === true) return false;
  if (earlier.call === undefined)
    return to === earlier.to && call.request.isHandshake !== true && mayBeFor(earlier, call);
  return call.request.operation === earlier.call.request.operation;
}
