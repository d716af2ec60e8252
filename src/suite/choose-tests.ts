// Applies `--grep`, `--last-failed` and `--shard`. They choose among the rows of suites, and among all other scenarios.
import { matchNames } from "./match-names.ts";
import type { RowRun } from "./run-rows.ts";
import { RUN_WEIGHT, weighRow } from "./row-weight.ts";
import { assignShards, parseShard, type Split } from "./shard.ts";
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
  readonly weight: number;
}

export interface ChosenTests {
  /** The tests of which something is chosen. */
  readonly tests: PlannedTest[];
  readonly split: Split;
}

export const NO_TESTS: ChosenTests = { tests: [], split: { names: [], chosen: [] } };

/** Also sets the chosen rows of each suite. */
export function chooseTests(
  planned: readonly PlannedTest[],
  suites: ReadonlyMap<PlannedTest, SuiteRun>,
  { grep, shard }: TestChoice,
): ChosenTests {
  const { index, of } = parseShard(shard);
  if (planned.length === 0) return NO_TESTS;
  const candidates = planned.flatMap((test) => listCandidates(test, suites.get(test)));
  const matched = matchNames(candidates, grep, ({ names }) => names);
  const shards = assignShards(
    matched.map(({ weight }) => weight),
    of,
  );
  const chosen = matched.filter((_, i) => shards[i] === index);
  for (const [test, suite] of suites)
    suite.chosen = chosen.flatMap((candidate) => (candidate.test === test ? (candidate.row ?? []) : []));
  return {
    tests: planned.filter((test) => chosen.some((candidate) => candidate.test === test)),
    split: {
      names: matched.map(({ test, names }) => names?.[0] ?? test.loaded.scenario.name),
      chosen: shards.flatMap((own, i) => (own === index ? i : [])),
    },
  };
}

function listCandidates(test: PlannedTest, suite: SuiteRun | undefined): Candidate[] {
  const { name } = test.loaded.scenario;
  // A scenario that fails without faults has no rows, but the pattern may mean one of them.
  if (suite?.isBroken === true) return [{ test, names: undefined, weight: RUN_WEIGHT }];
  if (test.kind !== "suite" || suite === undefined || suite.all.length === 0)
    return [{ test, names: [name], weight: RUN_WEIGHT }];
  const { rows } = test;
  const named = rows === "all" ? [] : suite.all.filter(({ planned }) => rows.includes(planned.name));
  return (named.length === 0 ? suite.all : named).map((row) => {
    return {
      test,
      row,
      names: [nameTest(name, row.planned.name), name, row.planned.name],
      weight: weighRow(row, suite),
    };
  });
}
