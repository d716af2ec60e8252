// The calls of a lock in words, which are the same whichever library makes them.
import type { Leases } from "../service/leases.ts";
import { maskIds, type Call } from "../trace/calls/call.ts";
import { truncate } from "../trace/decoder.ts";
import type { Row } from "../results/explanation.ts";
import { maskSecrets, type Disclosure } from "../text/secrets/masks.ts";
import { formatSeconds } from "../text/units.ts";
import { findMainLine, formatLine } from "./code-locations.ts";
import { formatLength } from "./diagnosis.ts";
import type { LoggedRequest, RequestLog, RequestStep } from "./request-log.ts";
import { listCalls } from "./requests.ts";

/** @returns `undefined` unless the caller learned from this call that it got a lock, or that the lock was busy. */
export function describeLockCall(
  { leases, calls }: RequestLog,
  call: Call,
  { isBare }: Disclosure,
): Pick<Row, "text" | "answer"> | undefined {
  const blocker = leases.findBlocker(call);
  const lease = blocker ?? leases.findGrant(call);
  if (lease === undefined || call.returned === undefined || !leases.isUsedAsLock(lease)) return undefined;
  // The key of an SQL lock is a parameter, which a bare report must not show.
  const bare = call.request.kind.includes(maskIds(lease.key)) ? ` ${maskIds(lease.key)}` : "";
  const lock = `the lock${isBare ? bare : ` ${truncate(maskSecrets(lease.key))}`}`;
  if (blocker !== undefined) {
    // A library that loads its script at the first refusal makes the second call without a frame of the project.
    const sent = lease.call?.sent.record ?? -1;
    const own = calls.filter(
      (step) => step.node === lease.node && step.record <= sent && step.call.port === lease.call?.port,
    );
    const grant = own.find((step) => step.call === lease.call);
    const refused = own.findLast(
      (step) =>
        step.call.answered?.retryKind !== undefined && step.call.answered.retryKind === lease.call?.request.kind,
    );
    const line = findMainLine(grant ?? {}) ?? findMainLine(refused ?? {});
    const from = line === undefined ? "" : `, from ${formatLine(line)}`;
    return {
      text: `finds ${lock} busy`,
      answer: `${lease.node} has held it since ${formatSeconds(lease.granted.time)}${from}`,
    };
  }
  const { ttl } = leases.findAnnounced(lease) ?? lease;
  return { text: `gets ${lock}`, answer: ttl === undefined ? "" : `for ${formatLength(ttl)}` };
}

export interface RepeatedAttempts {
  /** The attempts of a waiter between its first and its last one, with whatever its library sends to clean up after each. */
  readonly repeated: ReadonlySet<RequestStep>;
  /** For each attempt after the first: its number. */
  readonly numbers: ReadonlyMap<RequestStep, number>;
}

export function findRepeatedAttempts(leases: Leases, request: LoggedRequest): RepeatedAttempts {
  const repeated = new Set<RequestStep>();
  const numbers = new Map<RequestStep, number>();
  let awaited: string | undefined;
  let pending: RequestStep[] = [];
  for (const step of listCalls(request)) {
    const blocker = leases.findBlocker(step.call);
    const key = blocker !== undefined && leases.isUsedAsLock(blocker) ? blocker.key : undefined;
    if (key !== undefined && key === awaited) {
      for (const earlier of pending) repeated.add(earlier);
      numbers.set(step, (numbers.get(pending[0] ?? step) ?? 1) + 1);
      pending = [step];
    } else if (key === undefined && leases.isLeaseCall(step.call) && leases.findGrant(step.call) === undefined)
      pending.push(step);
    else {
      awaited = key;
      pending = [];
    }
  }
  return { repeated, numbers };
}
