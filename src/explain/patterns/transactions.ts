// Patterns that the bounds of transactions and the server's reports of locks prove.
import { nameSession, type Call } from "../../trace/calls/call.ts";
import type { CallStep, Request } from "../request-log.ts";
import type { Link } from "../damage.ts";
import { findBest, findEffect, groupBy, listCalls, readWhole } from "../requests.ts";
import { type Evidence, type Story } from "../story.ts";
import { isLasting } from "../touches.ts";

/** Calls that are examined after a transaction was left open. */
const CALLS_MAX = 50;

export function findStep({ log }: Evidence, call: Call | undefined): CallStep | undefined {
  return call && log.calls.find((step) => step.call === call);
}

export function isInSessionOf(one: CallStep, other: CallStep): boolean {
  return nameSession(one.call) === nameSession(other.call);
}

/** The earlier call of the holder's transaction that locked the rows for which a call waits. */
export function findLocker(evidence: Evidence, waiter: CallStep): CallStep | undefined {
  const holder = findStep(evidence, waiter.call.waited?.holder);
  if (holder?.request === undefined) return undefined;
  const own = listCalls(holder.request).filter((step) => isInSessionOf(step, holder) && step.record <= holder.record);
  const begin = own.findLast(({ call }) => call.request.control === "begin")?.record ?? 0;
  const candidates = own.filter(
    ({ record, call }) => record > begin && (call.answered?.record ?? Infinity) < (waiter.call.waited?.record ?? 0),
  );
  const wanted = waiter.call.request.accesses ?? [];
  const overlaps = (step: CallStep): number => {
    const touch = evidence.touches
      .of(step.request)
      .find(
        (one) =>
          one.step === step &&
          (one.mode !== "read" || one.isLocking === true) &&
          wanted.some(({ name }) => name === one.name),
      );
    const access = wanted.find(({ name }) => name === touch?.name);
    if (touch === undefined || access === undefined) return Number(readWhole(step.call) === readWhole(waiter.call));
    return { none: 0, possible: 1, proved: 2 }[
      evidence.touches.compare(
        { ...touch, ...access, columns: undefined, rows: [] },
        { ...touch, sets: undefined as never },
      )
    ];
  };
  return findBest(candidates, overlaps);
}

/** True if the request made the call again, and then succeeded. */
function isRepeated({ request, record, call }: CallStep): boolean {
  return listCalls(request as Request).some(
    (later) =>
      later.record > record && later.call.request.kind === call.request.kind && findEffect(later.call) !== undefined,
  );
}

export function tellDeadlock(evidence: Evidence): Story | undefined {
  const victims = evidence.requests
    .flatMap(listCalls)
    .filter(({ call }) => call.answered?.conflict === "deadlock")
    .filter((step) => !isRepeated(step));
  const victim = findBest(victims, ({ request }) => evidence.links.ofRequest(request as Request));
  const holder = victim && findStep(evidence, victim.call.waited?.holder);
  if (victim === undefined || holder?.request === undefined) return undefined;
  const other = listCalls(holder.request).find(
    ({ call }) =>
      call.waited?.holder !== undefined &&
      nameSession(call.waited.holder) === nameSession(victim.call) &&
      (call.answered?.time ?? Infinity) >= (victim.call.waited?.time ?? 0),
  );
  const victimLock = other && findLocker(evidence, other);
  const otherLock = findLocker(evidence, victim);
  return {
    pattern: "deadlock",
    link: evidence.links.ofRequest(victim.request as Request),
    requests: [...new Set([victim.request as Request, holder.request])],
    marks: [...[victimLock, otherLock, other].flatMap((step) => (step ? { step } : [])), { step: victim, isBad: true }],
    cause: victim,
    tell(say) {
      const order = (lock: CallStep | undefined, wait: CallStep): string =>
        `${say.who(wait)} ${lock === undefined ? "" : `took a lock with ${say.call(lock)}${say.at(lock)}, and then `}waited at ${say.call(wait)}${say.at(wait).replace(" at ", " in ")}.`;
      return [
        order(victimLock, victim),
        ...(other ? [order(otherLock, other)] : []),
        `${victim.call.to} ended the deadlock by **aborting ${say.who(victim)}**.`,
      ];
    },
  };
}

/** A named transaction begins with its first call. */
function listBeginnings(request: Request): CallStep[] {
  const named = new Set<string | undefined>([undefined]);
  return listCalls(request).filter(
    ({ call: { request: own } }) =>
      own.control === "begin" ||
      (own.isTentative === true && !named.has(own.transaction) && named.add(own.transaction)),
  );
}

/** A transaction of a request: its first call, and the one that ended it in that session. */
function listTransactions(request: Request): { readonly begin: CallStep; readonly end: CallStep | undefined }[] {
  const controls = listCalls(request).filter(({ call }) => call.request.control !== undefined);
  return listBeginnings(request)
    .filter(({ call }) => call.answered?.outcome === "ok")
    .map((begin) => ({
      begin,
      end: controls.find(
        (one) => one.record > begin.record && one.call.request.control !== "begin" && isInSessionOf(one, begin),
      ),
    }));
}

/** A transaction that its request did not end, or whose statements went to another connection. */
export function tellTransaction(evidence: Evidence): Story | undefined {
  const byConnection = groupBy(evidence.log.calls, ({ call }) => nameSession(call));
  const waiters = groupBy(
    evidence.log.calls.filter(({ call }) => call.waited?.holder),
    ({ call }) => nameSession(call.waited?.holder as Call),
  );
  const stories = evidence.requests.flatMap((request) =>
    listTransactions(request).flatMap(({ begin, end }) => {
      const name = nameSession(begin.call);
      const split = tellSplit(evidence, begin, end);
      return (
        split ??
        (end === undefined
          ? tellOpen(evidence, begin, { later: byConnection.get(name) ?? [], waiters: waiters.get(name) ?? [] })
          : undefined) ??
        []
      );
    }),
  );
  return findBest(stories, ({ link }) => link);
}

function tellSplit(
  { links, touches, damage }: Evidence,
  begin: CallStep,
  end: CallStep | undefined,
): Story | undefined {
  const request = begin.request as Request;
  const begun = listBeginnings(request);
  const strays = listCalls(request).filter(
    (step) =>
      step.record > begin.record &&
      step.record < (end?.record ?? Infinity) &&
      step.call.to === begin.call.to &&
      !begun.some((one) => isInSessionOf(one, step)),
  );
  const blocked = strays.find(
    ({ call }) => call.waited?.holder !== undefined && nameSession(call.waited.holder) === nameSession(begin.call),
  );
  const strayEnd = end === undefined ? strays.find(({ call }) => call.request.control !== undefined) : undefined;
  const isUndone =
    end === undefined
      ? strayEnd !== undefined
      : end.call.request.control === "rollback" || end.call.answered?.outcome !== "ok";
  const stayed =
    damage.kind !== "failure" && isUndone
      ? findBest(
          touches.of(request).filter((one) => isLasting(one) && strays.includes(one.step)),
          (one) => links.ofTouch(one),
        )
      : undefined;
  const bad = blocked ?? stayed?.step ?? strayEnd;
  if (bad === undefined) return undefined;
  const last = end ?? strayEnd;
  const where = begin.call.request.transaction === undefined ? "on another connection" : "outside of it";
  return {
    pattern: "split-transaction",
    link: links.ofRequest(request),
    requests: [request],
    marks: [{ step: begin }, ...(last ? [{ step: last }] : []), { step: bad, isBad: true }],
    cause: bad,
    tell: (say) => [
      `${say.who(request)} began a transaction${say.at(begin)}, and sent ${say.call(bad)} **${where}**${say.at(bad)}.`,
      bad === blocked
        ? "There it waited for a lock of its own transaction."
        : bad === strayEnd
          ? "So that call did not end the transaction."
          : "That change stayed, although the transaction did not commit.",
    ],
  };
}

function tellOpen(
  evidence: Evidence,
  begin: CallStep,
  { later, waiters }: Record<"later" | "waiters", readonly CallStep[]>,
): Story | undefined {
  const { links, touches } = evidence;
  const request = begin.request as Request;
  const last = listCalls(request).findLast((step) => isInSessionOf(step, begin)) as CallStep;
  const answered = request.inbound?.call.answered;
  if (last.call.returned === undefined || last.call.lost !== undefined) return undefined;
  const following = later.filter(({ record }) => record > last.record);
  const closed = following.findIndex(
    ({ call }) => call.request.isTentative !== true || call.request.control === "begin",
  );
  const inside = following.slice(
    0,
    closed < 0 ? CALLS_MAX : closed + Number(following[closed]?.call.request.control === "begin"),
  );
  const victims = [
    ...inside.filter(({ call }) => findEffect(call) === undefined),
    ...waiters.filter(
      ({ time }) =>
        answered !== undefined && time > answered.time && (closed < 0 || time < (following[closed]?.time ?? 0)),
    ),
  ];
  const victim = findBest(victims, (step) =>
    step.request === undefined || step.request === request ? 0 : links.ofRequest(step.request),
  );
  const lost = findBest(
    touches.of(request).filter((one) => one.mode !== "read" && !isLasting(one) && isInSessionOf(one.step, begin)),
    (one) => links.ofTouch(one),
  );
  const own = lost !== undefined && answered?.outcome === "ok" ? links.ofTouch(lost) : 0;
  const link = Math.max(own, victim?.request === undefined ? 0 : links.ofRequest(victim.request)) as Link;
  if (link === 0) return undefined;
  const harmed = link > own ? victim : undefined;
  return {
    pattern: "open-transaction",
    link,
    requests: [request, ...(harmed?.request ? [harmed.request] : [])],
    marks: [{ step: begin, isBad: true }, { step: last }, ...(harmed ? [{ step: harmed }] : [])],
    cause: begin,
    tell: (say) => [
      `${say.who(request)} began a transaction${say.at(begin)}, and **never ended it**.${last === begin ? "" : ` Its last call in it was ${say.call(last)}${say.at(last)}.`}`,
      harmed === undefined
        ? "So its change was never committed."
        : `${say.who(harmed)}'s ${say.call(harmed)}${say.at(harmed)} ${inside.includes(harmed) ? "ran inside that transaction" : "waited for a lock of that transaction"}.`,
    ],
  };
}
