// What a stalled service does in place of its work.
import { isRecent } from "../../service/regular/normal.ts";
import { maskIds } from "../../trace/calls/call.ts";
import { Column, Kind, KIND_MASK } from "../../trace/column.ts";
import { describeEnd, isOwnEnd } from "../../trace/process-ends.ts";
import type { Micros } from "../../trace/record.ts";
import type { HeldLease } from "../../trace/tasks/lease.ts";
import { formatSeconds } from "../../text/units.ts";
import { listWords, plural } from "../../text/words.ts";
import { formatLine, isSameLine } from "../code-locations.ts";
import { formatLength } from "../diagnosis.ts";
import type { CallStep, LoggedRequest } from "../request-log.ts";
import { listCalls } from "../requests.ts";
import { ConnectionChanges } from "./connections.ts";
import { nameLock, type LockWait } from "./lock-periods.ts";
import type { ErrorLine } from "./service-run.ts";
import { formatPlace, listUsual, livesOn, placeAt, type Change, type Stall } from "./stall-facts.ts";
import { describeAnswer, type Attempt, type WorkSeries } from "./work-series.ts";
import { findLostLead } from "./second-leader.ts";
import { findBacklog, findKeptFailure } from "./unfinished.ts";

/** One or two failures after a fault are usual. */
const REPEATS_MIN = 3;
const CHANGES_MAX = 3;
const LISTED_MAX = 2;

/** What blocks the work. */
export function findObstacles(stall: Stall, connections = new ConnectionChanges(stall)): Change[] {
  const error = findRepeatedAnswer(stall, "failed") ?? findRepeatedLine(stall);
  const isStillAsked = error !== undefined || stall.stopped.some(({ type }) => type === "request");
  const obstacles = [
    findExit(stall),
    // A client that nobody uses any more has no reason to connect.
    connections.findUnanswered() ??
      connections.findLostStream() ??
      connections.findUnfinished() ??
      (isStillAsked ? connections.findGivenUp() : undefined),
    ...findKeptLock(stall),
    ...findLostLead(stall),
    error,
  ];
  return obstacles.filter((change) => change !== undefined).slice(0, CHANGES_MAX);
}

/** An obstacle says most. Refusals and silence follow from it, so they are told only without one. */
export function findChanges(stall: Stall): Change[] {
  const connections = new ConnectionChanges(stall);
  const obstacles = findObstacles(stall, connections);
  const leftovers = [findKeptFailure(stall), findBacklog(stall)].filter((change) => change !== undefined);
  if (obstacles.length > 0) return [...obstacles, ...leftovers].slice(0, CHANGES_MAX);
  const refusal = findRepeatedAnswer(stall, "refused") ?? findRepeatedAnswer(stall, "ok");
  const wait = findEndlessAwait(stall);
  const round = wait ?? findLastRound(stall);
  const silence = wait ? undefined : findSilence(stall, connections);
  const signs = [round, silence && silence.time >= (round?.time ?? 0) ? silence : undefined, refusal].filter(
    (change) => change !== undefined,
  );
  return [
    ...signs,
    ...leftovers.filter(({ record }) => record < 0 || signs.every((sign) => sign.record !== record)),
  ].slice(0, CHANGES_MAX);
}

function findExit({ activity, control, nodes, since, until }: Stall): Change | undefined {
  const ends = nodes.flatMap((node) =>
    control?.lifetimesOf(node).at(-1)?.end ? [] : (activity.findLifetime(node, until)?.end ?? []),
  );
  const end = ends
    .filter((one) => isOwnEnd(one) && one.time >= since && one.time <= until)
    .sort((a, b) => b.id - a.id)[0];
  if (end === undefined) return undefined;
  const { id: record, time, node } = end;
  const error = activity.errors.findLast((line) => line.node === node && line.time >= since && line.record < record);
  const how = activity
    .quote(describeEnd(end), 120)
    .replace(/^exited/, "exits")
    .replace(/^died/, "dies")
    .replace(/^ended/, "ends");
  const text = `${node} ${how}, and is not started again.${error ? ` Its last error was "${error.text}".` : ""}`;
  return { record, time, node, text, label: "exits", ...(error && { stack: error.stack }) };
}

/** A leader keeps its lock without faults too. So a lock counts only if it is usually released, or if its holder is gone or cut off. */
function findKeptLock(stall: Stall): Change[] {
  const { activity, control, nodes, healedAt, until } = stall;
  const { leases, calls } = activity.log;
  const lasting = activity.waits.filter(
    ({ node, from, to, isBlocked }) => nodes.includes(node) && from < until && to >= (isBlocked ? until : healedAt),
  );
  const holds = new Map(activity.holds.map((hold) => [hold.lease, hold]));
  const released = Map.groupBy(
    [...activity.holds, ...(control?.holds ?? [])].filter(({ lease }) => lease.released),
    ({ lease }) => lease.family,
  );
  for (const [granted, waits] of Map.groupBy(lasting, ({ lease }) => lease)) {
    const [first] = waits as [LockWait];
    if (granted === undefined) {
      if (!isRecent({ last: first.from }, 0, until)) return [describeWaits([first], undefined, stall)];
      continue;
    }
    if ((granted.next?.granted.time ?? Infinity) < until) continue;
    const lease = holds.has(granted) ? granted : (leases.findAnnounced(granted) ?? granted);
    const {
      node,
      granted: { time },
    } = lease;
    // An announced lease ends with its process, but its server keeps the lock until it expires.
    const expiry = (lease.renewed?.time ?? time) + (lease.ttl ?? Infinity);
    if ((lease.ended?.reason === "exited" ? expiry : (holds.get(lease)?.to ?? expiry)) < until) continue;
    const usual = released.get(lease.family)?.reduce((longest, { from, to }) => Math.max(longest, to - from), 0);
    const isOverdue = usual !== undefined && !isRecent({ last: time }, usual, until);
    const isCutOff = activity.faults.some(
      ({ from, to, groups }) => from < until && to >= until && groups[0]?.includes(node),
    );
    const isDead = !livesOn({ node, time }, stall);
    if (!(isOverdue || isDead || isCutOff)) continue;
    const grant = calls.find(({ call }) => call === granted.call);
    const text = `${node} gets ${nameLock(lease, activity)}${formatPlace(grant)}, and does not release it. ${describeKeeping(lease, stall)}`;
    const place = grant === undefined ? { ...lease.granted, node } : placeAt(grant);
    return [
      { ...place, text: text.trim(), label: "gets the lock", obstacle: "kept-lock", isAction: true },
      describeWaits(waits, lease, stall),
    ];
  }
  return [];
}

function describeKeeping({ exited, renewed, ttl, session, server, misuse }: HeldLease, { until }: Stall): string {
  if (misuse?.how === "wrong-connection")
    return `Its release at ${formatSeconds(misuse.time)} comes on another connection, and is refused.`;
  const lifetime = ttl === undefined ? "the lock has no expiry" : `the lock lasts ${formatLength(ttl)}`;
  const reason = session === undefined ? lifetime : `${server} keeps the lock with its connection`;
  if (exited !== undefined && exited.time <= until)
    return `That process ends at ${formatSeconds(exited.time)}, and ${reason}.`;
  return renewed === undefined
    ? `The process runs on, and ${reason}.`
    : `It keeps renewing it, last at ${formatSeconds(renewed.time)}.`;
}

function describeWaits(
  waits: readonly LockWait[],
  lease: HeldLease | undefined,
  { activity, since, until }: Stall,
): Change {
  const [{ holder = "another connection", isBlocked, from, steps: own }] = waits as [LockWait];
  const steps = waits.flatMap((wait) => wait.steps).filter(({ time }) => time >= since && time <= until);
  const step = (steps.sort((a, b) => a.record - b.record)[0] ?? own[0]) as CallStep;
  const nodes = [...new Set(waits.map(({ node }) => node))].sort();
  const lock = nameLock(lease, activity);
  const text = isBlocked
    ? `${step.node} waits${formatPlace(step)} for ${lock} that ${holder} holds, and still does ${formatLength(until - from)} later.`
    : `From here on, ${listWords(nodes)} ${nodes.length > 1 ? "find" : "finds"} ${lock} busy ${plural(steps.length, "time")}.`;
  const label = isBlocked ? "waits for the lock" : "finds the lock busy";
  return { ...placeAt(step), text, label, obstacle: "kept-lock", isAction: true };
}

/** A kind of call that now always gets one answer, unlike without faults. A request of a client only shows the symptom. */
function findRepeatedAnswer(stall: Stall, outcome: Attempt["outcome"]): Change | undefined {
  const { activity, control, nodes, since, healedAt, until, stopped } = stall;
  const neverBegun = control?.work.filter(({ id }) => !stall.work.some((own) => own.id === id)) ?? [];
  const missing = [...stopped, ...neverBegun];
  const shapeOf = (attempt: Attempt): string => {
    const text = attempt.step?.call.answered?.text ?? "";
    return `${attempt.outcome} ${attempt.outcome === "failed" ? text.replace(/\d{4,}|(?<=\D)\d+/g, "#") : text}`;
  };
  for (const work of stall.work.filter(({ type }) => type !== "request" && type !== "message")) {
    const ended = work.attempts.filter((one) => nodes.includes(one.node) && isDecidedBy(one, until));
    const last = ended.at(-1);
    if (last?.outcome !== outcome || last.time < healedAt) continue;
    const isSame = (one: Attempt): boolean => shapeOf(one) === shapeOf(last);
    const repeats = ended.slice(ended.findLastIndex((one) => !isSame(one) || one.end < since) + 1);
    const step = repeats[0]?.step;
    if (step === undefined || repeats.length < REPEATS_MIN) continue;
    const usual = control ? listUsual(work, stall) : ended.filter(({ end }) => end < since);
    const other = usual.findLast((one) => one.outcome === "ok" && !isSame(one));
    // The winner may have died before its answer came.
    const success = work.attempts.findLast(
      (one) => nodes.includes(one.node) && one.outcome !== "refused" && one.step?.call.answered?.outcome === "ok",
    );
    // A follower is refused without faults too, but not after the end of the process that won.
    const isOrphaned =
      outcome === "refused" && success && !livesOn(success, stall) && missing.some((one) => hasSameSubject(one, work));
    // An answer that is data differs from run to run. It says something only if it has become empty.
    const isEmpty = /^(?:\w+ )?(?:0|nil)$/.test(step.call.answered?.text ?? "");
    const isNew =
      outcome === "failed"
        ? other !== undefined || !usual.some(isSame)
        : other !== undefined && (outcome === "refused" || isEmpty);
    if (!isNew && !isOrphaned) continue;
    const blocker = activity.log.leases.findBlocker(step.call);
    if (blocker !== undefined && activity.log.leases.isUsedAsLock(blocker) && !isOrphaned) {
      const text = `${step.node} finds ${nameLock(blocker, activity)} busy${formatPlace(step)}: ${blocker.node} holds it. ${repeats.length} attempts in a row are refused.`;
      return { ...placeAt(step), text, label: "finds the lock busy", obstacle: "kept-lock", isAction: true };
    }
    const usualAnswer =
      other && outcome !== "failed" ? describeAnswer(other, control ?? activity).replace(/: .*/s, "") : "no error";
    const contrast = isOrphaned
      ? ` It last succeeded at ${formatSeconds(success.time)}, for a process of ${success.node} that has ended since.`
      : other
        ? ` ${control ? "Without faults it gets" : "Before the faults it got"} ${usualAnswer}.`
        : "";
    const text = `From here on, ${work.label} to ${last.peer}${formatPlace(step)} gets ${describeAnswer(last, activity)}, ${repeats.length} times in a row.${contrast}`;
    return { ...placeAt(step), text, label: work.label };
  }
  return undefined;
}

/** A rule counts an answer when the server sends it, so the last one can still be under way at the failure. */
function isDecidedBy({ end, step }: Attempt, time: Micros): boolean {
  const { answered, returned } = step?.call ?? {};
  return answered !== undefined && returned !== undefined ? answered.time <= time : end < time;
}

function hasSameSubject(one: WorkSeries, other: WorkSeries): boolean {
  const nameOf = ({ attempts }: WorkSeries): string | undefined => attempts[0]?.step?.call.request.subject?.name;
  return nameOf(one) !== undefined && nameOf(one) === nameOf(other);
}

/** The error lines since the first fault that neither came before it nor come without it. */
function listNewErrors({ activity, control, nodes, since, until }: Stall): ErrorLine[] {
  const usual = new Set(
    [...activity.errors.filter(({ time }) => time < since), ...(control?.errors ?? [])].map(({ shape }) => shape),
  );
  return activity.errors.filter(({ node, time, shape }) => nodes.includes(node) && time <= until && !usual.has(shape));
}

function findRepeatedLine(stall: Stall): Change | undefined {
  const { healedAt, until } = stall;
  for (const lines of Map.groupBy(listNewErrors(stall), ({ node, shape }) => `${node} ${shape}`).values()) {
    const [first] = lines as [ErrorLine];
    const last = lines.at(-1) as ErrorLine;
    if (lines.length < REPEATS_MIN || last.time < (healedAt + until) / 2) continue;
    const text = `From here on, ${first.node} prints "${first.text}" ${lines.length} times, last at ${formatSeconds(last.time)}.`;
    return { ...placeAt(first), text, label: "repeats an error", stack: first.stack.slice(-1) };
  }
  return undefined;
}

/** A job or request that has stood at one `await` since the faults, for far longer than any has without them. */
function findEndlessAwait(stall: Stall): Change | undefined {
  const { activity, control, nodes, since, until } = stall;
  const { waits = [], tasks = [] } = activity.trace.origins ?? {};
  const usual = control?.trace.origins?.waits ?? [];
  const longest = usual.reduce((most, wait) => Math.max(most, Math.min(wait.until ?? until, until) - wait.since), 0);
  for (const { since: time, until: end = Infinity, stack, task = -1 } of control === undefined ? [] : waits) {
    const { node = "", name = "" } = tasks[task] ?? {};
    if (stack[0] === undefined || end < until || time < since - longest || isRecent({ last: time }, longest, until))
      continue;
    if (!nodes.includes(node) || !livesOn({ node, time }, stall)) continue;
    const text = `On ${node}, ${activity.quote(name)} reaches the await at ${formatLine(stack[0])}, and is still there ${formatLength(until - time)} later.`;
    return { record: -1, time, node, text, label: "awaits without end", stack };
  }
  return undefined;
}

/** The last run of the job or loop that did the work, if it broke off. */
function findLastRound(stall: Stall): Change | undefined {
  const { activity, stopped, nodes, healedAt, until } = stall;
  const task = stopped
    .map(({ successes }) => successes.at(-1)?.step?.request)
    .find((one) => one?.kind === "job" || one?.kind === "tick");
  const rounds = activity.log.requests.filter(
    ({ name, node, time }) => nodes.includes(node) && time <= until && maskIds(name) === maskIds(task?.name ?? ""),
  );
  const last = rounds.at(-1);
  if (last === undefined || last.time > (healedAt + until) / 2 || !livesOn(last, stall)) return undefined;
  const listOwn = (round: LoggedRequest): CallStep[] => listCalls(round).filter(({ place }) => place !== undefined);
  const whole = rounds.slice(0, -1).findLast((round) => (listOwn(round).at(-1)?.time ?? Infinity) < stall.since);
  const final = whole && listOwn(whole).at(-1);
  if (final === undefined || listOwn(last).some(({ place }) => isSameLine(place, final.place))) return undefined;
  const { node, time, record, name } = last;
  const call = `${activity.quote(final.call.request.kind, 40)}${formatPlace(final)}`;
  const text = `${node} begins the last round of "${activity.quote(name)}". It does not reach ${call}, with which the rounds before the fault ended, and no further round begins.`;
  return { record, time, node, text, label: "breaks off its last round", stack: final.stack };
}

/** A process that runs on, and no longer even tries. Its last sign of that work is an error line, or else a call. */
function findSilence(stall: Stall, connections: ConnectionChanges): Change | undefined {
  const { activity, healedAt, until } = stall;
  const lastOf = ({ attempts }: WorkSeries): Attempt => attempts.at(-1) as Attempt;
  const untried = stall.stopped
    .filter((work) => work.type !== "request" && lastOf(work).step && livesOn(lastOf(work), stall))
    .filter((work) => lastOf(work).time < (healedAt + until) / 2)
    .sort((a, b) => lastOf(b).record - lastOf(a).record);
  const latest = untried[0];
  if (latest === undefined) return undefined;
  const attempt = lastOf(latest);
  const { node } = attempt;
  const step = attempt.step as CallStep;
  const error = listNewErrors(stall).findLast((line) => line.node === node && line.record > step.record);
  const sign = error ?? step;
  const lock = latest.isOfLock
    ? activity.holds.find(({ lease }) => lease.key === step.call.request.field?.("key"))?.lease
    : undefined;
  const call = `${lock && error ? nameLock(lock, activity) : latest.label}${formatPlace(step)}`;
  const answer = attempt.outcome === "ok" ? "" : `, and gets ${describeAnswer(attempt, activity)}`;
  const opening = error
    ? `${node} prints its last error, "${error.text}". It never tries ${call} again.`
    : `${node} sends ${call} for the last time${answer}.`;
  const going = stall.work.filter(
    ({ type, attempts }) =>
      type !== "message" && attempts.some((one) => one.node === node && one.time > (sign.time + until) / 2),
  );
  const timer = findLastTimer(node, stall);
  const idle =
    timer > (sign.time + until) / 2
      ? "makes no call"
      : `no timer fires in it after ${formatSeconds(Math.max(timer, sign.time))}`;
  const rest = going.length === 0 ? `, but ${idle}` : `, with ${listSome(going)}`;
  const others = listOtherStops(latest, stall);
  const stops = listWords(others.map((other) => `${other.node} at ${formatSeconds(other.time)}`));
  const text = `${opening}${connections.describeFate(latest, sign.record)} The process runs on${rest}.${stops && ` Also stopped after an error: ${stops}.`}`;
  // The outermost line of the task is its loop.
  const loop = step.stack.length > 1 && { stack: step.stack.slice(-1) };
  return { ...placeAt(sign), text, label: "stops trying", isAction: true, others, ...loop };
}

/** The errors in which the last attempts of the other replicas ended, so that none of them does the work. */
function listOtherStops({ attempts }: WorkSeries, stall: Stall): ErrorLine[] {
  const errors = listNewErrors(stall);
  return stall.nodes.flatMap((node) => {
    const last = attempts.findLast((attempt) => attempt.node === node);
    if (last === undefined || last === attempts.at(-1) || !livesOn(last, stall)) return [];
    return errors.findLast((line) => line.node === node && line.record > last.record) ?? [];
  });
}

function listSome(all: readonly WorkSeries[]): string {
  const labels = all.slice(0, LISTED_MAX).map(({ label }) => label);
  return listWords(all.length > LISTED_MAX ? [...labels, plural(all.length - LISTED_MAX, "more call")] : labels);
}

function findLastTimer(node: string, { activity: { trace }, until }: Stall): Micros {
  for (let id = trace.count - 1; id >= 0; id--) {
    const isTimer = (trace.cell(id, Column.head) & KIND_MASK) === Kind.timer;
    if (isTimer && trace.strings[trace.cell(id, Column.node)] === node && trace.time(id) <= until)
      return trace.time(id);
  }
  return 0;
}
