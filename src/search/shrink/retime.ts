// Takes faults and time out of a failed run, and fits the rest of its scenario to what remains.
//
//   before   |-- load ----[ kill ]------[ cut  [ crash ] ]---✗------------------|
//   the cut        ^^^^^^^^^^^^^^^^^^^^^
//   after    |-- l[ cut  [ crash ] ]---✗------------------|
//
// The faults that remain were written for the run that the others shaped:
//
//   - They follow other faults. Where that link would cross the cut, they get the time and the nodes that they had.
//   - They count calls from the start of the run. Without an earlier outage, the 24th call comes seconds earlier, so they count from a time.
//   - They name nodes. Without an earlier failover, the node that they name is not the leader, so the names can be exchanged.
//
// What is left is chance: every latency after the change is another draw. The caller therefore tries one change with several timings.
import { createNodeNames } from "../../lab/scenario/check-calls.ts";
import { dropFaults, pinFault, renameEnds } from "../../lab/scenario/drop-faults.ts";
import type { FaultInput, ScenarioInput } from "../../lab/scenario/model.ts";
import { isStartOrder } from "../../lab/scenario/start-order.ts";
import { findFollowed } from "../../sim/faults/relations.ts";
import { isAtCall, parseSign, readAtCall, type AtCall } from "../../sim/faults/trigger.ts";
import { formatDuration, MS, parseDuration, roundUp } from "../../text/units.ts";
import type { Micros } from "../../trace/record.ts";
import { HISTORY_MIN, withFaults } from "./candidates.ts";
import { findLoadEnd, type Course } from "./course.ts";

export interface Span {
  readonly from: Micros;
  readonly to: Micros;
}

export interface Change {
  readonly removed: readonly FaultInput[];
  /** The time that is taken out. A fault that reaches into it gets shorter. */
  readonly cut?: Span | undefined;
}

export interface Timing {
  /** Delays all faults, so that they meet timers and requests in other phases. */
  readonly delay?: Micros;
  /** A fault that counts its calls from a time lets so many pass. The first call after a pause is a prepare, and never a commit. */
  readonly skippedCalls?: number;
  /** Gives the faults after the change other nodes. */
  readonly rename?: ((node: string) => string) | undefined;
  /** The ids of the faults that the user wrote, which stay as they are. */
  readonly written?: readonly string[];
}

export interface Retimed {
  readonly input: ScenarioInput;
  /** A run that has not failed by then passes. Absent if only its end can tell. */
  readonly deadline: Micros | undefined;
}

/** A call is counted when it begins, which is this much before a fault at its answer starts. */
const CALL_LEAD: Micros = 50 * MS;
/** With another timing, a failure may come later by a quarter of its time, within these bounds. */
const GRACE = { share: 1 / 4, min: 3_000 * MS, max: 10_000 * MS };

/** The time by which a failure that came at this moment is due with any timing. */
export function findDueTime(failedAt: Micros): Micros {
  return roundUp(failedAt + Math.min(GRACE.max, Math.max(GRACE.min, failedAt * GRACE.share)), 100 * MS);
}

/** The first moment at which the run differs. */
export function findChangeTime({ removed, cut }: Change, { of }: Course): Micros {
  return Math.min(cut?.from ?? Infinity, ...removed.flatMap((fault) => (of(fault).hadEffect ? of(fault).from : [])));
}

/** @param course  Of the run of `input`. */
export function retime(input: ScenarioInput, course: Course, change: Change & Timing): Retimed {
  const { removed, cut, delay = 0, skippedCalls = 0, rename, written = [] } = change;
  const { of, run } = course;
  const { faults = [] } = input;
  const startsAt = Math.min(course.readyAt, ...faults.flatMap((fault) => (isMovable(fault) ? of(fault).from : [])));
  const move = (time: Micros): Micros => {
    const lost = cut === undefined ? 0 : Math.max(0, Math.min(time, cut.to) - cut.from);
    return time - lost + (time >= startsAt ? delay : 0);
  };
  const changedAt = findChangeTime(change, course);

  function isMovable(fault: FaultInput): boolean {
    return !isStartOrder(fault) && !written.includes(fault.id ?? "") && of(fault).from >= 0;
  }

  const refit = (fault: FaultInput): FaultInput => {
    if (!isMovable(fault)) return fault;
    const { from, to } = of(fault);
    const isAfterChange = from >= changedAt;
    const placed = cut !== undefined && from < cut.to && to > cut.from ? clip(fault) : shift(unlink(fault));
    return rename !== undefined && (isAfterChange || to > changedAt) ? renameNodes(placed, rename) : placed;

    function shift(own: FaultInput): FaultInput {
      const isAsBefore = !isAfterChange && delay === 0;
      return isAsBefore || findFollowed(own) !== undefined ? own : moveFault(own, course, { move, skippedCalls });
    }
  };

  const clip = (fault: FaultInput): FaultInput => {
    const { from, to } = of(fault);
    const { until: _, ...pinned } = pinFault(fault, run) ?? fault;
    const lasts = fault.for !== undefined || fault.until !== undefined;
    const length = lasts && { for: formatDuration(Math.max(MS, roundUp(move(to) - move(from), MS))) };
    return moveFault({ ...pinned, ...length }, course, { move, skippedCalls });
  };

  /** Loosens a fault from those on the other side of the cut. */
  const unlink = (fault: FaultInput): FaultInput => {
    if (cut === undefined) return fault;
    const isAfter = of(fault).from >= cut.to;
    const isAcross = (id: string): boolean => {
      const other = faults.find((own) => own.id === id);
      return other !== undefined && (isAfter ? of(other).from < cut.to : of(other).to > cut.from);
    };
    return pinFault(fault, run, isAcross) ?? fault;
  };

  const ids = removed.map(({ id }) => id);
  const kept = dropFaults(faults, ids, { run }).map(refit);
  const due = course.isSeenInLoad ? findDueTime(move(course.failedAt)) : undefined;
  const moved = cut === undefined && delay === 0 ? input : moveLoad(input, move);
  return { input: withFaults(moved, kept), deadline: course.hasEndedEarly ? due : undefined };
}

/** Ends the load and the faults when the failure is due. Up to the failure, the run stays the same. */
export function endWhenDue(input: ScenarioInput, course: Course): ScenarioInput {
  const { of, failedAt, isSeenInLoad } = course;
  const end = findLoadEnd(input);
  const [least, most] = input.explore?.tail ?? [];
  if (!isSeenInLoad && end !== undefined && least !== undefined && most !== undefined) {
    // A run without faults has no tail, and would have all the load that the generator has left room for.
    const waits = (parseDuration(least) ?? 0) + (parseDuration(most) ?? 0);
    const latest = findDueTime(Math.max(0, ...(input.faults ?? []).map((fault) => of(fault).to)) + waits);
    return moveLoad(input, (time) => Math.min(time, latest));
  }
  const due = findDueTime(failedAt);
  if (!isSeenInLoad || end === undefined || end <= due) return input;
  const faults = (input.faults ?? []).map((fault): FaultInput => {
    const { from, to } = of(fault);
    const { until: _, ...rest } = fault;
    const isActive = from >= 0 && from < to && to > failedAt && !isStartOrder(fault);
    const length = Math.max(MS, roundUp(Math.min(to, due) - from, MS));
    return isActive ? { ...rest, for: formatDuration(length) } : fault;
  });
  const shorter = moveLoad({ ...input, faults }, (time) => (time <= due ? time : Math.max(due, time - end + due)));
  if (least === undefined || most === undefined) return shorter;
  // Without the later faults, a tail would end the load before the failure.
  const wait = failedAt - Math.max(0, ...faults.map((fault) => Math.min(of(fault).to, failedAt)));
  const tail = formatDuration(Math.max(parseDuration(least) ?? 0, roundUp(wait + GRACE.min, 100 * MS)));
  return { ...shorter, explore: { ...shorter.explore, tail: [tail, most] } };
}

type Move = (time: Micros) => Micros;

function moveLoad(input: ScenarioInput, move: Move): ScenarioInput {
  const moveText = (text: string, least = 0): string => {
    const time = parseDuration(text) ?? 0;
    return move(time) === time ? text : formatDuration(Math.max(Math.min(time, least), roundUp(move(time), MS)));
  };
  const moveSpan = <Own extends { from?: string | undefined; until?: string | undefined }>(span: Own): Own => ({
    ...span,
    ...(span.from !== undefined && { from: moveText(span.from) }),
    ...(span.until !== undefined && { until: moveText(span.until, HISTORY_MIN) }),
  });
  const { duration, explore } = input;
  const workload = input.workload?.map((entry) => ({
    ...moveSpan(entry),
    ...(entry.probes !== undefined && { probes: moveSpan(entry.probes) }),
    ...(entry.audit !== undefined && { audit: moveSpan(entry.audit) }),
  }));
  const [opens, closes] = explore?.window ?? [];
  return {
    ...input,
    ...(workload && { workload }),
    ...(duration !== undefined && { duration: moveText(duration, HISTORY_MIN) }),
    // The final reads wait for the end of the window.
    ...(opens !== undefined &&
      closes !== undefined && { explore: { ...explore, window: [moveText(opens), moveText(closes, HISTORY_MIN)] } }),
  };
}

/** For a fault that follows no other one. Its start then no longer depends on the run before it. */
function moveFault(
  fault: FaultInput,
  course: Course,
  { move, skippedCalls }: { readonly move: Move; readonly skippedCalls: number },
): FaultInput {
  const { at, until, since } = fault;
  const { from } = course.of(fault);
  const hasOrigin = since === "served" || since === "ready";
  const origin = hasOrigin ? (course.run.faults.find(({ id }) => id === fault.id)?.origin ?? 0) : 0;
  const format = (time: Micros): string => formatDuration(Math.max(0, roundUp(move(time) - origin, MS)));
  const end = typeof until === "string" ? parseDuration(until) : undefined;
  const moved = { ...fault, ...(end !== undefined && { until: format(origin + end) }) };
  if (at === undefined) return hasOrigin ? moved : { ...moved, since: format(Math.max(0, from - MS)) };
  if (!isAtCall(at)) return { ...moved, at: format(from) };
  if (parseSign(readAtCall(at).text) !== undefined)
    return { ...moved, at: { ...at, since: format(origin + (parseDuration(at.since ?? "") ?? 0)) } };
  // The first of its kind is a rare step, which a time could only miss.
  if (at.nth === undefined && at.since === undefined) return moved;
  const { nth: _, ...call } = forAnyClient(at, course);
  const wait = Math.max(MS, Math.floor((move(from) - origin - CALL_LEAD) / MS) * MS);
  return { ...moved, at: { ...call, since: formatDuration(wait), ...(skippedCalls > 0 && { nth: skippedCalls + 1 }) } };
}

/** The client that made the call may be at another node now. */
function forAnyClient(at: AtCall, { scenario }: Course): AtCall {
  const names = createNodeNames(scenario);
  return renameEnds(at, (name) => (scenario.nodeList.clientIds.includes(name) ? (names(name)[1] ?? name) : name));
}

function renameNodes(fault: FaultInput, rename: (name: string) => string): FaultInput {
  const visit = (value: unknown): unknown => {
    if (typeof value === "string") return rename(value);
    if (Array.isArray(value)) return value.map(visit);
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, visit(inner)]));
  };
  const { id, kind, at } = fault;
  return { ...(visit(fault) as object), id, kind, ...(isAtCall(at) && { at: renameEnds(at, rename) }) } as FaultInput;
}
