// Applies `--grep`, `--last-failed` and `--shard`. They choose among the rows of suites, and among all other scenarios.
import { matchNames } from "./match-names.ts";
import type { RowRun } from "./run-rows.ts";
import { parseShard } from "./shard.ts";
import type { SuiteRun } from "./suite-run.ts";
import { nameTest } from "./suite.ts";
import type { PlannedTest } from "./tests.ts";

export interface TestChoice {
  readonly grep?: string | undefined;
  readonly shard?: string | undefined;
}

/** A row, or a scenario without rows. */
interface Candidate {
  readonly test: PlannedTest;
  readonly row?: RowRun;
  /** The names that a pattern may match; `undefined` if any pattern does. */
  readonly names: readonly string[] | undefined;
}

/** Sets the chosen rows of each suite. @returns the tests of which something is chosen. */
export function chooseTests(
  planned: readonly PlannedTest[],
  suites: ReadonlyMap<PlannedTest, SuiteRun>,
  { grep, shard }: TestChoice,
): PlannedTest[] {
  const { index, of } = parseShard(shard);
  if (planned.length === 0) return [];
  const candidates = planned.flatMap((test) => listCandidates(test, suites.get(test)));
  const chosen = matchNames(candidates, grep, ({ names }) => names).filter((_, i) => i % of === index - 1);
  for (const [test, suite] of suites)
    suite.chosen = chosen.flatMap((candidate) => (candidate.test === test ? (candidate.row ?? []) : []));
  return planned.filter((test) => chosen.some((candidate) => candidate.test === test));
}

function listCandidates(test: PlannedTest, suite: SuiteRun | undefined): Candidate[] {
  const { name } = test.loaded.scenario;
  // A scenario that fails without faults has no rows, but the pattern may mean one of them.
  if (suite?.isBroken === true) return [{ test, names: undefined }];
  if (test.kind !== "suite" || suite === undefined || suite.all.length === 0) return [{ test, names: [name] }];
  const { rows } = test;
  const named = rows === "all" ? [] : suite.all.filter(({ planned }) => rows.includes(planned.name));
  return (named.length === 0 ? suite.all : named).map((row) => {
    return { test, row, names: [nameTest(name, row.planned.name), name, row.planned.name] };
  });
}
