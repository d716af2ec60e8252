// The lines of the story about a service: a slow start, and for each fault its locks, its first error, and the return of its work.
import { isRecent } from "../../service/regular/normal.ts";
import type { Span } from "../../service/regular/tally.ts";
import type { Micros } from "../../trace/record.ts";
import type { StoryLine } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import { formatRounded, plural } from "../../text/words.ts";
import { formatLength } from "../diagnosis.ts";
import { readActivity, type Activity } from "./activity.ts";
import { nameLock, type LockWait } from "./lock-periods.ts";
import type { RecordedRun } from "./service-run.ts";
import { describeAnswer, isSlow, listPauses, overlaps, type Attempt, type WorkSeries } from "./work-series.ts";

/** A shorter start or wait is not worth a line. */
const NOTABLE: Micros = 1_000_000;
const STARTS_MAX = 3;
const FAULT_GROUPS_MAX = 6;
/** With this many lines about them, our components have told a group of faults themselves. */
const COMPONENT_LINES = 2;

type Line = Pick<StoryLine, "time" | "record" | "text">;

/** Faults that overlap. */
interface FaultGroup extends Span {
  readonly targets: readonly string[];
  /** The start of the next one, or the end of the run. */
  readonly until: Micros;
}

/** The story of a run with the reactions of its services. */
export function tellReactions(run: RecordedRun): readonly StoryLine[] {
  const { story } = run.result;
  const activity = readActivity(run);
  if (activity === undefined) return story;
  const isTold = ({ from, until }: FaultGroup): boolean =>
    story.filter(({ time, component }) => component && time >= from && time < until).length >= COMPONENT_LINES;
  const faultGroups = listFaultGroups(activity).filter((faultGroup) => !isTold(faultGroup));
  const reactions = faultGroups.slice(0, FAULT_GROUPS_MAX).flatMap((faultGroup) => {
    const trouble = findTrouble(activity, faultGroup);
    return [
      ...tellLock(activity, faultGroup),
      ...tellFirstError(activity, faultGroup, trouble),
      ...tellWork(activity, faultGroup, trouble),
    ];
  });
  const lines = new Map(story.map((line, i) => [`${i}`, line]));
  for (const { time, record, text } of [...tellStart(activity), ...reactions]) {
    if (story.some((line) => line.time === time && line.text === text)) continue;
    const fault = activity.faults.findLast(({ from, to }) => from + 1_000 <= time && time < to);
    lines.set(`${time} ${text}`, {
      time,
      since: fault === undefined ? -1 : time - fault.from,
      text,
      limit: "",
      record,
    });
  }
  return [...lines.values()].sort((a, b) => a.time - b.time);
}

function listFaultGroups({ faults, endTime }: Activity): FaultGroup[] {
  const joined: { from: Micros; to: Micros; targets: string[] }[] = [];
  for (const { from, to, groups } of faults) {
    const last = joined.at(-1);
    // A fault without an end, such as a step of a clock, would swallow all later ones.
    if (last === undefined || from > last.to || (last.to >= endTime && from > last.from))
      joined.push({ from, to, targets: groups.flat() });
    else {
      last.to = Math.max(last.to, to);
      last.targets.push(...groups.flat());
    }
  }
  return joined.map((faultGroup, i) => ({ ...faultGroup, until: joined[i + 1]?.from ?? endTime }));
}

function tellStart(activity: Activity): Line[] {
  const starts = activity.services.flatMap((node) => {
    const lifetimes = activity.lifetimesOf(node);
    const { from = 0 } = lifetimes[0] ?? {};
    const { readyAt = 0, start } = lifetimes.find((one) => one.readyAt !== undefined) ?? {};
    return start !== undefined && readyAt - from >= NOTABLE ? { node, from, readyAt, start } : [];
  });
  return starts.slice(0, STARTS_MAX).flatMap(({ node, from, readyAt, start }) => {
    const wait = findLongest(activity.waits.filter((one) => one.node === node && one.lease && one.to <= readyAt));
    const text = `${node} is ready, ${formatLength(readyAt - from)} after its first start.`;
    return [...(wait ? [describeWait(wait, activity)] : []), { time: readyAt, record: start.id, text }];
  });
}

function findLongest(waits: readonly LockWait[]): LockWait | undefined {
  return waits.filter(({ from, to }) => to - from >= NOTABLE).sort((a, b) => b.to - b.from - (a.to - a.from))[0];
}

function tellLock(activity: Activity, faultGroup: FaultGroup): Line[] {
  const affected = activity.waits.flatMap((wait) => {
    const steps = wait.steps.filter(({ time }) => wait.isBlocked || time >= faultGroup.from);
    const isHit = wait.holder !== wait.node && faultGroup.targets.includes(wait.holder ?? "");
    const wasHeld = (wait.lease?.granted.time ?? 0) <= faultGroup.from && wait.from < faultGroup.until;
    if (!isHit || !wasHeld || wait.to < faultGroup.from || steps[0] === undefined) return [];
    if (wait.isBlocked) return overlaps(wait, faultGroup) ? wait : [];
    return { ...wait, steps, from: steps[0].time };
  });
  const wait = findLongest(affected);
  if (wait === undefined) return [];
  const { lease } = wait;
  if (lease === undefined) return [describeWait(wait, activity)];
  const text = `${lease.node} holds ${nameLock(lease, activity)} at that moment.`;
  return [{ time: faultGroup.from, record: lease.granted.record, text }, describeWait(wait, activity)];
}

function describeWait({ node, from, to, holder, lease, steps, isBlocked }: LockWait, activity: Activity): Line {
  const lock = nameLock(lease, activity);
  const action = isBlocked
    ? `waits ${formatLength(to - from)} for ${lock}`
    : `finds ${lock} busy ${plural(steps.length, "time")} in ${formatLength(to - from)}`;
  const held = lease === undefined ? "holds it" : `has held it since ${formatSeconds(lease.granted.time)}`;
  return {
    time: from,
    record: steps[0]?.record ?? -1,
    text: `${node} ${action}${holder ? `; ${holder} ${held}` : ""}.`,
  };
}

interface Trouble {
  readonly work: WorkSeries;
  readonly attempt: Attempt;
}

/** The first call of a service that failed or hung, of a kind that had not done so before the faults. Clients tell their own failures. */
function findTrouble({ work: all, faults }: Activity, faultGroup: FaultGroup): Trouble | undefined {
  const troubles = all.flatMap((work) => {
    const bad = work.attempts.filter((one) => one.outcome === "failed" || (isSlow(one, work) && !mayWait(one)));
    if (work.type === "request" || bad.some(({ end }) => end < (faults[0]?.from ?? 0))) return [];
    const attempt = bad.find(({ time, end }) => end >= faultGroup.from && time <= faultGroup.to + (work.gapMax ?? 0));
    return attempt === undefined || attempt.time >= faultGroup.until ? [] : { work, attempt };
  });
  const showsAt = ({ work, attempt }: Trouble): Micros => (isSlow(attempt, work) ? attempt.time : attempt.end);
  return troubles.sort((a, b) => showsAt(a) - showsAt(b))[0];
}

function mayWait({ step }: Attempt): boolean {
  return step?.call.waited !== undefined || step?.call.request.mayWait === true;
}

function tellFirstError(activity: Activity, { from, until }: FaultGroup, trouble: Trouble | undefined): Line[] {
  const { errors, faults } = activity;
  const usual = new Set(errors.flatMap(({ time, shape }) => (time < (faults[0]?.from ?? 0) ? shape : [])));
  const error = errors.find(({ time, shape }) => time >= from && time < until && !usual.has(shape));
  // The story quotes the error of which a process dies.
  const isFatal = error !== undefined && activity.findLifetime(error.node, error.time)?.end?.time === error.time;
  const printed = error === undefined || isFatal ? [] : [{ ...error, text: `${error.node} prints "${error.text}".` }];
  if (trouble === undefined) return printed;
  const { work, attempt } = trouble;
  const { node, peer, time, end, record } = attempt;
  const subject = `${node}'s ${work.label} to ${peer}`;
  if (isSlow(attempt, work))
    return [
      { time: Math.max(from, time), record, text: `${subject} gets no answer for ${formatLength(end - time)}.` },
      ...printed,
    ];
  if (printed.length > 0 || activity.findLifetime(node, time)?.end?.time === end) return printed;
  return [{ time: end, record, text: `${subject} gets ${describeAnswer(attempt, activity)}.` }];
}

/** The most telling work that came back after a pause, or else the node that had the trouble; and work that did not come back. */
function tellWork(activity: Activity, faultGroup: FaultGroup, trouble: Trouble | undefined): Line[] {
  const { endTime, loadEnd } = activity;
  const pauses = activity.work.flatMap((work) => {
    const pause = work.isOfLock ? undefined : listPauses(work, loadEnd).find((one) => overlaps(one, faultGroup));
    // Work that had ended before the fault is no reaction to it.
    const wasDue = pause !== undefined && isRecent({ last: pause.from }, work.gapMax ?? 0, faultGroup.from);
    return wasDue ? { work, ...pause } : [];
  });
  const back = pauses.find(({ next }) => next !== undefined && next.end <= faultGroup.until);
  const gone = pauses.find(({ next, work }) => next === undefined && (back === undefined || work.type !== "read"));
  const lines = tellMove(activity, faultGroup);
  if (back?.next !== undefined && lines.length === 0) {
    const { next, work, from } = back;
    const text = `${next.node} ${nameSuccess(work)} again${describeDelay(next, faultGroup)}.${describeOutage(activity, { from, to: next.end })}`;
    lines.push({ time: next.end, record: next.record, text });
  }
  if (gone !== undefined && loadEnd >= faultGroup.to) {
    const text = `No node ${nameSuccess(gone.work)} after ${formatSeconds(gone.from)}.${describeOutage(activity, { from: gone.from, to: endTime }, "at least ")}`;
    lines.push({ time: endTime, record: gone.last.record, text });
  }
  return lines.some(({ time }) => time >= faultGroup.to)
    ? lines
    : [...lines, ...tellReturn(activity, faultGroup, trouble)];
}

/**
 * A sentence with the measured downtime around a pause, which the table and the page show too. It is shorter than the pause, because
 * work is down only once it is due. Empty if the pause cost nothing.
 */
function describeOutage({ trace }: Activity, pause: Span, qualifier = ""): string {
  const { downtime = [], others = [] } = trace.annotations.outage ?? {};
  const outages = [downtime, ...others].map((ofWork) => ofWork.filter((outage) => overlaps(outage, pause)));
  const own = outages.find((ofWork) => ofWork.length > 0);
  if (own === undefined) return "";
  const length = own.reduce((sum, { from, to }) => sum + to - from, 0);
  const end = Math.max(...own.map(({ to }) => to));
  // The share of a replica that is still down is missing, unless the others work faster.
  const isLonger = formatRounded(end) !== formatRounded(Math.min(end, pause.to));
  const reason = isLonger ? `, because a part of this work is missing until ${formatSeconds(end)}` : "";
  return ` The outage lasts ${qualifier}${formatRounded(length)}${reason}.`;
}

function nameSuccess({ type, label }: WorkSeries): string {
  if (type === "message") return `${label.startsWith("messages from") ? "gets" : "sends"} ${label}`;
  return `${type === "request" ? "serves" : "completes"} ${label}`;
}

/** A replica that begins to do what another one did alone. */
function tellMove(activity: Activity, faultGroup: FaultGroup): Line[] {
  return activity.stints.flatMap((stints) => {
    const place = stints.findIndex(
      ({ node, from }, i) => from.time >= faultGroup.from && i > 0 && node !== stints[i - 1]?.node,
    );
    const stint = stints[place];
    const former = stints[place - 1];
    if (stint === undefined || former === undefined || stint.from.time >= faultGroup.until) return [];
    const { node, from } = stint;
    const work = activity.work.find(({ attempts }) => attempts.some(({ record }) => record === from.record));
    const { label = "the work" } = work ?? {};
    const text =
      former.to > from.time
        ? `${node} sends ${label} too, which ${former.node} had done alone.`
        : `${node} takes over ${label} from ${former.node}.${describeOutage(activity, { from: former.to, to: from.time })}`;
    return { ...from, text };
  });
}

/** Where the other nodes kept the work going: the next success of the one that had the trouble. */
function tellReturn({ work: all }: Activity, faultGroup: FaultGroup, trouble: Trouble | undefined): Line[] {
  if (trouble === undefined) return [];
  const { node, peer, end } = trouble.attempt;
  const isBack = (one: Attempt): boolean =>
    one.outcome === "ok" && one.node === node && one.peer === peer && one.end >= Math.max(end, faultGroup.to);
  const returns = all.flatMap((work) => work.attempts.find(isBack) ?? []);
  const [next] = returns.sort((a, b) => a.end - b.end);
  if (next === undefined || next.end > faultGroup.until) return [];
  const meanwhile = all
    .flatMap(({ attempts }) => attempts)
    .filter((one) => one.outcome === "ok" && one.node === node && one.peer === peer)
    .filter((one) => one.time > end && one.end < faultGroup.to);
  const delay = describeDelay(next, faultGroup);
  const text =
    meanwhile.length === 0
      ? `A call of ${node} to ${peer} succeeds again${delay}.`
      : `A call of ${node} to ${peer} succeeds${delay}. ${plural(meanwhile.length, "other")} had succeeded during the fault.`;
  return [{ time: next.end, record: next.record, text }];
}

function describeDelay({ end }: Attempt, { to }: FaultGroup): string {
  return end > to ? `, ${formatLength(end - to)} after the fault's end` : "";
}
