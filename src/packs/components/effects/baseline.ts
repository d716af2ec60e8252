// Learns what protects each kind of call, and which work is regular, from a run without faults. As in the Eraser race detector
// (Savage et al. 1997), whatever a program always does under a lock is protected by that lock.
import { findGroup, findProgram } from "../../../lab/checkers/calls/calls-view.ts";
import type { RunFacts } from "../../../lab/checkers/facts.ts";
import type { OtherRuns, Reading } from "../../../lab/checkers/other-runs.ts";
import { textOf } from "../../../lab/checkers/views/fields.ts";
import { groupBy } from "../../../trace/maps.ts";
import type { Micros } from "../../../trace/record.ts";
import { ACTIVITY, type Activity } from "./activity.ts";
import { isPermit, nameFamily, type Span } from "./holdings.ts";
import type { Action } from "./strands.ts";

/** One call shows no habit. */
const CALLS_MIN = 2;
const REGULAR_CALLS_MIN = 5;

/** The calls of one kind from one group to another. */
export interface Habit {
  readonly from: string;
  /** The program of that group. */
  readonly code: string;
  readonly to: string;
  readonly kind: string;
  /** The families of the locks and fences of which its node always held one. Empty if it is not protected. */
  readonly permits: readonly string[];
  /** True if each call held a lock that its own strand had acquired. */
  readonly hasOwnLock: boolean;
  /** False if the protection may be a coincidence: nothing asked the component, and every node always held it. */
  readonly isEvident: boolean;
  /** The families of the breakers inside whose calls it was always made. */
  readonly breakers: readonly string[];
}

/** Calls of one kind that succeed again and again. */
export interface RegularWork {
  /** See {@link nameWork}. */
  readonly name: string;
  readonly label: string;
  readonly gapMax: Micros;
  /** True if it ended when the clients did. */
  readonly isForClients: boolean;
}

export interface Baseline {
  readonly habits: readonly Habit[];
  readonly work: readonly RegularWork[];
  /** For each family of locks that is released regularly: the longest time for which one was held. */
  readonly holds: Readonly<Record<string, Micros>>;
  /** The families of the fences and elections that had a holder, and ended by themselves. */
  readonly finished: readonly string[];
  /** Why it may lack habits, as a clause. */
  readonly problem?: string;
}

const BASELINE: Reading<Activity, Baseline> = { view: ACTIVITY, read: learn };

/** The baseline of a run. One without faults is its own, and one that cannot be repeated has only the time before its first fault. */
export async function findBaseline(activity: Activity, runs: OtherRuns): Promise<Baseline | undefined> {
  if (activity.faults.effective.length === 0) return undefined;
  const { value, problem } = await runs.readBaseline(BASELINE);
  return { ...(value ?? learnBeforeFaults(activity, Infinity)), ...(problem !== undefined && { problem }) };
}

export function learnBeforeFaults(activity: Activity, endTime: Micros): Baseline {
  return learn(activity, Math.min(endTime, findFirstFault(activity)));
}

export function findFirstFault({ faults }: Activity): Micros {
  return faults.effective.reduce((first, { from }) => Math.min(first, from), Infinity);
}

/** The actions of each kind from one group to another. */
export function groupByKind({ run }: Activity, actions: readonly Action[]): Action[][] {
  const nameKind = ({ node, to, kind }: Action): string => `${findGroup(run, node)} ${findGroup(run, to)} ${kind}`;
  return [...groupBy(actions, nameKind).values()];
}

/** A standby may be a group of its own, which makes no such call without faults. It then has the habits of its program. */
export function findHabit({ habits }: Baseline, run: RunFacts, { node, to, kind }: Action): Habit | undefined {
  const fitting = habits.filter((habit) => habit.kind === kind && habit.to === findGroup(run, to));
  return (
    fitting.find(({ from }) => from === findGroup(run, node)) ??
    fitting.find(({ code }) => code === findProgram(run, node))
  );
}

/** Work may move to another caller and to another server of the same program. */
export function nameWork(run: RunFacts, { to, kind }: Action): string {
  return `${findProgram(run, to)} ${kind}`;
}

/** A lock is unavailable even without faults while its client connects. What a program does then is no habit. */
export function followsOutage({ strand }: Action): boolean {
  return strand.denial?.isUnavailable === true && strand.check === undefined;
}

export function hasSucceeded({ call }: Action): boolean {
  return call?.answered?.outcome === "ok" && call.request.control === undefined;
}

/** The grants that a strand acquired itself. The lock of an election is the whole node's. */
export function listOwnGrants({ announcements }: Activity, { strand }: Action): Span[] {
  const isElection = ({ name }: Span): boolean =>
    announcements.some((point) => point.name === "election.config" && textOf(point.fields["key"]) === name);
  return strand.grants?.spans.filter((span) => !isElection(span)) ?? [];
}

function learn(activity: Activity, until: Micros): Baseline {
  const actions = activity.listActions().filter(({ call, start }) => call !== undefined && start.time < until);
  const kinds = groupByKind(activity, actions).filter(({ length }) => length >= CALLS_MIN);
  const spans = activity.holdings.spans.filter(({ begin }) => begin.time < until);
  const leading = groupBy(
    spans.filter(({ type }) => type === "fence" || type === "leader"),
    nameFamily,
  );
  return {
    habits: kinds.map((kind) => learnHabit(activity, kind)),
    work: learnWork(activity, actions, until),
    holds: learnHolds(spans),
    finished: [...leading].flatMap(([family, all]) => (all.every(({ end }) => end && end.time < until) ? family : [])),
  };
}

function learnHabit(activity: Activity, actions: readonly Action[]): Habit {
  const { run } = activity;
  const { node, to, kind } = actions[0] as Action;
  const writes = actions.filter((action) => action.isWrite && !followsOutage(action));
  return {
    from: findGroup(run, node),
    code: findProgram(run, node),
    to: findGroup(run, to),
    kind,
    ...learnPermits(activity, writes),
    breakers: learnBreakers(activity, actions),
  };
}

function learnPermits(
  activity: Activity,
  writes: readonly Action[],
): Pick<Habit, "permits" | "hasOwnLock" | "isEvident"> {
  if (writes.length < CALLS_MIN) return { permits: [], hasOwnLock: false, isEvident: false };
  const held = writes.map(({ node, start }) => activity.holdings.listAt(node, start).filter(isPermit));
  const own = writes.map((action, i) => listOwnGrants(activity, action).filter((span) => held[i]?.includes(span)));
  const hasOwnLock = own.every(({ length }) => length > 0);
  const isAsked = writes.every(({ strand }) => strand.check ?? strand.grants);
  return {
    permits: hasOwnLock ? listFamilies(own.flat()) : findCommon(held),
    hasOwnLock,
    isEvident: isAsked || hasStandby(activity, writes[0] as Action),
  };
}

function learnBreakers({ holdings }: Activity, actions: readonly Action[]): string[] {
  // A call that only happens to start beside a breaker's call is never what the breaker waits for.
  if (!actions.some(({ isAwaitedByBreaker }) => isAwaitedByBreaker === true)) return [];
  const listAdmitted = ({ node, start, strand }: Action): Span[] =>
    holdings
      .listAt(node, start)
      .filter(({ type, name }) => type === "admitted" && strand.breakers?.names.includes(name));
  return findCommon(actions.map(listAdmitted));
}

/** The families that every list has, or else all families if no list is empty. */
function findCommon(lists: readonly (readonly Span[])[]): string[] {
  if (lists.some(({ length }) => length === 0)) return [];
  const all = listFamilies(lists.flat());
  const common = all.filter((family) => lists.every((spans) => spans.some((span) => nameFamily(span) === family)));
  return common.length > 0 ? common : all;
}

function listFamilies(spans: readonly Span[]): string[] {
  return [...new Set([...new Set(spans)].map(nameFamily))];
}

/** True if another node runs the same program, and so would make the call too if it needed no permit. */
function hasStandby({ run, announcements }: Activity, { node }: Action): boolean {
  return announcements.some((point) => point.node !== node && findProgram(run, point.node) === findProgram(run, node));
}

function learnWork({ run, clientsEnd }: Activity, actions: readonly Action[], until: Micros): RegularWork[] {
  const kinds = groupBy(actions.filter(hasSucceeded), (action) => nameWork(run, action));
  return [...kinds].flatMap(([name, done]) => {
    if (done.length < REGULAR_CALLS_MIN) return [];
    const times = done.map(({ sent }) => sent.time);
    const gapMax = times.reduce((longest, time, i) => Math.max(longest, time - (times[i - 1] ?? time)), 0);
    const lastsUntil = (end: Micros | undefined): boolean =>
      end !== undefined && end - (times.at(-1) as Micros) <= 2 * gapMax && gapMax <= end / 4;
    if (!lastsUntil(until) && !lastsUntil(clientsEnd)) return [];
    const { kind, to } = done[0] as Action;
    const isForClients = !lastsUntil(until) || (clientsEnd !== undefined && done.some(({ strand }) => strand.request));
    return { name, label: `${kind} to ${findGroup(run, to)}`, gapMax, isForClients };
  });
}

function learnHolds(spans: readonly Span[]): Record<string, Micros> {
  // The state after a release is `waiting` if another task of the process wants the lock.
  const released = spans.filter(
    ({ type, end }) => type === "lock" && /^(released|free|waiting)$/.test(end?.reason ?? ""),
  );
  const regular = [...groupBy(released, nameFamily)].filter(([, { length }]) => length >= CALLS_MIN);
  const measure = (longest: Micros, { begin, end }: Span): Micros =>
    Math.max(longest, (end ?? begin).time - begin.time);
  return Object.fromEntries(regular.map(([family, all]) => [family, all.reduce(measure, 0)]));
}
