// What the rules take from a run without faults: what protects each site, and the mistakes that need no fault.
import type { OtherRuns, Reading } from "../../../lab/checkers/other-runs.ts";
import { findCommon, learnProfile, OCCURRENCES_MIN, type Profile } from "../../../service/profile.ts";
import { groupBySite, type Site } from "../../../service/sites.ts";
import type { Micros } from "../../../trace/record.ts";
import { ACTIVITY, type Action, type Activity } from "./activity.ts";
import { nameBreakerFamily } from "./breaker-log.ts";
import { findLostUpdates } from "./lost-updates.ts";
import { Service } from "./service.ts";
import { findUnawaitedWrites } from "./unawaited-writes.ts";
import type { Finding } from "./words.ts";

export interface CallSite extends Site {
  /** The families of the breakers inside whose calls it was always made. */
  readonly breakers: readonly string[];
}

export interface Baseline {
  readonly profile: Profile;
  /** Empty in a run without breakers. */
  readonly calls: readonly CallSite[];
  /** The messages of {@link findMistakes}. */
  readonly mistakes: readonly string[];
  /** Why it may lack sites, as a clause. */
  readonly problem?: string;
}

export const BASELINE: Reading<Activity, Baseline> = {
  sharedAs: "protected calls",
  view: ACTIVITY,
  followsTasks: true,
  read: (activity, endTime, followed) => learn(new Service(activity, followed), endTime),
};

/** The baseline of a run. One without faults is its own, and one that cannot be repeated has only the time before its first fault. */
export async function findBaseline(activity: Activity, runs: OtherRuns): Promise<Baseline | undefined> {
  if (activity.faults.effective.length === 0) return undefined;
  const { value, problem } = await runs.readBaseline(BASELINE);
  return { ...(value ?? learnBeforeFaults(activity, Infinity)), ...(problem !== undefined && { problem }) };
}

export function learnBeforeFaults(activity: Activity, endTime: Micros): Baseline {
  return learn(new Service(activity), endTime);
}

/** Learns from the time before the first fault. */
export function learn(service: Service, endTime: Micros): Baseline {
  const { activity, work, firstFault } = service;
  const until = Math.min(endTime, firstFault);
  const actions = service.actions.filter((action) => action.call !== undefined && service.stepOf(action).time < until);
  const writes = actions.filter((action) => action.isWrite && !service.isAfterOutage(action));
  return {
    profile: learnProfile(work, writes, {
      run: activity.run,
      until,
      contenders: [...activity.steps.watched.keys()],
      isChecked: (write) => service.findCheck(write) !== undefined,
    }),
    calls: activity.breakers.admissions.length === 0 ? [] : learnBreakers(service, actions),
    mistakes: findMistakes(service).map(({ violation }) => violation.message),
  };
}

/** The misuses of locks before the first fault. A mistake that is always made must not become the norm. */
export function findMistakes(service: Service): Finding[] {
  if (service.work.followed === undefined) return [];
  const calm = service.actions.filter(({ call }) => (call?.answered?.time ?? Infinity) < service.firstFault);
  return [...findLostUpdates(service, calm), ...findUnawaitedWrites(service, calm)];
}

function learnBreakers(service: Service, actions: readonly Action[]): CallSite[] {
  const { breakers, run } = service.activity;
  const awaited = new Set(breakers.admissions.flatMap((admission) => service.listAwaited(admission)));
  const listAdmitting = (action: Action): string[] => {
    const step = service.stepOf(action);
    const isWaiting = (asked: string): boolean =>
      service.admissions.findAt(step.record, ({ node, name }) => node === action.node && name === asked) !== undefined;
    return service.findAsked(step)?.filter(isWaiting).map(nameBreakerFamily) ?? [];
  };
  const listBreakers = (calls: readonly Action[]): string[] => {
    // A call that only happens to start beside a breaker's call is never what the breaker waits for.
    const lists = calls.some((call) => awaited.has(call)) ? calls.map(listAdmitting) : [];
    return lists.some(({ length }) => length === 0) ? [] : findCommon(lists);
  };
  const sites = groupBySite(actions, {
    run,
    findStack: (action) => service.stepOf(action).stack,
    areAlike: (calls) => listBreakers(calls).length > 0,
  });
  return [...Map.groupBy(sites, ({ site: { from, to, kind } }) => `${from} ${to} ${kind}`).values()]
    .filter((own) => own.reduce((sum, { calls }) => sum + calls.length, 0) >= OCCURRENCES_MIN)
    .flatMap((own) => own.map(({ site, calls }) => ({ ...site, breakers: listBreakers(calls) })));
}
