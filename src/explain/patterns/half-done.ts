// A request made a change that lasted, was interrupted, and never made the change that belongs to it.
import type { CallStep, Request } from "../request-log.ts";
import type { Link } from "../damage.ts";
import { isAimedAt, meets, type FaultHit } from "../faults.ts";
import {
  findBest,
  findEffect,
  groupBy,
  findEnd,
  hasFailed,
  isRetry,
  listCalls,
  listIds,
  nameRoute,
} from "../requests.ts";
import type { Evidence, Note, Story } from "../story.ts";
import { listTouches } from "../touches.ts";

interface HalfDone {
  readonly request: Request;
  readonly done: CallStep;
  /** The next change: as a fault prevented it, as it failed, or as other requests of the route make it. */
  readonly prevented: FaultHit | undefined;
  readonly next: CallStep | undefined;
  readonly link: Link;
}

const CANDIDATES_MAX = 20;
const PEERS_MAX = 50;

/** @param isByFault  Chooses between the requests that a fault interrupted and the others. */
export function tellHalfDone(evidence: Evidence, isByFault: boolean): Story | undefined {
  const { requests, links, damage, hits } = evidence;
  if (damage.kind !== "data") return undefined;
  const routes = groupBy([...evidence.calmRequests, ...requests], nameRoute);
  const isStruck = (request: Request): boolean => hits.some((hit) => isAimedAt(hit, request));
  const rate = (request: Request): number => 2 * links.ofRequest(request) + Number(isStruck(request));
  const candidates = requests
    .filter(
      (request) =>
        (hasBrokenOff(request) || isStruck(request)) &&
        hits.some((hit) => meets(hit, request)) === isByFault &&
        listLasting(request).length > 0,
    )
    .sort((a, b) => rate(a) - rate(b));
  const all = candidates
    .slice(-CANDIDATES_MAX)
    .flatMap((request) => examine(evidence, request, routes.get(nameRoute(request)) ?? []) ?? []);
  // The latest one counts: it may have been the recovery from an earlier one.
  const found = findBest(all.reverse(), ({ link }) => link);
  if (found === undefined) return undefined;
  const { request, done, prevented, next, link } = found;
  const retry = requests.findLast((later) => isRetry(request, later) && later.steps.length > 0);
  const skipped =
    retry &&
    listCalls(retry).findLast((step) => links.hasId(step) || step.call.request.kind === done.call.request.kind);
  const isOwn = next?.request === request;
  const notes: Note[] =
    next === undefined || isOwn
      ? []
      : [
          {
            request,
            time: Math.max(
              done.time,
              request.inbound ? findEnd(request) : 0,
              ...evidence.hits.flatMap((hit) => (isAimedAt(hit, request) ? hit.fault.startedAt : [])),
            ),
            stack: next.stack,
            text: `never sends ${next.call.request.kind}`,
            isBad: true,
          },
        ];
  return {
    pattern: "half-done",
    link,
    requests: [request, ...(skipped === undefined ? [] : [retry as Request])],
    marks: [
      { step: done },
      ...(isOwn ? [{ step: next, isBad: true } as const] : []),
      ...(skipped ? [{ step: skipped }] : []),
    ],
    notes,
    cause: done,
    tell(say, faults) {
      const unheard = hasFailed(done.call.commit ?? done.call) ? ", but the answer was lost" : "";
      const missing = prevented
        ? "So **that step never happened**."
        : isOwn
          ? `Its ${say.call(next)}${say.at(next)} **had no effect**.`
          : `The ${say.call(next as CallStep, true)}${say.at(notes[0])}, which follows in undisturbed runs, was **never sent** for it.`;
      return [
        `${say.who(request)}'s ${say.call(done)} took effect${say.at(done)}${unheard}.`,
        ...faults,
        `${missing}${skipped === undefined ? "" : ` Its retry ${say.who(skipped)} did not make up for it.`}`,
      ];
    },
  };
}

function hasBrokenOff(request: Request): boolean {
  return [request.inbound, ...listCalls(request)].some((step) => step !== undefined && hasFailed(step.call));
}

function isChange(step: CallStep): boolean {
  const { isRead, isHandshake, control, subject } = step.call.request;
  return isRead !== true && isHandshake !== true && control === undefined && subject !== undefined;
}

function nameKind(step: CallStep): string {
  return step.call.request.kind;
}

function listLasting(request: Request): CallStep[] {
  return listCalls(request).filter((step) => isChange(step) && findEffect(step.call) !== undefined);
}

function examine(evidence: Evidence, request: Request, peers: readonly Request[]): HalfDone | undefined {
  const { hits, links, log, damage } = evidence;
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
  const lasting = listLasting(request).filter((step) => nameKind(step) !== prevented?.origin?.kind);
  const done = lasting.find((step) => hasFailed(step.call) && links.hasId(step)) ?? lasting.at(-1);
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
  const isForIt = (step: CallStep): boolean =>
    listIds(step).some((id) => ids.has(id)) ||
    (step.request === request
      ? ids.size === 0 && !prevented
      : step.request !== undefined && isRetry(request, step.request));
  if (
    log.calls.some(
      (step) =>
        step.record > done.record &&
        step.call.request.kind === kind &&
        findEffect(step.call) !== undefined &&
        isForIt(step),
    )
  )
    return undefined;
  const missing = next === undefined ? [] : listTouches(next);
  const words = prevented?.origin?.text.split(/[\s(),]+/) ?? [];
  const least = Number(
    damage.probes.some(({ target, name }) => words.includes(name) || missing.some((one) => one.target === target)),
  );
  const link = Math.max(links.ofRequest(request), least) as Link;
  return { request, done, prevented, next, link };
}

/** The change that follows this one in all other requests of the route that ran undisturbed. */
function findUsualNext(request: Request, done: CallStep, peers: readonly Request[]): CallStep | undefined {
  const made = new Set(
    listLasting(request)
      .filter(({ record }) => record <= done.record)
      .map(nameKind),
  );
  const followers = peers
    .filter((peer) => peer !== request && !hasBrokenOff(peer))
    .slice(0, PEERS_MAX)
    .map(listLasting)
    .flatMap((steps) => {
      const at = steps.findLastIndex((step) => nameKind(step) === nameKind(done));
      return at < 0 ? [] : [steps.slice(at + 1).find((step) => !made.has(nameKind(step)))];
    });
  const [first] = followers;
  return first !== undefined && followers.every((step) => step !== undefined && nameKind(step) === nameKind(first))
    ? first
    : undefined;
}
