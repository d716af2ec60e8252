import { sharesSubject } from "../../../trace/calls/overlap.ts";
import type { Request } from "../request-log.ts";
import { findEnd, listCalls, namesWord, type Evidence } from "./evidence.ts";
import { findOwner, type Race, type Repetition } from "./patterns.ts";

const COLUMNS_MAX = 3;

/**
 * The few requests that matter, in the order of their beginnings: those of a pattern, those that a fault hit, those that
 * the violation names, and those that overlap with them on one key or row.
 */
export function chooseRequests(
  evidence: Evidence,
  race: Race | undefined,
  repetition: Repetition | undefined,
): Request[] {
  const { requests, hits, namedSteps, violation } = evidence;
  const all = new Set(requests);
  const chosen = new Set<Request>();
  const add = (candidates: readonly (Request | undefined)[], most = COLUMNS_MAX): void => {
    for (const request of candidates)
      if (request !== undefined && all.has(request) && chosen.size < most) chosen.add(request);
  };
  // A request that only serves a chosen one is a step of that.
  const isInner = (request: Request): boolean => all.has(request.inbound?.request as Request);
  add([race?.between.request, race?.write.request]);
  add([repetition?.first, repetition?.second].map((step) => step && findOwner(step)));
  const hasPattern = chosen.size > 0;
  if (!hasPattern)
    add(
      namedSteps
        .map((step) => (step.type === "call" && !all.has(step.request as Request) ? step.served : step.request))
        .reverse(),
    );
  if (!hasPattern || hits.length <= COLUMNS_MAX) add(hits.toReversed().flatMap((hit) => hit.requests.slice(0, 1)));
  if (hasPattern) return sortByTime(chosen);
  const named = requests.filter((one) => one.time <= violation.time && !isInner(one) && namesWord(one, evidence));
  add(named.filter(isChanging));
  add(named.slice(-1));
  const first = [...chosen];
  add(
    requests.filter((other) => !isInner(other) && isChanging(other) && first.some((one) => overlaps(one, other))),
    2,
  );
  return sortByTime(chosen);
}

function sortByTime(requests: Iterable<Request>): Request[] {
  return [...requests].sort((a, b) => a.time - b.time || a.record - b.record);
}

function isChanging(request: Request): boolean {
  return listCalls(request).some(({ call }) => call.request.isRead !== true);
}

/** True if two requests ran at the same time, and one changed a key or row that the other used. */
function overlaps(one: Request, other: Request): boolean {
  if (one === other || other.time > findEnd(one) || one.time > findEnd(other)) return false;
  const changes = listCalls(other).filter(
    ({ call: { request } }) => request.isRead !== true && request.subject !== undefined,
  );
  return listCalls(one).some((step) => changes.some(({ call }) => sharesSubject(step.call.request, call.request)));
}
