// A request made a change that lasted, was interrupted, and never made the change that belongs to it.
import type { CallStep, LoggedRequest } from "../request-log.ts";
import { highestOf, RELEVANCE, type Relevance } from "../relevance.ts";
import { isAimedAt, isDuring, type FaultHit } from "../faults.ts";
import { findBest, findEffect, findEnd, hasFailed, isRetry, listCalls, listIds, nameRoute } from "../requests.ts";
import type { RunEvidence, CodeEvent, Diagnosis } from "../diagnosis.ts";
import { listAccesses } from "../accesses.ts";

interface HalfDone {
  readonly request: LoggedRequest;
  readonly done: CallStep;
  /** The next change: as a fault prevented it, as it failed, or as other requests of the route make it. */
  readonly prevented: FaultHit | undefined;
  readonly next: CallStep | undefined;
  readonly relevance: Relevance;
}

const CANDIDATES_MAX = 20;
const PEERS_MAX = 50;

/** @param isByFault  Chooses between the requests that a fault interrupted and the others. */
export function diagnoseHalfDone(
  evidence: RunEvidence,
  { isByFault }: { readonly isByFault: boolean },
): Diagnosis | undefined {
  const { requests, ratings, damage, hits } = evidence;
  if (damage.kind !== "data") return undefined;
  const routes = Map.groupBy([...evidence.calmRequests, ...requests], nameRoute);
  const isStruck = (request: LoggedRequest): boolean => hits.some((hit) => isAimedAt(hit, request));
  const rate = (request: LoggedRequest): number => 2 * ratings.ofRequest(request) + Number(isStruck(request));
  const candidates = requests
    .filter(
      (request) =>
        (hasBrokenOff(request) || isStruck(request)) &&
        hits.some((hit) => isDuring(hit, request)) === isByFault &&
        listEffectiveChanges(request).length > 0,
    )
    .sort((a, b) => rate(a) - rate(b));
  const all = candidates
    .slice(-CANDIDATES_MAX)
    .flatMap((request) => examine(evidence, request, routes.get(nameRoute(request)) ?? []) ?? []);
  // The latest one counts: it may have been the recovery from an earlier one.
  const found = findBest(all.reverse(), ({ relevance }) => relevance);
  if (found === undefined) return undefined;
  const { request, done, next, relevance } = found;
  const retry = requests.findLast((later) => isRetry(request, later) && later.steps.length > 0);
  const skipped =
    retry &&
    listCalls(retry).findLast((step) => ratings.hasId(step) || step.call.request.kind === done.call.request.kind);
  const isOwn = next?.request === request;
  const notes = next === undefined || isOwn ? [] : [noteMissingCall(found, next, hits)];
  return {
    pattern: "half-done",
    relevance,
    requests: [request, ...(skipped === undefined ? [] : [retry as LoggedRequest])],
    marks: [
      { step: done },
      ...(isOwn ? [{ step: next, isBad: true } as const] : []),
      ...(skipped ? [{ step: skipped }] : []),
    ],
    notes,
    cause: done,
    describe(wording, faults) {
      const lostAnswer = hasFailed(done.call.commit ?? done.call) ? ", but the answer was lost" : "";
      const describeMissing = (): string => {
        if (next === undefined) return "So **that step never happened**.";
        if (isOwn) return `Its ${wording.call(next)}${wording.at(next)} **had no effect**.`;
        return `The ${wording.call(next, true)}${wording.at(notes[0])}, which comes next in runs without a fault, was **never sent**.`;
      };
      return [
        `${wording.who(request)}'s ${wording.call(done)} took effect${wording.at(done)}${lostAnswer}.`,
        ...faults,
        `${describeMissing()}${skipped === undefined ? "" : ` Its retry ${wording.who(skipped)} did not complete that step either.`}`,
      ];
    },
  };
}

/** A note at the moment from which the request could no longer make its next call. */
function noteMissingCall({ request, done }: HalfDone, next: CallStep, hits: readonly FaultHit[]): CodeEvent {
  const faultTimes = hits.flatMap((hit) => (isAimedAt(hit, request) ? hit.fault.startedAt : []));
  const time = Math.max(done.time, request.inbound ? findEnd(request) : 0, ...faultTimes);
  return { request, time, stack: next.stack, text: `never sends ${nameKind(next)}`, isBad: true };
}

function hasBrokenOff(request: LoggedRequest): boolean {
  return [request.inbound, ...listCalls(request)].some((step) => step !== undefined && hasFailed(step.call));
}

function isChange(step: CallStep): boolean {
  const { isRead, isHandshake, control, subject } = step.call.request;
  return isRead !== true && isHandshake !== true && control === undefined && subject !== undefined;
}

function nameKind(step: CallStep): string {
  return step.call.request.kind;
}

function listEffectiveChanges(request: LoggedRequest): CallStep[] {
  return listCalls(request).filter((step) => isChange(step) && findEffect(step.call) !== undefined);
}

function examine(evidence: RunEvidence, request: LoggedRequest, peers: readonly LoggedRequest[]): HalfDone | undefined {
  const { hits, ratings, log, damage } = evidence;
  const calls = listCalls(request);
  const aimed = hits.filter((hit) => isAimedAt(hit, request));
  const prevented = aimed.find(({ request: own, call, origin, isBefore, record }) => {
    const isRead = log.calls.some((step) => step.call.request.kind === origin?.kind && !isChange(step));
    return (
      own === request &&
      isBefore &&
      call === undefined &&
      !isRead &&
      !request.steps.some((step) => step.record > record)
    );
  });
  if (!hasBrokenOff(request) && prevented === undefined) return undefined;
  // A driver may send a call again, so the work can go on with another row after an answer was lost.
  const lasting = listEffectiveChanges(request).filter((step) => nameKind(step) !== prevented?.origin?.kind);
  const done = lasting.find((step) => hasFailed(step.call) && ratings.hasId(step)) ?? lasting.at(-1);
  if (done === undefined) return undefined;
  const failed = calls.find(
    (step) =>
      step.record > done.record &&
      isChange(step) &&
      findEffect(step.call) === undefined &&
      (step.call.request.isTentative === true || hasFailed(step.call)),
  );
  const next = prevented ? undefined : (failed ?? findUsualNext(request, done, peers));
  const kind = prevented?.origin?.kind ?? next?.call.request.kind;
  if (kind === undefined) return undefined;
  const ids = new Set([request.inbound, done].flatMap((step) => (step ? listIds(step) : [])));
  const isForSameWork = (step: CallStep): boolean => {
    if (listIds(step).some((id) => ids.has(id))) return true;
    if (step.request === request) return ids.size === 0 && !prevented;
    return step.request !== undefined && isRetry(request, step.request);
  };
  const isMadeUpFor = log.calls.some(
    (step) =>
      step.record > done.record &&
      nameKind(step) === kind &&
      findEffect(step.call) !== undefined &&
      isForSameWork(step),
  );
  if (isMadeUpFor) return undefined;
  const missing = next === undefined ? [] : listAccesses(next);
  const words = prevented?.origin?.text.split(/[\s(),]+/) ?? [];
  const missesDamagedTable = damage.badReads.some(
    ({ target, name }) => words.includes(name) || missing.some((one) => one.target === target),
  );
  const relevance = highestOf([ratings.ofRequest(request), missesDamagedTable ? RELEVANCE.sameTable : RELEVANCE.none]);
  return { request, done, prevented, next, relevance };
}

/** The change that follows this one in all other requests of the route that ran undisturbed. */
function findUsualNext(request: LoggedRequest, done: CallStep, peers: readonly LoggedRequest[]): CallStep | undefined {
  const made = new Set(
    listEffectiveChanges(request)
      .filter(({ record }) => record <= done.record)
      .map(nameKind),
  );
  const undisturbed = peers.filter((peer) => peer !== request && !hasBrokenOff(peer));
  // The sample spans the run. If the later requests lack the change too, the cause is not in this one.
  const stride = Math.ceil(undisturbed.length / PEERS_MAX);
  const followers = undisturbed
    .filter((_, i) => i % stride === 0)
    .map(listEffectiveChanges)
    .flatMap((steps) => {
      const at = steps.findLastIndex((step) => nameKind(step) === nameKind(done));
      return at < 0 ? [] : [steps.slice(at + 1).find((step) => !made.has(nameKind(step)))];
    });
  const [first] = followers;
  return first !== undefined && followers.every((step) => step !== undefined && nameKind(step) === nameKind(first))
    ? first
    : undefined;
}
