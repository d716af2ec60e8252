// A request that failed, or still waits, because it found a lock busy: who held that lock, and where the holder stood.
import type { Micros } from "../../trace/record.ts";
import { formatLength, type Diagnosis, type RunEvidence } from "../diagnosis.ts";
import { RELEVANCE } from "../relevance.ts";
import type { LoggedRequest } from "../request-log.ts";
import { hasFailed, listCalls } from "../requests.ts";

/** @param time  The moment of the request's failure. */
export function diagnoseBusyLock({ log }: RunEvidence, request: LoggedRequest, time: Micros): Diagnosis | undefined {
  const { leases } = log;
  const listUntil = (one: LoggedRequest) => listCalls(one).filter((step) => step.time <= time);
  const calls = listUntil(request);
  const denied = calls.findLast(({ call }) => leases.findBlocker(call) !== undefined);
  const lease = denied && leases.findBlocker(denied.call);
  if (denied === undefined || lease === undefined || !leases.isUsedAsLock(lease)) return undefined;
  // A request may clean up after a denial. One that went on to other work failed for another reason.
  const hasGoneOn = calls
    .slice(calls.indexOf(denied) + 1)
    .some(
      ({ call }) =>
        hasFailed(call) ||
        leases.findGrant(call) !== undefined ||
        !(leases.isLeaseCall(call) || call.request.control !== undefined),
    );
  if (hasGoneOn) return undefined;

  const grant = log.calls.find(({ call }) => call === lease.call);
  const holder = grant?.request;
  const latest = holder && listUntil(holder).at(-1);
  return {
    relevance: RELEVANCE.named,
    requests: [...new Set([request, holder ?? request])],
    marks: [...[grant, latest].flatMap((step) => (step ? { step } : [])), { step: denied, isBad: true }],
    describe: (wording, faults) => [
      `${wording.who(request)} **found the lock busy**${wording.at(denied)}. ${wording.who(grant)} had taken it ${formatLength((denied.call.answered ?? denied).time - lease.granted.time)} earlier${wording.at(grant)}.`,
      ...faults,
    ],
  };
}
