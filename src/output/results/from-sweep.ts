// A sweep or a search as test results, one for each scenario.
import type { Failure } from "../../examine/failure/failure.ts";
import type { IncidentTable } from "../../report/suite/suite-model.ts";
import { listComparisons } from "../../search/sweep/comparisons.ts";
import {
  countVerdicts,
  describeWarnings,
  findQuickest,
  groupUndecided,
  listUncovered,
} from "../../search/sweep/result.ts";
import { EMPTY_STATISTICS } from "../../search/sweep/statistics.ts";
import { decideSweep } from "../../search/sweep/verdict.ts";
import { describeChecked, listSearchedRules } from "../console/checked.ts";
import { findIncidentTable, listShrunkRuns } from "../console/explore-incidents.ts";
import { repeatLine, replayOf, type ReportedSweep } from "../console/sweep-report.ts";
import { sweepCases } from "./sweep-cases.ts";
import { SweptRuns } from "./swept-runs.ts";
import type { RunGroup, SweepTotals, TestNote, TestResult, TestResults } from "./test-result.ts";
import { readMainItem } from "../../examine/failure/stored-names.ts";
import { measureProgress } from "../../search/sweep/progress.ts";
import { listSweptStorms } from "./suite-facts.ts";
import { describeTestedSweep } from "./tested-system.ts";
import { describeShrunkTimeline } from "../../suite/timelines.ts";

export function fromSweep(sweep: ReportedSweep): TestResults {
  const { result, startedAt, timing } = sweep;
  const { plan, tallies, shard, tool } = result;
  const runs = new SweptRuns(sweep);
  const { doubts: allDoubts } = decideSweep(result, sweep);
  const variants = plan.scenarios.map((swept, index) => ({
    index,
    swept,
    statistics: tallies[index] ?? EMPTY_STATISTICS,
    table: swept.incidents && describeTable(sweep, index),
  }));
  const byMatrix = Map.groupBy(variants, ({ index, swept: { path, variant } }) =>
    variant ? `${path} ${variant.of}` : index,
  );
  const systems = new Map(
    [...byMatrix.values()].flatMap(([first, ...others]) => {
      if (first === undefined) return [];
      const { name, variant } = first.swept;
      return [[first.index, describeTestedSweep(variant?.of ?? name, [first, ...others])] as const];
    }),
  );
  const tests = variants.map(({ index, swept, statistics, table }): TestResult => {
    const { name, path } = swept;
    const counts = runs.count(index);
    const doubts = allDoubts.filter(({ scenario }) => scenario === index);
    const doubtNotes = doubts.map(({ reason, nextStep }, i): TestNote => {
      const message = `${reason.charAt(0).toUpperCase()}${reason.slice(1)}. ${nextStep}`;
      return { id: `${index} doubt ${i}`, rank: -1, verdict: "inconclusive", scenario: name, message, count: 0 };
    });
    return {
      kind: "sweep",
      scenario: name,
      file: path === "" ? undefined : path,
      seeds: `seeds ${plan.seeds}`,
      shard,
      startedAt,
      // Scenarios share the processors, so the first has the time of all.
      wallMs: index === 0 ? (timing?.wallMs ?? 0) : 0,
      properties: {
        scenario: path,
        seeds: plan.seeds,
        runs: String(statistics.runs),
        digest: tallies[index]?.digest ?? "",
        version: tool.version,
      },
      cases: sweepCases(sweep, index),
      counts,
      cells: runs.listCells(index),
      failures: runs.listFailures(index),
      notes: [...doubtNotes, ...runs.listNotes(index)],
      statistics,
      swept,
      facts: listSweptStorms(result, index, counts.failed),
      system: systems.get(index),
      ...(table && { incidents: { table, advice: [] } }),
      doubts: doubts.map(({ reason, nextStep }) => `Inconclusive: ${reason}. ${nextStep}`),
      warnings: describeWarnings(statistics),
      uncovered: listUncovered(swept, statistics).map((missing) => `${missing.kind} ${missing.name}`),
    };
  });
  return { tests, sweep: sumUp(sweep, runs.planned) };
}

function describeTable(sweep: ReportedSweep, scenario: number): IncidentTable {
  const table = findIncidentTable(sweep, scenario);
  const kept = listShrunkRuns(sweep).filter(({ run }) => run.report !== undefined);
  const rows = table.rows.map((row) => {
    const { result } = kept.find(({ run }) => run.report === row.run?.report) ?? {};
    return { ...row, shrunk: describeShrunkTimeline(result) };
  });
  return { ...table, rows };
}

function sumUp(sweep: ReportedSweep, planned: number): SweepTotals {
  const { result, metrics } = sweep;
  const { plan, tallies, failures, total } = result;
  const isSearch = plan.plans === "search";
  const { text, isGeneric } = describeChecked(
    tallies.flatMap(listSearchedRules),
    tallies.flatMap(({ expects }) => Object.keys(expects)).length,
  );
  const commandOf = (run: Pick<Failure, "place" | "seed">): string => repeatLine(result, run);
  return {
    kind: isSearch ? "search" : "sweep",
    seeds: plan.seeds,
    planned,
    total,
    counts: countVerdicts(result),
    caveat: findCaveat(sweep),
    checkedOnly: isGeneric && isSearch && failures.length === 0 ? text : undefined,
    comparisons: listComparisons(result, { commandOf, metrics }),
    progress: isSearch ? measureProgress(result) : undefined,
    groups: listGroups(sweep),
  };
}

/** Why the runs are no pass, if no listed run says so. */
function findCaveat(sweep: ReportedSweep): string | undefined {
  const { failures, undecided = [] } = sweep.result;
  const { state, headline, doubts } = decideSweep(sweep.result, sweep);
  const hasCaveat = state === "undecided" ? failures.length === 0 : state === "partial" && undecided.length === 0;
  if (!hasCaveat) return undefined;
  return doubts[0] === undefined ? headline : `Inconclusive: ${doubts[0].reason}`;
}

function listGroups(sweep: ReportedSweep): RunGroup[] {
  const { result } = sweep;
  const failed = result.groups.map((group) => ({
    what: readMainItem(group),
    count: group.count,
    firstSeed: group.first,
    message: group.message,
    replay: replayOf(sweep, findQuickest(result, group), "folder"),
  }));
  const undecided = result.plan.scenarios
    .flatMap((_, index) => groupUndecided(result, index))
    .flatMap(({ reason, count, runs: [first] }) => {
      if (first === undefined) return [];
      const replay = replayOf({ result }, first);
      return { what: "inconclusive", count, firstSeed: first.seed, message: reason, replay };
    });
  return [...failed, ...undecided];
}
