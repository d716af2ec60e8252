// The start of every explanation: the data, the request or the error that a violation is about.
import { FAILURE_RULES, findCrash, isMember } from "../results/account/main-failure.ts";
import { NO_REPEATED_WORK } from "../results/damage.ts";
import type { ErrorOutcome, RunResult } from "../results/result.ts";
import type { Verdict, Violation } from "../results/verdict.ts";
import type { CallStep, LoggedRequest, RequestLog, RequestStep } from "./request-log.ts";
import { addPoints, findBest, findIdsIn, hasFailed, listCalls, listIds } from "./requests.ts";
import { listAccesses, type DataAccess } from "./accesses.ts";

export interface ObservedDamage {
  /**
   * `failure`: a request hung, failed or threw. `twice`: an effect happened twice. `data`: a value or an answer is wrong.
   * `pair`: two requests at once left other data than their two orders.
   */
  readonly kind: "data" | "twice" | "failure" | "pair";
  /** The requests and steps that the violation is about. The offending step is the last. */
  readonly requests: readonly LoggedRequest[];
  readonly steps: readonly RequestStep[];
  /** The reads that saw the wrong data. */
  readonly badReads: readonly DataAccess[];
  /** Ids in the violation's own words, and in the rows of a failed check. */
  readonly ids: ReadonlySet<string>;
  /** True if the check expected no rows, so that those it returned are the wrong ones. */
  readonly listsOffenders: boolean;
  /** The tables, columns, keys and routes in which the run differs from those that pass. `*` stands for any text. */
  readonly places?: readonly string[];
  readonly error?: ErrorOutcome | undefined;
}

const BAD_READS_MAX = 200;
/** Time in which a client reads the body of an answer and reacts, µs. */
const REACTION = 20_000;

interface LoggedRun {
  readonly result: RunResult;
  readonly log: RequestLog;
}

export function findDamage({ checker }: Verdict, violation: Violation, run: LoggedRun): ObservedDamage {
  const { result, log } = run;
  const ids = listReportedIds(violation, result);
  const base = { requests: [], steps: [], badReads: [], ids, listsOffenders: false };
  if (violation.comparison !== undefined) {
    const { requests: compared, places } = violation.comparison;
    const requests = compared.flatMap(({ call }) => findHandler(log.calls.find((step) => step.call.id === call)) ?? []);
    return { ...base, kind: compared.length > 1 ? "pair" : "data", requests, places, ids: new Set() };
  }

  const clientCalls = listClientCalls(violation, run);
  if (checker === "finally") {
    const badReads = clientCalls.slice(-BAD_READS_MAX).flatMap(listReads);
    const listsOffenders = violation.observed.endsWith("expected []");
    if (listsOffenders) for (const id of clientCalls.slice(-1).flatMap(listIds)) ids.add(id);
    return { ...base, kind: "data", badReads, listsOffenders };
  }

  const named = listNamedSteps(violation, log);
  if ((checker.startsWith("at-most-once") || checker === NO_REPEATED_WORK) && named.length > 1) {
    const steps = [named[0], named.at(-1)] as RequestStep[];
    return { ...base, kind: "twice", steps, requests: listOwners(steps, result) };
  }

  const reported = findReported(clientCalls, violation, ids);
  const steps = named.length === 0 && reported !== undefined ? [reported] : named;
  const hung = checker === "requests-end" ? findHungRequest(violation, log) : undefined;
  const requests = hung === undefined ? listOwners(steps, result) : [hung];
  const offending = steps.at(-1);
  const isFailure = FAILURE_RULES.test(checker) || (offending?.type === "call" && hasFailed(offending.call));
  if (isFailure)
    return { ...base, kind: "failure", steps, requests, ids: new Set(), error: findCrash(result, violation) };
  const badReads = steps.flatMap((step) => (step.type === "call" ? listReads(step) : []));
  return { ...base, kind: "data", steps, requests, badReads };
}

/** The ids in a violation's message, apart from times, exit codes, lines of code and the names of nodes. */
function listReportedIds({ message }: Violation, { nodes }: RunResult): Set<string> {
  const ids = new Set(findIdsIn(message.replace(/\b\d+\.\d{3} s\b|\bcode \d+|:\d+:\d+|\b\d+(ms|s|m)\b/g, "")));
  for (const { id } of nodes) ids.delete(id);
  return ids;
}

/** The calls that a client made before its violation; none if the violation is about a node. */
function listClientCalls({ nodes: [client = ""], time }: Violation, { result, log }: LoggedRun): CallStep[] {
  if (isMember(result, client)) return [];
  return log.calls.filter(
    (step) => step.node === client && step.time <= time && step.call.request.isHandshake !== true,
  );
}

/** The calls and printed lines whose records a violation names, in their order. */
function listNamedSteps(violation: Violation, log: RequestLog): RequestStep[] {
  const records = new Set([violation.record, ...(violation.related ?? [])]);
  const causes = violation.lines?.filter(({ isCause }) => isCause) ?? [];
  const calls = log.calls.filter(({ call }) =>
    [call.sent, call.effect, call.answered, call.returned, call.lost].some((one) => one && records.has(one.record)),
  );
  const points = log.points.filter(
    ({ record, node, time, point }) =>
      records.has(record) ||
      causes.some((line) => line.node === node && line.time === time && line.text === point.fields["text"]),
  );
  return [...calls, ...points].sort((a, b) => a.record - b.record);
}

/** The requests of nodes that made these steps. A client's call belongs to the request that served it. */
function listOwners(steps: readonly RequestStep[], result: RunResult): LoggedRequest[] {
  const owners = steps.flatMap((step) => {
    const request = isMember(result, step.node) || step.type === "point" ? step.request : step.served;
    return request !== undefined && isMember(result, request.node) ? request : [];
  });
  return [...new Set(owners)];
}

function findHungRequest({ nodes: [node = ""], record }: Violation, log: RequestLog): LoggedRequest | undefined {
  return log.requests.findLast((one) => one.node === node && one.kind === "request" && one.record <= record);
}

/** The call that a client complains about: it has just ended, or it has an id of the complaint. */
function findReported(calls: readonly CallStep[], { time }: Violation, ids: ReadonlySet<string>): CallStep | undefined {
  return findBest(calls.toReversed(), (step) => {
    const { returned, lost } = step.call;
    const age = time - Math.min(returned?.time ?? Infinity, lost?.time ?? Infinity);
    const hasId = listIds(step).some((id) => ids.has(id));
    const isRecent = age <= REACTION;
    if (age < 0 || (!isRecent && !hasId)) return 0;
    return addPoints([
      [isRecent, 4],
      [hasId, 3],
      [age === 0, 1],
      [returned !== undefined, 0.5],
    ]);
  });
}

/** The request that handled a call, behind any proxy that only passed it on. */
function findHandler(step: CallStep | undefined): LoggedRequest | undefined {
  const [only, ...others] = step?.served === undefined ? [] : listCalls(step.served);
  const isPassedOn = others.length === 0 && only?.call.request.operation === step?.call.request.operation;
  return (isPassedOn && only !== undefined ? findHandler(only) : undefined) ?? step?.served;
}

/** The reads of a call, also those that a service made for it. */
function listReads(step: CallStep): DataAccess[] {
  const inner = step.served === undefined ? [] : listCalls(step.served).flatMap(listReads);
  return [...listAccesses(step).filter(({ mode }) => mode === "read"), ...inner];
}
