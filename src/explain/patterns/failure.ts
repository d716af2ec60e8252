// A request that hung, failed or threw: the line at which it stood, and what it waited for.
import type { LeaseOrigin, SourceLine } from "../../trace/origins.ts";
import type { Micros } from "../../trace/record.ts";
import { isSameLine } from "../code-locations.ts";
import type { CallStep, LoggedRequest } from "../request-log.ts";
import { findBest, hasFailed, listCalls } from "../requests.ts";
import { RELEVANCE } from "../relevance.ts";
import { formatLength, REQUESTS_MAX, type RunEvidence, type CodeEvent, type Diagnosis } from "../diagnosis.ts";
import { diagnoseBusyLock } from "./busy-lock.ts";
import { findLocker } from "./transactions.ts";
import { diagnoseEarlyError, findLateListener } from "./early-error.ts";

/** The name of the column of an error that belongs to no known request. */
const OUTSIDE = "code outside any request";
/** A call that failed at most so long before such an error is shown with it, µs. */
const RECENT: Micros = 1_000_000;
/** The emitters that carry a call themselves. Any other, such as a pool or a queue, also fails while it is idle. */
const CONNECTION = /^(client|ClientRequest|IncomingMessage|\w*Socket|\w*Connection)$/;

/** The uncaught error as a note of the work that threw it. */
export function findErrorNote({
  damage,
  origins,
  log,
  requests,
}: Pick<RunEvidence, "damage" | "origins" | "log" | "requests">): CodeEvent | undefined {
  const { error } = damage;
  if (error === undefined) return undefined;
  const { node, time, record, message } = error;
  const { stack = [], emitter = error.emitter } = origins.errors?.find((one) => one.record === record) ?? {};
  const ofProcess: LoggedRequest = { kind: "start", name: OUTSIDE, node, time, record, steps: [] };
  const [firstLine = ""] = message.split("\n", 1);
  const text = emitter === undefined ? `throws ${firstLine}` : `its ${emitter} emits ${firstLine}`;
  if (emitter !== undefined && findLateListener({ damage, origins }) === undefined)
    return { request: ofProcess, time, stack, text, isBad: true };
  const isInStack = (frames: readonly SourceLine[]): boolean =>
    frames.some((frame) => stack.some((one) => isSameLine(frame, one)));
  const asker = origins.leases?.findLast(
    (lease) => lease.askedAt <= time && lease.takenAt === undefined && isInStack(lease.stack),
  );
  // The error follows the event that ended the request's last call.
  const thrower = requests.findLast((request) => {
    const last = listCalls(request).findLast((step) => step.time <= time);
    const ended = last?.call.returned ?? last?.call.lost;
    return (
      request.node === node &&
      (request.time === time ||
        // The crash itself ends the calls of all other requests.
        (ended?.time === time && ended.record < record) ||
        (last !== undefined && hasFailed(last.call) && isInStack(last.stack)))
    );
  });
  const request = log.requests[asker?.task ?? -1] ?? thrower ?? ofProcess;
  return { request, time, stack, text, isBad: true };
}

/** The requests that a failed one was waiting for, across services, and the moment of the failure. */
function followFailure({
  damage,
  violation,
}: RunEvidence): { readonly chain: LoggedRequest[]; readonly time: Micros } | undefined {
  const first = damage.requests.at(-1);
  if (damage.kind !== "failure" || first === undefined) return undefined;
  const time = Math.min(violation.time, first.inbound?.call.answered?.time ?? Infinity);
  const chain = [first];
  let next = findOpenCall(first, time)?.served;
  while (next !== undefined && chain.length < REQUESTS_MAX) {
    chain.push(next);
    next = findOpenCall(next, time)?.served;
  }
  return { chain, time };
}

function findOpenCall(request: LoggedRequest, time: Micros): CallStep | undefined {
  return listCalls(request).findLast(
    ({ time: sent, call }) =>
      sent <= time &&
      (call.returned?.time ?? Infinity) >= time &&
      (call.lost?.time ?? Infinity) >= time &&
      call.answered?.outcome !== "failed" &&
      call.returned?.time !== time,
  );
}

/** The innermost `await` at which a request stood. */
function findWait({ origins, log }: RunEvidence, request: LoggedRequest, time: Micros): CodeEvent | undefined {
  const open = origins.waits?.filter(
    ({ task = -1, since, until = Infinity }) => log.requests[task] === request && since <= time && until >= time,
  );
  const wait = findBest(open ?? [], ({ stack, since }) => since + 1 + stack.length / 100);
  return wait && { request, time: wait.since, stack: wait.stack, text: "waits here" };
}

export function diagnosePool(evidence: RunEvidence): Diagnosis | undefined {
  const { origins, log, damage } = evidence;
  const { leases = [] } = origins;
  const { chain = [], time = evidence.violation.time } = followFailure(evidence) ?? {};
  const findOwner = ({ task = -1 }: LeaseOrigin): LoggedRequest | undefined => log.requests[task];
  const isWaiting = ({ askedAt, takenAt = Infinity }: LeaseOrigin): boolean => askedAt < time && takenAt > time;
  const wanted = leases.findLast(
    (lease) => isWaiting(lease) && [...chain, ...damage.requests].includes(findOwner(lease) as LoggedRequest),
  );
  const held = leases.filter(
    ({ pool, takenAt = Infinity, releasedAt = Infinity }) =>
      pool === wanted?.pool && takenAt <= time && releasedAt > time,
  );
  if (damage.kind !== "failure" || wanted === undefined || held.length < wanted.size) return undefined;
  const waiter = findOwner(wanted) as LoggedRequest;
  const groups = groupByLine(held);
  // One holder of each line of code comes before a second one.
  const holders = [...groups.map(([first]) => first as LeaseOrigin), ...held].flatMap((one) => findOwner(one) ?? []);
  const shown = [...new Set([waiter, ...holders])].slice(0, REQUESTS_MAX);
  const note = (lease: LeaseOrigin, text: string): CodeEvent => ({
    request: findOwner(lease) ?? waiter,
    time: lease.takenAt === undefined || lease.takenAt > time ? lease.askedAt : lease.takenAt,
    stack: lease.stack,
    text,
  });
  const waiting = leases.filter((one) => one.pool === wanted.pool && isWaiting(one));
  const nested = held.filter((one) => waiting.some(({ task }) => task === one.task));
  const ended = held.filter((one) => (findOwner(one)?.inbound?.call.answered?.time ?? Infinity) < time);
  const lastCalls = shown.flatMap((request) =>
    held.some((one) => findOwner(one) === request)
      ? (listCalls(request).findLast((step) => step.time <= time) ?? [])
      : [],
  );
  const isShown = (lease: LeaseOrigin): boolean => shown.includes(findOwner(lease) as LoggedRequest);
  return {
    pattern: "exhausted-pool",
    relevance: RELEVANCE.named,
    requests: shown,
    marks: lastCalls.map((step) => ({ step })),
    notes: [
      ...held.filter(isShown).map((lease) => ({ ...note(lease, "takes a connection, and keeps it"), isFirst: true })),
      ...waiting
        .filter(isShown)
        .map((lease) => ({ ...note(lease, "waits for a connection of the pool"), isBad: lease === wanted })),
    ],
    describe(wording, faults) {
      const [last] = lastCalls;
      const isIdle = last?.call.answered?.details?.["transaction"] === "open" && last.call.returned !== undefined;
      const count = (some: readonly unknown[]): string => {
        if (some.length < held.length) return `${some.length} of those requests`;
        return held.length === 1 ? "That request" : "Each of those requests";
      };
      const takers = groups
        .slice(0, 3)
        .map(
          (group) =>
            `${groups.length === 1 ? "" : `${group.length} `}taken${wording.at(note(group[0] as LeaseOrigin, ""))}`,
        );
      const sentences = [
        `${wording.who(waiter)} **waits for the pool**${wording.at(note(wanted, ""))}. All its connections (${held.length}) are in use: ${takers.join(", ")}.`,
        ...faults,
      ];
      const idle = isIdle ? `, idle in a transaction after its call${wording.at(last)}` : "";
      if (nested.length > 0) sentences.push(`${count(nested)} waits for a second connection itself${idle}.`);
      if (ended.length > 0) sentences.push(`${count(ended)} had ended without releasing the connection.`);
      return sentences;
    },
  };
}

/** Leases by the code that took them, the largest group first. */
function groupByLine(leases: readonly LeaseOrigin[]): LeaseOrigin[][] {
  const groups = Map.groupBy(leases, ({ stack }) => JSON.stringify(stack.slice(0, 2)));
  return [...groups.values()].sort((a, b) => b.length - a.length);
}

/** The last call of a process that failed just before its error. */
function findBrokenCall({ log }: RunEvidence, { request, time }: CodeEvent): CallStep | undefined {
  return log.calls.findLast(({ node, call }) => {
    const end = (call.returned ?? call.lost)?.time ?? Infinity;
    const isEndedByCrash = call.lost?.by === "caller" && end === time;
    return node === request.node && hasFailed(call) && end <= time && end >= time - RECENT && !isEndedByCrash;
  });
}

/** An error that no request threw, as from an event of a connection: the call that had just failed is the only clue. */
function diagnoseStrayError(evidence: RunEvidence, error: CodeEvent): Diagnosis {
  const outcome = evidence.damage.error;
  const created = evidence.origins.errors?.find(({ record }) => record === outcome?.record)?.emitter;
  const emitter = created ?? outcome?.emitter;
  const broken = emitter === undefined || CONNECTION.test(emitter) ? findBrokenCall(evidence, error) : undefined;
  const nameEmitter = (place: string): string =>
    created !== undefined && place !== ""
      ? `The ${created} that was created${place}`
      : `${/^[aeiou]/i.test(emitter ?? "") ? "An" : "A"} ${emitter}`;
  return {
    relevance: RELEVANCE.named,
    requests: [error.request, ...(broken?.request === undefined ? [] : [broken.request])],
    marks: broken?.request === undefined ? [] : [{ step: broken }],
    notes: [error],
    remedy: emitter === undefined ? undefined : { text: adviseListener(emitter) },
    describe: (wording, faults) => [
      ...faults,
      ...(broken ? [`${wording.who(broken)}'s ${wording.call(broken)} failed${wording.at(broken)}.`] : []),
      emitter === undefined
        ? `The process of ${error.request.node} **threw the error**${wording.at(error)}, and nothing caught it.`
        : `${nameEmitter(wording.at(error))} **emitted the error, and has no listener** for it.`,
    ],
  };
}

function adviseListener(emitter: string): string {
  return `Add \`${emitter.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase())}.on("error", …)\`. Node.js ends a process in which an \`error\` event has no listener, and a broken connection emits one even if every query handles its own errors.`;
}

/** Without a pattern: the call or the `await` at which the request stood, or the call whose error it passed on. */
export function diagnoseFailure(evidence: RunEvidence): Diagnosis | undefined {
  const { chain = [], time = evidence.violation.time } = followFailure(evidence) ?? {};
  const error = findErrorNote(evidence);
  const listener = findLateListener(evidence);
  if (error !== undefined && listener !== undefined)
    return diagnoseEarlyError(error, { listener, isInRequest: error.request.name !== OUTSIDE });
  if (error?.request.name === OUTSIDE) return diagnoseStrayError(evidence, error);
  const request = chain.at(-1) ?? error?.request;
  if (request === undefined) return undefined;
  const busy = error ? undefined : diagnoseBusyLock(evidence, request, time);
  if (busy !== undefined) return busy;
  const open = error ? undefined : findOpenCall(request, time);
  const hasAnswered = (request.inbound?.call.answered?.time ?? Infinity) <= time;
  const wait = open === undefined && !error && !hasAnswered ? findWait(evidence, request, time) : undefined;
  const isStruck = evidence.hits.some((hit) => hit.request === request && hit.isBefore);
  const failed =
    open ??
    listCalls(request).findLast(
      ({ time: sent, call }) => sent <= time && hasFailed(call) && call.request.control !== "rollback",
    );
  const last = failed ?? (isStruck ? undefined : listCalls(request).findLast((step) => step.time <= time));
  const locker = open && findLocker(evidence, open);
  const printed = request.steps.findLast(
    (step) => step.type === "point" && step.point.name === "stderr" && step.isContinuation !== true,
  );
  const stands = wait !== undefined && !isStruck ? { ...wait, isBad: true } : undefined;
  return {
    relevance: RELEVANCE.named,
    requests: [
      ...new Set([...(chain.length > 0 ? chain : [request]), ...(locker?.request ? [locker.request] : [])]),
    ].slice(-REQUESTS_MAX),
    marks: [
      ...[...chain.slice(0, -1).map((one) => findOpenCall(one, time)), locker, printed].flatMap((step) =>
        step ? { step } : [],
      ),
      ...(last ? [{ step: last, ...(last === failed && !error && !stands && ({ isBad: true } as const)) }] : []),
    ],
    notes: stands ? [stands] : [],
    describe(wording, faults) {
      const who = wording.who(request);
      if (error)
        return [
          ...faults,
          ...(failed ? [`${who}'s ${wording.call(failed)} failed${wording.at(failed)}.`] : []),
          `${who} **threw the error**${wording.at(error)}, and nothing caught it.`,
        ];
      if (stands)
        return [
          ...faults,
          `${who} had been **waiting${wording.at(stands)}** for ${formatLength(time - stands.time)}, with no call in flight.`,
        ];
      if (failed === undefined) return [...faults];
      // A rule may judge an error while that is still on its way to the caller.
      const { answered, returned } = failed.call;
      const isUnanswered = open !== undefined && (returned === undefined || answered?.time !== time);
      const lock = locker ? ` It waited for the lock that ${wording.who(locker)} took${wording.at(locker)}.` : "";
      return [
        ...faults,
        `${who}'s ${wording.call(failed)}${wording.at(failed)} **${isUnanswered ? "got no answer" : "failed"}**.${lock}`,
      ];
    },
  };
}
