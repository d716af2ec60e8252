// `faultline diff` for two tables of incidents. The first one takes the place of the accepted results.
import { existsSync, readFileSync } from "node:fs";
import { exitCodeOf, worstExitCode } from "../lab/run/outcome.ts";
import { isAcceptedFile } from "../lab/scenario/accepted-path.ts";
import { ScenarioError, valueAt } from "../lab/scenario/problems.ts";
import { DEFAULT_TIMINGS } from "../lab/scenario/suite-schema.ts";
import { compareVerdicts } from "../runner/failures/incident-outcome.ts";
import { readAccepted } from "../suite/accepted-file.ts";
import { compareCosts, type Comparison } from "../suite/compare.ts";
import { createRange, listNeverSeen } from "../suite/ranges.ts";
import { CHANGE_EXIT_CODES } from "../suite/judge-row.ts";
import { describeMove } from "../suite/suite-table.ts";
import {
  listShownDifferences,
  nameTest,
  SUITE_VERSION,
  type Accepted,
  type Cost,
  type Margins,
  type SuiteResult,
} from "../suite/suite.ts";
import type { SweepResult } from "../search/sweep/result.ts";
import type { Measurement } from "../results/metrics.ts";
import { join } from "../text/paths.ts";
import { plural } from "../text/words.ts";
import { MARKS } from "../output/console/incident-lines.ts";
import { forPeople, pc, stdout } from "../output/console/output.ts";
import { readMargins } from "../suite/conditions.ts";

interface CostTable {
  readonly rows: Accepted;
  readonly margins?: Margins;
  /** A search has one timing of each row, and no ids of failures. */
  readonly isSearch?: true;
  readonly isPartial?: boolean;
  /** The rows that ended at their first failure. They have no costs. */
  readonly endedEarly?: readonly string[];
}

interface Paths {
  readonly first: string;
  readonly second: string;
  readonly json: boolean;
}

/** @returns the exit code; `undefined` if neither path is a table. */
export function diffTables(flags: Paths): number | undefined {
  const first = readTable(flags.first);
  const second = readTable(flags.second);
  if (first === undefined && second === undefined) return undefined;
  if (first === undefined || second === undefined || first.isSearch !== second.isSearch)
    throw refuse(
      first === undefined ? flags.first : flags.second,
      "It is missing, or not the same kind of result as the other.",
    );
  const neverSeen = listNeverSeen(first.rows);
  /** By row: the differences that the text lists. JSON has all. */
  const shown = new Map<string, readonly string[]>();
  const rows = [...new Set([...first.rows.keys(), ...second.rows.keys()])].map((name) => {
    const old = first.rows.get(name);
    const now = second.rows.get(name);
    const own = second.margins ?? readMargins(now);
    const margins = { ...own, requestRate: (second.margins ?? first.margins ?? own).requestRate, neverSeen };
    const compare = [first, second].some(({ endedEarly }) => endedEarly?.includes(name))
      ? compareFailures
      : compareCosts;
    const compared =
      old && now
        ? compare(old, now, margins, { row: name })
        : { change: old ? ("gone" as const) : ("new" as const), differences: now?.fails ?? [], notices: [] };
    const { change, differences, notices } = compared;
    shown.set(name, listShownDifferences(compared));
    return {
      name,
      change,
      differences,
      notices,
      exitCode: CHANGE_EXIT_CODES[change === "new" && differences.length > 0 ? "worse" : change] ?? 0,
    };
  });
  const changed = rows.filter(({ change }) => change !== "same");
  const lines = changed.flatMap(({ name, change, exitCode }) => {
    const differences = shown.get(name) ?? [];
    const mark = MARKS[exitCode === 0 ? "passed" : exitCode === exitCodeOf("violated") ? "failed" : "inconclusive"]();
    return [`${mark} ${pc.bold(`${name} ${describeMove(change)}`)}`, ...differences.map((text) => `  ${text}`)];
  });
  const notices = [...new Set(rows.flatMap((row) => row.notices))].map((text) => `${MARKS.warned()} ${text}`);
  const exitCode = worstExitCode(rows.map((row) => row.exitCode));
  const caveat = first.isSearch
    ? ` A search has only one timing of each; faultline run compares ${DEFAULT_TIMINGS}.`
    : "";
  forPeople(flags.json).write(
    `${[...notices, ...lines, `${changed.length} of ${plural(rows.length, "row")} changed.${caveat}`].join("\n")}\n`,
  );
  if (flags.json) stdout.write(`${JSON.stringify({ isSame: changed.length === 0, rows, exitCode })}\n`);
  return exitCode;
}

function compareFailures(old: Cost, now: Cost, margins: Margins): Comparison {
  const comparison = compareCosts({ fails: old.fails, metrics: {} }, { fails: now.fails, metrics: {} }, margins);
  return {
    ...comparison,
    notices: ["A row that ended at its first failure has no costs, so only its failures are compared."],
  };
}

function readTable(path: string): CostTable | undefined {
  const accepted = isAcceptedFile(path) ? readAccepted(path) : undefined;
  if (accepted !== undefined) return { rows: accepted };
  const file = [join(path, "suite.json"), join(path, "sweep.json")].find((one) => existsSync(one)) ?? path;
  let value: unknown;
  let table: CostTable | undefined;
  try {
    value = JSON.parse(readFileSync(file, "utf8"));
    if (valueAt(value, ["kind"]) === "suite" && valueAt(value, ["schema"]) === SUITE_VERSION)
      table = readSuite(value as SuiteResult);
    else if (valueAt(value, ["tallies"]) !== undefined) table = readSearch(value as SweepResult);
  } catch {
    if (value !== undefined || file !== path) throw refuse(file, "The file is damaged.");
  }
  if (table?.isPartial === true) throw refuse(file, "It lacks most costs. Run the suite again without --quick.");
  if (table?.rows.size === 0) throw refuse(file, "It has no measured incident.");
  return table;
}

function readSuite({ rows, margins }: SuiteResult): CostTable {
  const costs = rows.flatMap(({ name, cost, known, failedAt, worst }): [string, Cost][] => {
    if (failedAt === undefined) return cost === undefined ? [] : [[name, cost]];
    // The metrics of a few timings cannot be compared with those of all.
    const fails = worst?.failureIds;
    return fails === undefined ? [] : [[name, { fails: [...new Set([...known, ...fails])], metrics: {} }]];
  });
  return {
    rows: new Map(costs),
    endedEarly: rows.flatMap(({ name, failedAt }) => (failedAt === undefined ? [] : name)),
    margins,
    isPartial: rows.some(({ isSample }) => isSample),
  };
}

function readSearch({ plan, tallies }: SweepResult): CostTable {
  const rows = plan.scenarios.flatMap(({ name: scenario, incidents = [] }, index) =>
    incidents.flatMap(({ id, name = id, length }): [string, Cost][] => {
      const { verdict = "not-tried", metrics } = tallies[index]?.incidents?.[id] ?? {};
      if (metrics === undefined || compareVerdicts(verdict, "passed") < 0) return [];
      const ranges = (Object.entries(metrics) as [string, Measurement][]).map(
        ([metric, { value, unit }]) => [metric, createRange([value], unit)] as const,
      );
      return [
        [
          nameTest(scenario, name),
          { length, fails: verdict === "failed" ? ["a rule"] : [], metrics: Object.fromEntries(ranges) },
        ],
      ];
    }),
  );
  return { rows: new Map(rows), isSearch: true };
}

function refuse(file: string, message: string): ScenarioError {
  const expected = "two single runs, two searches with incidents, or two of suite.json and accepted results";
  return new ScenarioError({ code: "RESULT_FILE", file, message, expected });
}
