// Makes the clients outlast the generated faults, and gives the system time to recover.
import type { Draft } from "../lab/pack/incident.ts";
import type { LoadedScenario, Scenario, ScenarioInput } from "../lab/scenario/model.ts";
import { endsWithFinalReads, endsWithWorkloads, judgesLateEffects, workloadsEnd } from "../lab/scenario/timeline.ts";
import { microsOf } from "../sim/faults/drawing.ts";
import { isAtCall } from "../sim/faults/trigger.ts";
import { isServiceStack } from "../survey/fault-permissions.ts";
import type { Survey } from "../survey/survey.ts";
import { formatDuration, MS, SECOND } from "../text/units.ts";
import { withMoreLoad, withUsualBaseline } from "./cluster-load.ts";
import { formatMs, type Drawn } from "./draw.ts";
import type { FaultList } from "./fault-list.ts";
import { RECOVERY_WAIT } from "./recipes/episodes.ts";
import { measureDisruption, withTimeToSettle } from "./settling.ts";
import { withSettledDisks, withWindow } from "./variations.ts";

/** Write probes follow the load of a history, and have more patience with a backlog than the rule of recovery has after 30 s of load. */
const PROBED_WAIT = 25 * SECOND;

/** True if a run can end its load, and then itself, once the faults are over and a write has been served again. */
export function canFollowFaults(scenario: Scenario, survey: Survey | undefined): boolean {
  const { isOpenEnded, workload, expect } = scenario;
  const isWaitedFor = survey?.outlastsClients === true && survey.cluster?.role !== "under-test";
  return isOpenEnded && workload.length > 0 && expect.length === 0 && survey?.servedAt !== undefined && !isWaitedFor;
}

interface Fitting {
  readonly drawn: Drawn;
  readonly list: FaultList;
  /** True if the load may get longer. */
  readonly isFree: boolean;
  /** See {@link canFollowFaults}. */
  readonly isOpen: boolean;
  /** False for the load as it is written. */
  readonly mayChangeLoad: boolean;
}

export function fitLoad(
  loaded: LoadedScenario,
  survey: Survey,
  { drawn, list, isFree, isOpen, mayChangeLoad }: Fitting,
): ScenarioInput {
  const { scenario } = loaded;
  const { disruption, window, tail = 0 } = drawn;
  if (disruption !== undefined) {
    const moreLoad = isFree ? disruption.moreLoad : 0;
    const input = withSettledDisks(withTimeToSettle(loaded, survey, { ...disruption, moreLoad }), survey);
    if (window !== undefined && mayChangeLoad) return withWindow(input, window);
    return survey.outlastsClients && list.faults.length > 0 ? withWindow(input, survey.window) : input;
  }
  if (list.faults.length === 0) return loaded.input;
  // The climate keeps nothing from working.
  const measured = measureDisruption(list.counted, scenario.catalog);
  if (!isFree && survey.cluster?.role === "under-test")
    return withMoreLoad(loaded, survey, { more: 0, outage: measured.outage });
  if (!isFree)
    return isServiceStack(scenario, survey)
      ? withSettledDisks(withTimeToSettle(loaded, survey, measured), survey)
      : loaded.input;
  const end = list.latestEnd + tail + (isOpen ? RECOVERY_WAIT : 0);
  const loadEnd =
    scenario.workload.length > 0 && endsWithWorkloads(scenario) ? workloadsEnd(scenario) : survey.window[1];
  const more = Math.max(0, Math.ceil((end - loadEnd) / MS) * MS);
  const input = withUsualBaseline(withMoreLoad(loaded, survey, { more, outage: measured.outage }), scenario);
  if (!isOpen) return input;
  // The tail waits for the recovery, but not for a single job that is tried again much later.
  const { settle, window: _, ...explore } = input.explore ?? {};
  const wait = judgesLateEffects(scenario) || endsWithFinalReads(scenario) ? settle : loaded.input.explore?.settle;
  const times: [string, string] = [
    formatMs(tail),
    formatMs(endsWithFinalReads(scenario) ? PROBED_WAIT : RECOVERY_WAIT),
  ];
  return { ...input, explore: { ...explore, ...(wait !== undefined && { settle: wait }), tail: times } };
}

/** The set-up may take longer than in the survey, so the times of the faults count from the first acknowledged write. */
export function countFromServed(faults: readonly Draft[], { servedAt = 0 }: Survey): Draft[] {
  const shift = (time: unknown): string =>
    formatDuration(Math.max(0, microsOf(time as string) - Math.floor(servedAt / MS) * MS));
  return faults.map((fault) => {
    const { since, at, until } = fault;
    if (since !== undefined) return fault;
    const start = isAtCall(at) ? { ...(at as object), since: shift(at.since) } : shift(at);
    return {
      ...fault,
      since: "served",
      at: start,
      ...(microsOf(until) > 0 && { until: formatMs(microsOf(shift(until))) }),
    };
  });
}
