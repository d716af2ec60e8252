// The rows of a suite as tests of a test runner.
import { stripVTControlCharacters } from "node:util";
import "../../catalog/all-packs.ts";
import { didFail } from "../../output/results/test-result.ts";
import { listSuiteCases } from "../../output/results/suite-cases.ts";
import { adviseOnUpdate } from "../../output/console/suite-lines.ts";
import { judgeSuite } from "../../suite/judge-suite.ts";
import { runRows, type RowRun } from "../../suite/run-rows.ts";
import { openSuite, type SuiteRun } from "../../suite/suite-run.ts";
import { nameTest } from "../../suite/suite.ts";
import { optionsOf, type Declare } from "./declare-test.ts";
import { ScenarioFailure } from "./scenario-failure.ts";
import { loadSource } from "./scenario-source.ts";
import { ignoreReports } from "../../report/ignore-reports.ts";
import { reportsOf } from "./settings.ts";
import { explainStorm } from "../../search/shrink/shrink-storm.ts";

export interface SimSuiteOptions {
  /** A scenario file with `incidents` or `faults`. */
  readonly scenario: string | URL;
  /** Folder for the timelines of failed rows, `false` for none; default `reports`. */
  readonly reports?: string | false;
  /** Of each row, ms of real time; default 10 minutes. */
  readonly timeout?: number;
}

/**
 * Declares one test for each row of a scenario, as `faultline run` judges it. It first runs the scenario without faults, so await it.
 *
 * @example
 * await simSuite("scenarios/shop.yaml");
 */
export type SimSuite = (scenario: string | URL | SimSuiteOptions) => Promise<void>;

const TIMEOUT_MS = 600_000;

export function simSuiteBy(test: Declare & { readonly skip: Declare }): SimSuite {
  return async (given) => {
    const { scenario, reports: folder, timeout = TIMEOUT_MS } = optionsOf(given) as SimSuiteOptions;
    // `faultline record` runs a project's tests for their real requests.
    if (process.env["FAULTLINE_RECORD"] !== undefined)
      return void test.skip(String(scenario), { timeout }, () => Promise.resolve());
    const loaded = await loadSource(scenario);
    const reports = reportsOf(folder, process.env);
    const suite = await openSuite(loaded, {
      explainStorm,
      output: reports === undefined ? undefined : { reports, name: undefined, isBare: false },
      isUpdate: false,
    });
    const { name } = loaded.scenario;
    const { faultless } = suite.plan;
    if (suite.isBroken && faultless !== undefined)
      throw new ScenarioFailure({ result: faultless }, { place: "without faults" });
    if (suite.all.length === 0)
      throw new Error(`${name} has no row. ${suite.plan.notes[0] ?? 'Add "incidents: all", or faults.'}`);
    for (const row of suite.all)
      test(nameTest(name, row.planned.name), { timeout }, async (context) => {
        await runRows([row], { workers: 1, onTiming: () => context.signal?.aborted !== true });
        await suite.explain(row);
        if (reports !== undefined && row.judge().report !== undefined) await ignoreReports(reports);
        const gap = checkRow(suite, row);
        if (gap !== undefined) (context as { skip?: (reason: string) => void }).skip?.(gap);
      });
  };
}

/** The last row also fails for a doubt about the whole suite. @returns the reason why the row says nothing. */
function checkRow(suite: SuiteRun, row: RowRun): string | undefined {
  const result = judgeSuite(suite.parts, { isShard: false });
  const cases = listSuiteCases(result, row.explained === undefined ? [] : [row.explained.result]);
  const own = (row === suite.all.at(-1) ? cases.at(-1) : cases[suite.all.indexOf(row)]) as (typeof cases)[number];
  if (!didFail(own)) return own.state === "skipped" ? own.message : undefined;
  const { report } = row.judge();
  const lines = [
    own.message,
    ...own.details,
    ...(report === undefined ? [] : [`report ${report}`]),
    ...adviseOnUpdate({ ...result, rows: [row.judge()] }),
  ];
  throw new Error(stripVTControlCharacters(lines.join("\n")));
}
