// Patterns that the bounds of transactions and the server's reports of locks prove.
import { nameSession, type Call } from "../../trace/calls/call.ts";
import type { CallStep, LoggedRequest } from "../request-log.ts";
import { highestOf, RELEVANCE } from "../relevance.ts";
import { findBest, findEffect, listCalls, readWhole } from "../requests.ts";
import type { RunEvidence, Diagnosis } from "../diagnosis.ts";
import { tookEffect } from "../accesses.ts";

/** Calls that are examined after a transaction was left open. */
const CALLS_MAX = 50;
const OVERLAP_POINTS = { none: 0, possible: 1, proved: 2 };

export function findStep({ log }: RunEvidence, call: Call | undefined): CallStep | undefined {
  return call && log.calls.find((step) => step.call === call);
}

export function isInSessionOf(one: CallStep, other: CallStep): boolean {
  return nameSession(one.call) === nameSession(other.call);
}

/** The earlier call of the holder's transaction that locked the rows for which a call waits. */
export function findLocker(evidence: RunEvidence, waiter: CallStep): CallStep | undefined {
  const holder = findStep(evidence, waiter.call.waited?.holder);
  if (holder?.request === undefined) return undefined;
  const own = listCalls(holder.request).filter((step) => isInSessionOf(step, holder) && step.record <= holder.record);
  const begin = own.findLast(({ call }) => call.request.control === "begin")?.record ?? 0;
  const candidates = own.filter(
    ({ record, call }) => record > begin && (call.answered?.record ?? Infinity) < (waiter.call.waited?.record ?? 0),
  );
  const wanted = waiter.call.request.accesses ?? [];
  const overlaps = (step: CallStep): number => {
    const access = evidence.accesses
      .of(step.request)
      .find(
        (one) =>
          one.step === step &&
          (one.mode !== "read" || one.isLocking === true) &&
          wanted.some(({ name }) => name === one.name),
      );
    const needed = wanted.find(({ name }) => name === access?.name);
    if (access === undefined || needed === undefined) return Number(readWhole(step.call) === readWhole(waiter.call));
    const awaited = { ...access, ...needed, columns: undefined, rows: [] };
    return OVERLAP_POINTS[evidence.accesses.compare(awaited, { ...access, sets: undefined as never })];
  };
  return findBest(candidates, overlaps);
}

/** True if the request made the call again, and then succeeded. */
function isRepeated({ request, record, call }: CallStep): boolean {
  return listCalls(request as LoggedRequest).some(
    (later) =>
      later.record > record && later.call.request.kind === call.request.kind && findEffect(later.call) !== undefined,
  );
}

export function diagnoseDeadlock(evidence: RunEvidence): Diagnosis | undefined {
  const victims = evidence.requests
    .flatMap(listCalls)
    .filter(({ call }) => call.answered?.conflict === "deadlock")
    .filter((step) => !isRepeated(step));
  const victim = findBest(victims, ({ request }) => evidence.ratings.ofRequest(request as LoggedRequest));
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
    relevance: evidence.ratings.ofRequest(victim.request as LoggedRequest),
    requests: [...new Set([victim.request as LoggedRequest, holder.request])],
    marks: [...[victimLock, otherLock, other].flatMap((step) => (step ? { step } : [])), { step: victim, isBad: true }],
    cause: victim,
    describe(wording) {
      const order = (lock: CallStep | undefined, wait: CallStep): string =>
        `${wording.who(wait)} ${lock === undefined ? "" : `took a lock with ${wording.call(lock)}${wording.at(lock)}, and then `}waited at ${wording.call(wait)}${wording.at(wait).replace(" at ", " in ")}.`;
      return [
        order(victimLock, victim),
        ...(other ? [order(otherLock, other)] : []),
        `${victim.call.to} ended the deadlock by **aborting ${wording.who(victim)}**.`,
      ];
    },
  };
}

/** A named transaction begins with its first call. */
function listBeginnings(request: LoggedRequest): CallStep[] {
  const named = new Set<string>();
  return listCalls(request).filter(({ call }) => {
    const { control, isTentative, transaction } = call.request;
    if (control === "begin") return true;
    if (isTentative !== true || transaction === undefined || named.has(transaction)) return false;
    named.add(transaction);
    return true;
  });
}

/** A transaction of a request: its first call, and the one that ended it in that session. */
function listTransactions(request: LoggedRequest): { readonly begin: CallStep; readonly end: CallStep | undefined }[] {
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
export function diagnoseTransaction(evidence: RunEvidence): Diagnosis | undefined {
  const byConnection = Map.groupBy(evidence.log.calls, ({ call }) => nameSession(call));
  const waiters = Map.groupBy(
    evidence.log.calls.filter(({ call }) => call.waited?.holder),
    ({ call }) => nameSession(call.waited?.holder as Call),
  );
  const diagnoses = evidence.requests.flatMap((request) =>
    listTransactions(request).flatMap(({ begin, end }) => {
      const name = nameSession(begin.call);
      const split = diagnoseSplit(evidence, begin, end);
      if (split !== undefined || end !== undefined) return split ?? [];
      return (
        diagnoseOpen(evidence, begin, { later: byConnection.get(name) ?? [], waiters: waiters.get(name) ?? [] }) ?? []
      );
    }),
  );
  return findBest(diagnoses, ({ relevance }) => relevance);
}

function diagnoseSplit(
  { ratings, accesses, damage }: RunEvidence,
  begin: CallStep,
  end: CallStep | undefined,
): Diagnosis | undefined {
  const request = begin.request as LoggedRequest;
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
          accesses.of(request).filter((one) => tookEffect(one) && strays.includes(one.step)),
          (one) => ratings.ofAccess(one),
        )
      : undefined;
  const bad = blocked ?? stayed?.step ?? strayEnd;
  if (bad === undefined) return undefined;
  const last = end ?? strayEnd;
  const where = begin.call.request.transaction === undefined ? "on another connection" : "outside the transaction";
  let consequence = "That change was kept, although the transaction did not commit.";
  if (bad === blocked) consequence = "That call waited for a lock that its own transaction held.";
  else if (bad === strayEnd) consequence = "So that call did not end the transaction.";
  return {
    pattern: "split-transaction",
    relevance: ratings.ofRequest(request),
    requests: [request],
    marks: [{ step: begin }, ...(last ? [{ step: last }] : []), { step: bad, isBad: true }],
    cause: bad,
    describe: (wording) => [
      `${wording.who(request)} began a transaction${wording.at(begin)}, and sent ${wording.call(bad)} **${where}**${wording.at(bad)}.`,
      consequence,
    ],
  };
}

function diagnoseOpen(
  evidence: RunEvidence,
  begin: CallStep,
  { later, waiters }: Record<"later" | "waiters", readonly CallStep[]>,
): Diagnosis | undefined {
  const { ratings, accesses } = evidence;
  const request = begin.request as LoggedRequest;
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
    step.request === undefined || step.request === request ? 0 : ratings.ofRequest(step.request),
  );
  const lost = findBest(
    accesses.of(request).filter((one) => one.mode !== "read" && !tookEffect(one) && isInSessionOf(one.step, begin)),
    (one) => ratings.ofAccess(one),
  );
  const own = lost !== undefined && answered?.outcome === "ok" ? ratings.ofAccess(lost) : RELEVANCE.none;
  const relevance = highestOf([
    own,
    victim?.request === undefined ? RELEVANCE.none : ratings.ofRequest(victim.request),
  ]);
  if (relevance === RELEVANCE.none) return undefined;
  const harmed = relevance > own ? victim : undefined;
  return {
    pattern: "open-transaction",
    relevance,
    requests: [request, ...(harmed?.request ? [harmed.request] : [])],
    marks: [{ step: begin, isBad: true }, { step: last }, ...(harmed ? [{ step: harmed }] : [])],
    cause: begin,
    describe: (wording) => [
      `${wording.who(request)} began a transaction${wording.at(begin)}, and **never ended it**.${last === begin ? "" : ` Its last call in it was ${wording.call(last)}${wording.at(last)}.`}`,
      harmed === undefined
        ? "So its change was never committed."
        : `${wording.who(harmed)}'s ${wording.call(harmed)}${wording.at(harmed)} ${inside.includes(harmed) ? "ran inside that transaction" : "waited for a lock of that transaction"}.`,
    ],
  };
}
