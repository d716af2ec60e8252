// The faults of a run, and the calls and requests that they hit.
import { isForcedEnd } from "../trace/process-ends.ts";
import type { FaultOrigin, Origins } from "../trace/origins.ts";
import type { Micros, RecordId, StateRecord } from "../trace/record.ts";
import type { FaultOutcome, RunResult } from "../results/result.ts";
import type { CallStep, LoggedRequest, RequestLog } from "./request-log.ts";
import { findEnd } from "./requests.ts";

export interface FaultHit {
  readonly fault: FaultOutcome;
  readonly sentence: string;
  readonly record: RecordId;
  readonly origin: FaultOrigin | undefined;
  /** True if it started before the step of its origin. */
  readonly isBefore: boolean;
  /** The call at which it started, if that left its process. */
  readonly call: CallStep | undefined;
  /** The request at whose step it started. */
  readonly request: LoggedRequest | undefined;
  /** Set if it ended the process of a diagnosed request. The letter of that request completes `text`. */
  readonly interruption?: { readonly request: LoggedRequest; readonly end: StateRecord; readonly text: string };
}

/** A run with more faults was not shrunk, and its early faults say little. */
const HITS_MAX = 12;

/** The last faults that acted before a moment, apart from those that the failure does not need. */
export function listHits(run: { result: RunResult; log: RequestLog; origins: Origins }, until: Micros): FaultHit[] {
  const { result, log, origins } = run;
  const acted = result.faults.filter(
    ({ touched, startedAt, isNeeded }) => touched > 0 && isNeeded !== false && startedAt >= 0 && startedAt <= until,
  );
  return acted.slice(-HITS_MAX).map((fault) => {
    const origin = origins.faults.find((one) => one.fault === fault.id);
    const request = log.requests[origin?.task ?? -1];
    const record = log.faultStarts.get(fault.id) ?? -1;
    const sentence = describeStart(fault, run);
    const isBefore = (fault.spec as { readonly at?: { readonly before?: string } }).at?.before !== undefined;
    const same = log.calls.filter(
      (step) =>
        origin !== undefined &&
        step.request === request &&
        (step.call.request.summary ?? step.call.request.operation) === origin.text,
    );
    const call = isBefore
      ? same.find(({ time }) => time >= fault.startedAt)
      : same.findLast(({ time }) => time <= fault.startedAt);
    return { fault, sentence, record, origin, isBefore, call, request };
  });
}

/** The first sentence of a fault's line in the story, without the call and the full stop. */
export function describeStart({ id }: FaultOutcome, { result, log }: { result: RunResult; log: RequestLog }): string {
  const line = result.story.find(({ record }) => record === log.faultStarts.get(id))?.text ?? `The fault ${id} starts`;
  return line.replace(/(, (right before|right after|when) |; clients |\. |\.$).*/s, "");
}

/** True if the fault started at a step of the request, or at the call that the request answers. */
export function isAimedAt({ request: own, call }: FaultHit, request: LoggedRequest): boolean {
  return own === request || call?.served === request;
}

/** True if a request was under way on a node of the fault, or called one, while the fault acted. */
export function isDuring(hit: FaultHit, request: LoggedRequest): boolean {
  if (isAimedAt(hit, request) || hit.interruption?.request === request) return true;
  const { groups, startedAt, stoppedAt } = hit.fault;
  if (request.time > (stoppedAt < 0 ? Infinity : stoppedAt)) return false;
  const { inbound, node, steps } = request;
  const nodes = groups.flat();
  const peers = [inbound?.node, ...steps.map((step) => (step.type === "call" ? step.call.to : node))];
  const isThere = nodes.includes(node) || peers.some((peer) => nodes.length === 1 && nodes[0] === peer);
  if (!isThere) return false;
  if (findEnd(request) >= startedAt) return true;
  // The request has ended, but its caller still waits for the answer.
  if (inbound === undefined || inbound.call.returned !== undefined) return false;
  return (inbound.call.lost?.time ?? Infinity) >= startedAt;
}

/** A job that sleeps or computes has no open call, so only its `await` shows that it was under way when a fault ended its process. */
export function addInterruption(
  hit: FaultHit,
  requests: readonly LoggedRequest[],
  { result, log, origins }: { result: RunResult; log: RequestLog; origins: Origins },
): FaultHit {
  if (requests.some((request) => isAimedAt(hit, request))) return hit;
  for (const request of requests) {
    const { node, kind } = request;
    const end = log.processEnds.find(({ state }) => state.node === node && state.id > request.record);
    if (end?.fault !== hit.fault.id) continue;
    const { time, fields } = end.state;
    const isWaiting = origins.waits?.some(
      ({ task = -1, since, until = Infinity }) => log.requests[task] === request && since <= time && until >= time,
    );
    // Without that evidence, the end still lies between this work and the next that the diagnosis has.
    const isBetween = request.inbound === undefined && requests.some(({ record }) => record > end.state.id);
    if (isWaiting !== true && !isBetween) continue;
    const { stopSignal = "SIGTERM" } = result.nodes.find(({ id }) => id === node) ?? {};
    const ofStop = isForcedEnd(fields) ? "SIGKILL, at the end of its grace period," : stopSignal;
    const cause = fields["reason"] === "crash" ? "A power loss" : fields["reason"] === "kill" ? "SIGKILL" : ofStop;
    const text = `${cause} ends ${node} ${isWaiting === true ? "during" : "after the last step of"} ${kind === "job" || kind === "request" ? kind : "task"}`;
    return { ...hit, interruption: { request, end: end.state, text } };
  }
  return hit;
}
