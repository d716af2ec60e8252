// Explains work that did not come back: its last success, and what has changed since. All rules that wait for something share this.
import { findClusterName } from "../../topology/clusters.ts";
import type { WorkChart } from "../../results/cluster-explanation.ts";
import type { Micros } from "../../trace/record.ts";
import type { Obstacle, Verdict, Violation, ViolationStep } from "../../results/verdict.ts";
import { sentence } from "../../text/words.ts";
import { readActivity, type Activity } from "./activity.ts";
import { findChanges, findObstacles } from "./changes.ts";
import type { RecordedRun } from "./service-run.ts";
import { listUsual, placeAt, type Change, type ServiceSteps, type Stall } from "./stall-facts.ts";
import { listPauses, type WorkSeries } from "./work-series.ts";
import { maskKey } from "../../service/leases.ts";
import { nameLock } from "./lock-periods.ts";

/** Of an explanation's six steps, one is the fault and one the failure. */
const STEPS_MAX = 4;
const BUCKETS = 60;

/** True if a rule has failed because something did not happen. */
export function isStall({ violation }: Verdict): boolean {
  return violation?.facts?.isStall === true;
}

/**
 * @param control  The same seed without faults. Without it, the time before the faults shows what is usual.
 * @returns `undefined` if there is nothing to add to the rule's own words.
 */
export function explainStall(run: RecordedRun, violation: Violation, control?: RecordedRun): ServiceSteps | undefined {
  const activity = readActivity(run);
  const stall = activity && createStall(activity, violation, control && readActivity(control));
  return stall && describeStall(stall, violation, findChanges(stall));
}

/** What blocks the work, if the first step of its explanation says that. */
export function findObstacle(run: RecordedRun, violation: Violation): Obstacle | undefined {
  return explainStall(run, violation)?.steps[0]?.obstacle;
}

/**
 * A final check can fail because a worker has stopped, which its message cannot say. Any work may end with the load, so only work that
 * was overdue before then counts, and only if something blocks it.
 */
export function explainBlockedWork(run: RecordedRun, violation: Violation): ServiceSteps | undefined {
  const activity = readActivity(run);
  const whole = activity && createStall(activity, violation, undefined);
  if (whole === undefined) return undefined;
  const { loadEnd } = whole.activity;
  const stopped = whole.stopped.filter((work) => !isPausedAt(work, whole.since) && isPausedAt(work, loadEnd));
  if (stopped.length === 0 || loadEnd <= whole.healedAt) return undefined;
  const nodes = whole.nodes.filter((id) => stopped.some(({ attempts }) => attempts.some(({ node }) => node === id)));
  const stall = { ...whole, stopped, nodes };
  return describeStall(stall, violation, findObstacles(stall));
}

function isPausedAt(work: WorkSeries, time: Micros): boolean {
  return listPauses(work, time).some(({ next }) => next === undefined);
}

function describeStall(stall: Stall, violation: Violation, changes: readonly Change[]): ServiceSteps | undefined {
  const subject = findSubject(stall, violation);
  const told = violation.steps ?? (changes.length > 0 ? createFrame(stall, violation, subject) : undefined);
  if (told === undefined) return undefined;
  const isReplaced = ({ record, node, label }: ViolationStep): boolean =>
    changes.some(
      (change) => (record >= 0 && change.record === record) || (change.node === node && change.label === label),
    );
  const kept = told.filter((step) => !step.isBad && !isReplaced(step)).slice(0, STEPS_MAX - changes.length);
  // The line of a success is seldom the wrong one.
  const hasCode = changes.some((change) => change.hasCode ?? change.stack);
  const before = kept.map(({ hasCode: _, ...step }, i) =>
    hasCode && step.time < stall.since ? step : (kept[i] as Change),
  );
  return {
    steps: [...changes, ...before, ...told.filter(({ isBad }) => isBad)],
    // A lock that its holder announces is a state of that lane already.
    holds: stall.activity.holds
      .filter(({ lease }) => lease.evidence !== "announced" && stall.nodes.includes(lease.node))
      .map(({ from, to, lease }) => ({
        node: lease.node,
        from,
        to,
        text: `holder of ${nameLock({ ...lease, key: maskKey(lease) }, stall.activity).replace(/^the lock /, "")}`,
      })),
    chart: subject && createChart(subject, stall),
  };
}

function createStall(activity: Activity, violation: Violation, control: Activity | undefined): Stall | undefined {
  const until = violation.time;
  const faults = activity.faults.filter(({ from }) => from < until);
  if (faults[0] === undefined || until > activity.endTime) return undefined;
  const since = faults[0].from;
  const healedAt = Math.max(...faults.map(({ from, to }) => (to < until ? to : from)));
  const work = activity.work
    .map((one) => ({
      ...one,
      attempts: one.attempts.filter(({ time }) => time <= until),
      successes: one.successes.filter(({ end }) => end <= until),
    }))
    .filter(({ attempts }) => attempts.length > 0);
  const stopped = work.filter((one) => {
    const isPaused = isPausedAt(one, until);
    if (control === undefined) return isPaused;
    const last = one.successes.at(-1)?.end ?? 0;
    const usual = listUsual(one, { control, healedAt, until }).filter(({ outcome }) => outcome === "ok");
    return (isPaused || last <= healedAt) && usual.some(({ time }) => time > last);
  });
  const named = new Set([...violation.nodes, ...stopped.flatMap(({ attempts }) => attempts.at(-1)?.node ?? [])]);
  const services = activity.result.nodes.filter(({ id }) => activity.services.includes(id));
  const clusters = services.filter(({ id }) => named.has(id)).map(findClusterName);
  const nodes = services
    .filter((node) => clusters.length === 0 || clusters.includes(findClusterName(node)))
    .map(({ id }) => id);
  return { activity, control, since, healedAt, until, work, stopped, nodes };
}

/** The work that the rule names, or else the most telling one that has stopped. */
function findSubject({ work, stopped, control }: Stall, { facts = {}, nodes }: Violation): WorkSeries | undefined {
  const isNamed = ({ id, operation }: WorkSeries): boolean =>
    facts["work"] === undefined ? operation === facts["operation"] : id === facts["work"];
  const isOwn = ({ attempts }: WorkSeries): boolean => attempts.some(({ node }) => nodes.includes(node));
  const unbegun = control?.work.find(isNamed);
  return (
    stopped.find(isNamed) ??
    work.find(isNamed) ??
    (unbegun && { ...unbegun, attempts: [], successes: [] }) ??
    stopped.find(isOwn) ??
    stopped[0] ??
    work.find((one) => one.type !== "request" && one.gapMax !== undefined && isOwn(one))
  );
}

/** The last success and the failure, for a rule that has no steps of its own. */
function createFrame(stall: Stall, { time, nodes, message }: Violation, subject: WorkSeries | undefined): Change[] {
  const last = subject && stall.stopped.includes(subject) ? subject.successes.at(-1) : undefined;
  const node = nodes.find((one) => stall.nodes.includes(one)) ?? last?.node ?? stall.nodes[0] ?? "";
  const text = sentence(message.split("\n")[0] ?? "").replace(/^no(?:body|ne|t) /, (word) => `N${word.slice(1)}`);
  const failure = { record: -1, time, node, text, label: "no progress", isBad: true } as const;
  if (last === undefined || subject === undefined) return [failure];
  const { label } = subject;
  const { step } = last;
  const success = step
    ? { ...placeAt(step), text: `${step.node} sends ${label} to ${step.call.to}, the last one that succeeds.` }
    : { record: last.record, time: last.time, node: last.node, text: `The last of ${last.node}'s ${label} arrives.` };
  return [{ ...success, label }, failure];
}

function createChart({ id, label, successes }: WorkSeries, { control, until }: Stall): WorkChart | undefined {
  const usual = control?.work.find((work) => work.id === id);
  if (control === undefined || usual === undefined) return undefined;
  const count = (all: readonly { readonly end: Micros }[], endTime: Micros): number[] => {
    const counts = new Array<number>(Math.ceil((BUCKETS * Math.min(endTime, until)) / until)).fill(0);
    for (const { end } of all) {
      const bucket = Math.floor((BUCKETS * end) / until);
      if (bucket < counts.length) counts[bucket] = (counts[bucket] ?? 0) + 1;
    }
    return counts;
  };
  return { label, until, counts: count(successes, until), control: count(usual.successes, control.endTime) };
}
