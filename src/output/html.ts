// The page of many runs, for `run`, `corpus`, `sweep`, `explore` and `merge` alike.
import { dirname } from "node:path";
import {
  countAll,
  sumCounts,
  type SuiteFailure,
  type SuiteModel,
  type RunLink,
  type SuiteScenario,
} from "../report/suite/suite-model.ts";
import { renderSuite } from "../report/suite/suite-page.ts";
import { addStatistics, EMPTY_STATISTICS } from "../search/sweep/statistics.ts";
import { commandLine, shellWord } from "../results/replay-line.ts";
import { join, relative } from "../text/paths.ts";
import { listFacts } from "./page-facts.ts";
import { isOfScenario } from "../results/properties.ts";
import { listPropertyFacts } from "./results/suite-facts.ts";
import type { CommandResults, TestFailure, TestIncidents, TestNote, TestResult } from "./results/test-result.ts";

interface PageOptions {
  /** The folder that the page will be in. Its links start there. */
  readonly folder: string;
  /** The page quotes nothing that a program sent or printed. */
  readonly isBare?: boolean | undefined;
}

export function formatPage(results: CommandResults, { folder, isBare = false }: PageOptions): string {
  return renderSuite(buildPage(results, folder), { isBare });
}

export function buildPage(results: CommandResults, folder: string): SuiteModel {
  const { tests, sweep } = results;
  // A sweep keeps its timelines in its own folder, which no command writes to.
  const link: Link = (run) => linkFrom(folder, sweep === undefined ? spareReport(run) : run);
  const failures = mergeEntries(tests.flatMap((test) => test.failures));
  const notes = mergeEntries(tests.flatMap((test) => test.notes)).map((note) => ({
    ...note,
    run: note.run && link(note.run),
  }));
  const failureIndexes = new Map(failures.map(({ id }, index) => [id, index]));
  return {
    ...(sweep ?? describeFixedTests(results)),
    failures: failures.map((failure): SuiteFailure => ({ ...failure, run: link(failure.run) })),
    notes: ["inconclusive", "warned"].flatMap((verdict) => notes.filter((note) => note.verdict === verdict)),
    systems: tests.flatMap(({ system }) => system ?? []),
    scenarios: groupByScenario(tests).map((own) => describeScenario(own, { link, failureIndexes })),
  };
}

/** The head of the page for tests that are no sweep. A suite counts as its rows. */
function describeFixedTests({
  tests,
  planned,
}: CommandResults): Pick<SuiteModel, "kind" | "seeds" | "planned" | "caveat"> {
  const suites = tests.filter(({ kind }) => kind === "suite");
  const isUnchecked =
    tests.length > 0 && tests.every(({ run, counts }) => run?.hasJudged === false && counts.passed > 0);
  return {
    kind: "suite",
    seeds: [...new Set(tests.flatMap(({ run }) => run?.seed ?? []))].join(),
    planned: planned - suites.length + countAll(sumCounts(suites)),
    caveat: isUnchecked ? "Nothing was checked" : undefined,
  };
}

function mergeEntries<Entry extends TestFailure | TestNote>(entries: readonly Entry[]): Entry[] {
  const merged = new Map<string, Entry>();
  for (const entry of entries) {
    const first = merged.get(entry.id);
    merged.set(entry.id, first === undefined ? entry : { ...first, count: first.count + entry.count });
  }
  return [...merged.values()].sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
}

/** The single runs of a scenario share one line of the grid, below all other tests. Two files may use one name. */
function groupByScenario(tests: readonly TestResult[]): TestResult[][] {
  const runs = tests.filter(({ kind }) => kind === "run");
  return [
    ...tests.filter(({ kind }) => kind !== "run").map((test) => [test]),
    ...Map.groupBy(runs, ({ file = "", scenario }) => `${file} ${scenario}`).values(),
  ];
}

function describeScenario(
  tests: readonly TestResult[],
  { link, failureIndexes }: { readonly link: Link; readonly failureIndexes: ReadonlyMap<string, number> },
): SuiteScenario {
  const { scenario, file, swept, incidents, facts } = tests[0] as TestResult;
  const cells = tests
    .flatMap((test) => test.cells)
    .map((cell) => ({ ...link(cell), failure: failureIndexes.get(cell.failure ?? "") }));
  const statistics = tests.map((test) => test.statistics ?? EMPTY_STATISTICS).reduce((a, b) => addStatistics(a, b));
  return {
    name: scenario,
    file,
    counts: sumCounts(tests),
    cells,
    ...listFacts(statistics, swept),
    // The entries of the scenario's `sometimes` are in the coverage.
    properties: listPropertyFacts(statistics.properties?.filter((property) => !isOfScenario(property))),
    ...facts,
    ...(facts?.storms && { storms: facts.storms.map((storm) => ({ ...storm, run: storm.run && link(storm.run) })) }),
    ...(incidents && { incidents: describeIncidents(incidents, link) }),
  };
}

function describeIncidents({ table, advice }: TestIncidents, link: Link): TestIncidents["table"] {
  return {
    ...table,
    rows: table.rows.map((row) => ({
      ...row,
      run: row.run && link(row.run),
      sameFailure: row.sameFailure && link(row.sameFailure),
    })),
    notes: [...table.notes, ...advice],
  };
}

type LinkedRun = Partial<Pick<RunLink, "report" | "command">>;
type Link = <Run extends LinkedRun>(run: Run) => Run;

function linkFrom<Run extends LinkedRun>(folder: string, run: Run): Run {
  return run.report === undefined ? run : { ...run, report: relative(folder, run.report), folder: dirname(run.report) };
}

/** `run --seed` would replace the timeline that the page links to. So it writes where `replay` does. */
function spareReport<Run extends LinkedRun>(run: Run): Run {
  const { report, command = "" } = run;
  if (report === undefined || !command.startsWith(commandLine("run "))) return run;
  return { ...run, command: `${command} --reports ${shellWord(join(dirname(dirname(report)), "replay"))}` };
}
