import { inspect } from "node:util";
import { test } from "vitest";
import { formatScenarioYaml } from "../../search/shrink/write-finding.ts";
import { searchPlans, type Search, type SearchOptions } from "../../search/search-plans.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { addNotes, declareTest, optionsOf, type Declare, type RunningTest } from "../tests/declare-test.ts";
import { replayLines, reportLine, writtenRun } from "../tests/replay-lines.ts";
import { ScenarioFailure } from "../tests/scenario-failure.ts";
import { loadSource, type ScenarioSource } from "../tests/scenario-source.ts";
import type { SimTestBody } from "../tests/sim-test.ts";
import { beginningOf, reportsOf, type Beginning } from "../tests/settings.ts";
import { saveScenario } from "../tests/saved-scenario.ts";
import { findSecrets } from "../../catalog/find-secrets.ts";
import { maskScenario } from "../../lab/secrets/scenario-secrets.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";

export interface ExploreOptions extends Pick<SearchOptions, "runs" | "shrinkRuns"> {
  /** Scenario whose faults are drawn: by its `plan`, if it has one; otherwise drawn faults replace its own. */
  readonly scenario: ScenarioSource;
  /** Seed of the search; default a number that the name of the test gives. `FAULTLINE_EXPLORE` wins over it. */
  readonly seed?: number;
  /** The run to begin with, as a failure prints it. */
  readonly path?: string;
  /** Folder for the report and the scenario of a failure, `false` for none; default `reports`. `FAULTLINE_REPORTS` wins over it. */
  readonly reports?: string | false;
  /** Of the whole test, ms of real time; default 30 s and 2 s more for each run. */
  readonly timeout?: number;
}

export interface Explore {
  /**
   * Declares a test that searches for faults that make a scenario fail, as `faultline explore` does. It shrinks a
   * failure while it keeps failing in the same way, and prints it as a standalone scenario.
   *
   * @param scenario  The scenario, or options that include it.
   * @param judge     Judges each run in addition to the scenario's own checks.
   * @example
   * explore("survives whatever breaks", { scenario, runs: 50 });
   */
  (name: string, scenario: ScenarioSource | ExploreOptions, judge?: SimTestBody): void;
  only(name: string, scenario: ScenarioSource | ExploreOptions, judge?: SimTestBody): void;
  skip(name: string, scenario: ScenarioSource | ExploreOptions, judge?: SimTestBody): void;
}

const TIMEOUT_MS = 30_000;
const TIMEOUT_OF_RUN_MS = 2_000;
const RUNS = 100;
const SHRINK_RUNS = 200;

/**
 * Declares a test that searches for faults that break a scenario, as `faultline explore` does. The test fails with the
 * shrunk failure.
 */
export const explore: Explore = Object.assign(declaring(test), {
  only: declaring(test.only),
  skip: declaring(test.skip),
});

function declaring(
  declare: Declare,
): (name: string, scenario: ScenarioSource | ExploreOptions, judge?: SimTestBody) => void {
  return function exploreOf(name, scenario, judge) {
    const options: ExploreOptions = optionsOf(scenario);
    const { runs = RUNS, shrinkRuns = SHRINK_RUNS } = options;
    const beginning = beginningOf(options, name, process.env);
    declareTest(declare, {
      name,
      timeout: options.timeout ?? TIMEOUT_MS + TIMEOUT_OF_RUN_MS * (runs + shrinkRuns),
      calledAs: exploreOf,
      async run(running) {
        const template = await loadSource(options.scenario);
        const { signal } = running;
        const search = await searchPlans(template, {
          ...beginning,
          runs,
          shrinkRuns,
          signal,
          ...(judge === undefined ? {} : { judge }),
        });
        if (search.found !== undefined)
          await fail({ found: search.found, runs: search.runs, template, options, beginning, test: running });
        if (search.runs === 0)
          throw new ScenarioError({
            code: "EXPLORE_UNDECIDED",
            message: "The search made no run.",
            expected: "runs of at least 1",
          });
        for (const warning of search.warnings ?? []) console.warn(`Warning of ${warning}`);
        for (const { seed, path, reason } of search.undecided ?? [])
          console.warn(
            `Seed ${seed} was inconclusive: ${reason}\n  again with FAULTLINE_EXPLORE=${beginning.seed}:${path}`,
          );
      },
    });
  };
}

interface Failed {
  readonly found: NonNullable<Search["found"]>;
  readonly runs: number;
  readonly template: LoadedScenario;
  readonly options: ExploreOptions;
  readonly beginning: Beginning;
  readonly test: RunningTest;
}

/** @throws {ScenarioFailure} with the smallest plan; what the judge threw, with the same lines. */
async function fail({ found, runs, template, options, beginning, test: running }: Failed): Promise<never> {
  const { run, seed, path, input } = found;
  const yaml = formatScenarioYaml(maskScenario(input, findSecrets(run)));
  const reports = reportsOf(options.reports, process.env);
  const variable = `FAULTLINE_EXPLORE=${beginning.seed}:${path}`;
  const foot: string[] = [];
  if (reports !== undefined) {
    foot.push(await reportLine("report    ", reports, () => writtenRun(reports, run, { test: running, variable })));
    const replay: string[] = [];
    const save = async (): Promise<string> => {
      const saved = await saveScenario(reports, { input, origin: template, result: run.result });
      if (saved.command === undefined) replay.push(`replay    only with the command below. ${saved.obstacle}`);
      else if (found.thrown === undefined) replay.push(`replay    ${saved.command}`);
      else replay.push(`replay    ${saved.command}  # repeats the run; only the command below also calls the judge`);
      return saved.path;
    };
    foot.push(await reportLine("scenario  ", reports, save), ...replay);
  }
  foot.push(...replayLines({ test: running, variable }).map((line) => line.replace(/^replay {2}/, "again     ")));
  const notes = [
    `plan ${runs} of ${options.runs ?? RUNS} fails; it was made smaller ${times(found.shrinks)}  ` +
      `{ seed: ${beginning.seed}, path: ${JSON.stringify(path)} }`,
    "",
    ...yaml.trimEnd().split("\n"),
    "",
    ...foot,
  ];
  if (found.thrown !== undefined) {
    addNotes(found.thrown, [`${template.scenario.name}: seed=${seed}`, ...notes]);
    throw found.thrown instanceof Error
      ? found.thrown
      : new ScenarioFailure(run, { title: `the judge threw ${inspect(found.thrown)}`, foot: notes });
  }
  throw new ScenarioFailure(run, { foot: notes });
}

function times(count: number): string {
  return count === 1 ? "once" : `${count} times`;
}
