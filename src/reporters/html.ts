import { dirname } from "node:path";
import { describeFailure } from "../report/suite/describe-failure.ts";
import {
  countAll,
  sumCounts,
  type SuiteCell,
  type SuiteFailure,
  type SuiteNote,
  type SuiteRun,
  type SuiteScenario,
} from "../report/suite/suite-model.ts";
import { renderSuite } from "../report/suite/suite-page.ts";
import { findReason } from "../runner/failures/failure.ts";
import { addStatistics, countRun, EMPTY_STATISTICS, type RunStatistics } from "../search/sweep/statistics.ts";
import { listFacts } from "./page-facts.ts";
import { hasJudged, isInconclusive } from "../trace/findings.ts";
import { formatWarning, labelWarning, listWarnings } from "../trace/warnings.ts";
import { commandLine, replayLine, shellWord } from "../trace/replay-line.ts";
import type { RunResult } from "../trace/result.ts";
import type { Disclosure } from "../trace/secrets/masks.ts";
import type { ReportedRun, ReportedSuite, Reporter, RunsEnd } from "./reporter.ts";
import { relative } from "../trace/paths.ts";
import { describeChecked } from "./console/checked.ts";
import { adviseOnUpdate } from "./console/suite-lines.ts";

interface ScenarioRuns {
  readonly name: string;
  readonly cells: SuiteCell[];
  tally: RunStatistics;
}

/** Collects single runs for the suite page. Their failures are grouped by scenario and by what failed. */
export class HtmlReporter implements Reporter {
  readonly #folder: string;
  readonly #disclosure: Disclosure;
  /** By file and name, since two files may use one name. */
  readonly #scenarios = new Map<string, ScenarioRuns>();
  readonly #failures = new Map<string, SuiteFailure>();
  readonly #notes = new Map<string, SuiteNote>();
  readonly #suites: SuiteScenario[] = [];
  #hasJudged = false;

  /** @param file  Where the page will be; its links are relative to it. */
  constructor(file: string | undefined, disclosure: Disclosure = { isBare: false }) {
    this.#folder = file === undefined ? "." : dirname(file);
    this.#disclosure = disclosure;
  }

  run(reported: ReportedRun): string {
    const { result, reportPath, suite } = reported;
    if (suite?.isBesideRun === false) return this.#addSuite(suite, result);
    const key = nameScenario(result);
    const scenario = this.#scenarios.get(key) ?? { name: result.scenarioName, cells: [], tally: EMPTY_STATISTICS };
    this.#scenarios.set(key, scenario);
    scenario.tally = addStatistics(scenario.tally, countRun({ place: scenario.cells.length, result, probes: {} }));
    this.#hasJudged ||= hasJudged(result);

    const report = reportPath?.endsWith(".html") === true ? relative(this.#folder, reportPath) : undefined;
    const run = { seed: result.seed, command: replayLine(result), report };
    scenario.cells.push({ ...run, ...this.#addRun(reported, run) });
    return "";
  }

  #addSuite({ result: suite, table, cases }: ReportedSuite, result: RunResult): string {
    const rows = table.rows.map(({ run, ...row }) => ({
      ...row,
      run: run && { ...run, report: run.report && relative(this.#folder, run.report) },
    }));
    const count = (state: string): number => cases.filter((one) => one.state === state).length;
    const warned = rows.filter(({ state }) => state === "warned" || state === "known").length;
    const counts = { passed: count("passed"), failed: count("failed"), inconclusive: count("error"), warned };
    const { text, isGeneric } = describeChecked(suite.checked);
    const incidents = {
      ...table,
      rows,
      notes: [...table.notes, ...(isGeneric ? [text] : []), ...adviseOnUpdate(suite)],
    };
    this.#suites.push({ name: suite.scenario, counts, cells: [], rules: [], faults: [], coverage: [], incidents });
    for (const message of suite.doubts)
      this.#notes.set(nameScenario(result) + message, {
        verdict: "inconclusive",
        scenario: suite.scenario,
        message,
        count: 0,
      });
    this.#hasJudged = true;
    return "";
  }

  #addRun({ result, reportPath }: ReportedRun, run: SuiteRun): Pick<SuiteCell, "verdict" | "failure"> {
    const warnings = listWarnings(result);
    for (const [i, warning] of warnings.entries()) {
      const label = labelWarning(warning);
      const isFirst = warnings.findIndex((other) => labelWarning(other) === label) === i;
      if (isFirst) this.#addNote(result, [label], { verdict: "warned", message: formatWarning(warning), run });
    }
    if (result.exitCode === 0) return { verdict: warnings.length > 0 ? "warned" : "passed" };

    const reason = { ...findReason(result), outcome: result.outcome };
    if (isInconclusive(result.outcome)) {
      this.#addNote(result, reason.what, { verdict: "inconclusive", message: reason.message, run });
      return { verdict: "inconclusive" };
    }
    const key = JSON.stringify([nameScenario(result), reason.what]);
    const folder = run.report === undefined ? undefined : dirname(reportPath ?? "");
    const known = this.#failures.get(key) ?? {
      ...describeFailure(reason, result),
      scenarios: [result.scenarioName],
      count: 0,
      run,
      shrinkCommand: folder && commandLine(`shrink ${shellWord(folder)}`),
    };
    this.#failures.set(key, { ...known, count: known.count + 1 });
    return { verdict: "failed", failure: [...this.#failures.keys()].indexOf(key) };
  }

  #addNote(result: RunResult, what: readonly string[], note: Pick<SuiteNote, "verdict" | "message" | "run">): void {
    const key = JSON.stringify([nameScenario(result), note.verdict, what]);
    const known = this.#notes.get(key) ?? { ...note, scenario: result.scenarioName, count: 0 };
    this.#notes.set(key, { ...known, count: known.count + 1 });
  }

  end({ planned }: RunsEnd): string {
    const scenarios = [...this.#suites, ...[...this.#scenarios.values()].map(describeScenario)];
    const cells = scenarios.flatMap((scenario) => scenario.cells);
    const notes = [...this.#notes.values()];
    const isUnchecked =
      !this.#hasJudged &&
      cells.length > 0 &&
      cells.every(({ verdict }) => verdict === "passed" || verdict === "warned");
    const model = {
      kind: "suite",
      seeds: [...new Set(cells.map(({ seed }) => seed))].join(),
      planned: planned - this.#suites.length + countAll(sumCounts(this.#suites)),
      caveat: isUnchecked ? "Nothing was checked" : undefined,
      failures: [...this.#failures.values()],
      notes: ["inconclusive", "warned"].flatMap((verdict) => notes.filter((note) => note.verdict === verdict)),
      scenarios,
    } as const;
    return renderSuite(model, this.#disclosure);
  }
}

function nameScenario({ source, scenarioName }: RunResult): string {
  return `${source?.path ?? ""} ${scenarioName}`;
}

function describeScenario({ name, cells, tally }: ScenarioRuns): SuiteScenario {
  const count = (verdict: SuiteCell["verdict"]): number => cells.filter((cell) => cell.verdict === verdict).length;
  const counts = {
    passed: count("passed") + count("warned"),
    failed: count("failed"),
    inconclusive: count("inconclusive"),
    warned: tally.warned ?? 0,
  };
  return { name, counts, cells, ...listFacts(tally) };
}
