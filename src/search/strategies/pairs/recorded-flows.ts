// The scenarios of one recording are searched as one. They share their pairs, and their verdict counts the routes of all of them.
import type { ListRuleOptions } from "../../../lab/scenario/list-rules.ts";
import type { ListSurvey, PairReport, PairTask } from "../../../races/pair-model.ts";

/** A searched scenario, with the results of its pairs by the indexes of their steps. */
export interface SearchedFlow {
  readonly list: ListSurvey | undefined;
  readonly pairs: Readonly<Record<string, PairReport>>;
}

export interface RouteCoverage {
  /** The writing routes that are in a pair which was judged. */
  readonly paired: readonly string[];
  /** Those that are in no such pair. */
  readonly unpaired: readonly string[];
  /** Those that do not replay, so that no scenario has them. */
  readonly leftOut: readonly string[];
}

/** The survey of a flow that cannot be searched. The flow stays in the plan, so that the verdict names it, also after a merge. */
export function createEmptySurvey(
  { name, writing = [], leftOut = [] }: NonNullable<ListRuleOptions["recording"]>,
  obstacle: string,
): ListSurvey {
  return {
    recording: { name, routes: [], writingRoutes: writing, leftOut, obstacle },
    steps: [],
    batches: [],
    skipped: 0,
    restMs: 0,
    hasJobs: false,
    isSameNode: false,
    background: [],
    unused: [],
    unknown: [],
    noise: [],
    bookkeeping: [],
    notes: [],
  };
}

/** Takes each pair out of a scenario that an earlier one of its recording has. The other pairs keep their seeds. */
export function sharePairs(surveys: readonly (ListSurvey | undefined)[]): (ListSurvey | undefined)[] {
  const planned = new Set<string>();
  return surveys.map((survey) => {
    if (survey?.recording === undefined) return survey;
    const batches = survey.batches.map((batch) => batch.filter((task) => !planned.has(describeTask(survey, task))));
    for (const task of batches.flat()) planned.add(describeTask(survey, task));
    return { ...survey, batches };
  });
}

/** Equal for two tasks whose requests have the same routes, and use the same tables in the same way. */
function describeTask({ recording, steps }: ListSurvey, task: PairTask): string {
  const requests = task.map((index) => {
    const { reads, writes, isAccepted } = steps[index] ?? {};
    return JSON.stringify([recording?.routes[index], reads?.toSorted(), writes?.toSorted(), isAccepted]);
  });
  return [recording?.name, task[0] === task[1], ...requests.sort()].join();
}

/** @returns `undefined` if no scenario belongs to a recording. */
export function measureRouteCoverage(flows: readonly SearchedFlow[]): RouteCoverage | undefined {
  const recorded = flows.flatMap(({ list, pairs }) =>
    list?.recording === undefined ? [] : { ...list.recording, pairs },
  );
  if (recorded.length === 0) return undefined;
  const judged = new Set(
    recorded.flatMap(({ routes, pairs }) =>
      Object.entries(pairs)
        .filter(([, { rule, tried }]) => rule === "serializable" && tried > 0)
        .flatMap(([task]) => task.split("+").map((index) => routes[Number(index)])),
    ),
  );
  const writing = [...new Set(recorded.flatMap(({ writingRoutes }) => writingRoutes))];
  return {
    paired: writing.filter((route) => judged.has(route)),
    unpaired: writing.filter((route) => !judged.has(route)),
    leftOut: [...new Set(recorded.flatMap(({ leftOut }) => leftOut))],
  };
}
