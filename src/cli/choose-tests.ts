// Applies `--grep`, `--last-failed` and `--shard` to the tests of `run`. A test is a row of a suite, or any other scenario.
import type { SuiteRun } from "../suite/suite-run.ts";
import { nameTest } from "../suite/suite.ts";
import { parseShard } from "../search/sweep/plan.ts";
import type { PlannedRun } from "./last-failed.ts";
import { matchNames } from "./scenario-files.ts";

export interface TestChoice {
  readonly grep?: string | undefined;
  readonly shard?: string | undefined;
}

/** Sets the chosen rows of each suite. @returns the scenarios that have a chosen test. */
export function chooseTests(
  planned: readonly PlannedRun[],
  suites: ReadonlyMap<PlannedRun, SuiteRun>,
  { grep, shard }: TestChoice,
): PlannedRun[] {
  const tests = planned.flatMap((run) => {
    const { name } = run.loaded.scenario;
    const all = suites.get(run)?.all ?? [];
    const named = all.filter(({ planned: row }) => run.rows?.includes(row.name));
    const rows = all.length === 0 ? [undefined] : named.length === 0 ? all : named;
    // A scenario that fails without faults has no rows, but the pattern may mean one of them.
    const own = suites.get(run)?.isBroken === true ? undefined : [name];
    return rows.map((row) => ({
      run,
      row,
      names: row === undefined ? own : [nameTest(name, row.planned.name), name, row.planned.name],
    }));
  });
  const matched = matchNames(tests, grep, ({ names }) => names);
  const { index, of } = parseShard(shard);
  const chosen = matched.filter((_, i) => i % of === index - 1);
  for (const [run, suite] of suites)
    suite.chosen = chosen.flatMap((test) => (test.run === run ? (test.row ?? []) : []));
  return planned.filter((run) => chosen.some((test) => test.run === run));
}
