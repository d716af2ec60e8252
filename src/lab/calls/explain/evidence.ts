// The requests that a violation and the faults of its run point at.
import { findIds } from "../../../trace/calls/overlap.ts";
import { findError } from "../../../trace/findings.ts";
import type { FaultOrigin, Origins } from "../../../trace/origins.ts";
import type { Micros, RecordId } from "../../../trace/record.ts";
import type { FaultOutcome, RunResult } from "../../../trace/result.ts";
import type { Verdict, Violation } from "../../../trace/verdict.ts";
import type { CallStep, Request, RequestLog, RequestStep } from "../request-log.ts";

/** A fault that acted, and the step and request that it met. */
export interface FaultHit {
  readonly fault: FaultOutcome;
  /** Its line in the story, without the call. */
  readonly sentence: string;
  readonly record: RecordId;
  readonly origin: FaultOrigin | undefined;
  /** The call at which it started, if that left its process. */
  readonly call: CallStep | undefined;
  readonly requests: readonly Request[];
}

export interface Evidence {
  readonly verdict: Verdict;
  readonly violation: Violation;
  readonly log: RequestLog;
  /** Requests of the nodes. A client's own work is no request. */
  readonly requests: readonly Request[];
  /** Steps that the violation names by their records, the offending one last. */
  readonly namedSteps: readonly RequestStep[];
  /** Ids and values in the violation's own words. */
  readonly words: ReadonlySet<string>;
  readonly hits: readonly FaultHit[];
}

/** Faults beyond these are weather: a run that was not shrunk. */
const HITS_MAX = 12;

/** @returns `undefined` for a run that broke no rule. */
export function gatherEvidence(result: RunResult, log: RequestLog, origins: Origins): Evidence | undefined {
  const verdict = findFirstViolated(result);
  const violation = verdict?.violation;
  if (verdict === undefined || violation === undefined) return undefined;
  const members = new Set(result.nodes.flatMap(({ id, role }) => (role === "node" ? id : [])));
  const requests = log.requests.filter(({ node }) => members.has(node));
  const records = new Set([violation.record, ...(violation.related ?? [])]);
  const namedSteps = [
    ...log.calls.filter(({ call }) =>
      [call.sent, call.effect, call.answered, call.returned].some((one) => one && records.has(one.record)),
    ),
    ...log.points.filter(({ record }) => records.has(record)),
  ].sort((a, b) => a.record - b.record);
  const acted = result.faults.filter(({ touched, startedAt }) => touched > 0 && startedAt <= violation.time);
  const hits = acted.slice(-HITS_MAX).map((fault) => describeHit(fault, { result, log, origins, members }));
  return { verdict, violation, log, requests, namedSteps, words: listWords(result, violation), hits };
}

/** A broken rule about data says more than the crash beside it. */
function findFirstViolated(result: RunResult): Verdict | undefined {
  const isCrash = ({ violation }: Verdict): number =>
    Number(
      violation !== undefined &&
        findError(result, violation) !== undefined &&
        violation.nodes.every((id) => result.nodes.some((node) => node.id === id && node.role === "node")),
    );
  return result.verdicts
    .filter(({ violation }) => violation !== undefined)
    .sort((a, b) => isCrash(a) - isCrash(b) || (a.violation?.time ?? 0) - (b.violation?.time ?? 0))[0];
}

function listWords({ nodes }: RunResult, { message }: Violation): Set<string> {
  const names = new Set(nodes.map(({ id }) => id));
  const text = message.replace(/\b\d+\.\d{3} s\b|\bcode \d+|:\d+:\d+/g, "");
  // A small number is a count as often as an id.
  return new Set(findIds(text).filter((word) => !names.has(word) && !/^\d{1,3}$/.test(word)));
}

interface Run {
  readonly result: RunResult;
  readonly log: RequestLog;
  readonly origins: Origins;
  readonly members: ReadonlySet<string>;
}

function describeHit(fault: FaultOutcome, { result, log, origins, members }: Run): FaultHit {
  const origin = origins.faults.find((one) => one.fault === fault.id);
  const own = origin?.task === undefined ? undefined : log.requests[origin.task];
  const call =
    origin && findCall(own?.steps ?? log.calls.filter(({ request }) => request === undefined), origin, fault);
  const line = result.story.find(({ time, since }) => time === fault.startedAt && since < 0);
  const sentence = (line?.text ?? `The fault ${fault.id} starts.`).replace(
    /, (right before|right after|when) .*$/s,
    ".",
  );
  const nodes = fault.groups.flat();
  const onCall = [own, call?.served].filter((one) => one !== undefined && members.has(one.node)) as Request[];
  // The end that the fault acted on comes first.
  onCall.sort((a, b) => Number(nodes.includes(b.node)) - Number(nodes.includes(a.node)));
  const requests =
    onCall.length > 0 ? onCall : log.requests.filter((one) => members.has(one.node) && meets(one, fault));
  return { fault, sentence, record: line?.record ?? -1, origin, call, requests: requests.slice(0, 2) };
}

/** The call with the fault's text that was made at its start. */
function findCall(
  steps: readonly RequestStep[],
  { text }: FaultOrigin,
  { startedAt, spec }: FaultOutcome,
): CallStep | undefined {
  const same = steps.filter(
    (step): step is CallStep =>
      step.type === "call" && (step.call.request.summary ?? step.call.request.operation) === text,
  );
  const { at } = spec as { readonly at?: { readonly before?: string } };
  if (at?.before === undefined) return same.findLast(({ time }) => time <= startedAt);
  return same.find(({ time }) => time >= startedAt);
}

/** True if a request was under way on a node of the fault, or waited for one, while the fault acted. */
function meets(request: Request, { groups, startedAt, stoppedAt }: FaultOutcome): boolean {
  const nodes = groups.flat();
  const isThere =
    nodes.includes(request.node) || request.steps.some((step) => step.type === "call" && nodes.includes(step.call.to));
  const until = stoppedAt < 0 ? Infinity : stoppedAt;
  return isThere && request.kind !== "start" && request.time <= until && findEnd(request) >= startedAt;
}

/** The time of a request's answer, or of its last step. */
export function findEnd({ inbound, steps, time }: Request): Micros {
  const ends = steps.map((step) =>
    step.type === "call" ? (step.call.returned ?? step.call.lost ?? step).time : step.time,
  );
  return Math.max(time, (inbound?.call.answered ?? inbound?.call.lost)?.time ?? 0, ends.at(-1) ?? 0);
}

export function listCalls({ steps }: Request): CallStep[] {
  return steps.filter((step): step is CallStep => step.type === "call" && step.call.request.isHandshake !== true);
}

/** True if a request, or one of its calls, has an id that the violation names. */
export function namesWord(request: Request, { words }: Evidence): boolean {
  const calls = [...(request.inbound === undefined ? [] : [request.inbound]), ...listCalls(request)];
  return words.size > 0 && calls.some((step) => callNamesWord(step, words));
}

export function callNamesWord({ call: { request } }: CallStep, words: ReadonlySet<string>): boolean {
  return findIds(request.field?.("") ?? request.operation).some((id) => words.has(id));
}
