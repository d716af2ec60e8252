import "../catalog/all-packs.ts";
import { findRecordedFlows } from "../adopt/adopt.ts";
import type { VerbSettings } from "./config/settings.ts";
import { scenarioFiles } from "./scenario-files.ts";
import { findSearchProblem } from "../search/strategies/search-problem.ts";
import { withoutWrittenFaults } from "../plans/generate-plan.ts";
import { SURVEY_SEED } from "../survey/survey.ts";
import { surveyScenario } from "../examine/discovery.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { hasGenerator } from "../lab/scenario/timeline.ts";
import { consoleReport } from "../output/console/console-report.ts";
import { Findings } from "../output/console/explore-findings.ts";
import { EXPLORE_RUNS, type EXPLORE, type FlagsOf } from "./flags.ts";
import { pc, stderr } from "../output/console/output.ts";
import { surveyHere, SurveyWorker } from "./survey-worker.ts";
import { runMany } from "./many-runs.ts";
import { findListSurvey, listPairSeeds } from "../search/strategies/pairs/pair-seeds.ts";
import { findListRules, isRecorded, findListWorkload, hasComparedStep } from "../lab/scenario/check-list-rules.ts";
import { listedRules } from "../lab/pack/lookups.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { UNLIMITED_RUNS } from "../search/sweep/verdict.ts";
import { listOpeningRuns, reachesIncidents } from "../search/strategies/incidents/incident-seeds.ts";
import { withIncidentSurvey } from "../suite/incidents/incident-base.ts";
import { readKnown } from "./explore-known.ts";
import { adviseOnSnapshot } from "./snapshot-advice.ts";
import { probeSurvey } from "../search/strategies/probed-survey.ts";

/** Runs of a scenario that fails without faults: that failure hides what faults would show. */
const RUNS_OF_BROKEN = 10;
/** Runs after the pairs, if no rule is about the data: faults can then show only crashes and wrong statuses. */
const RUNS_WITHOUT_RULES = 20;

/** Searches scenarios for faults that break them, and shrinks what it finds. */
export function run(flags: FlagsOf<typeof EXPLORE>): Promise<number> {
  const surveys = new SurveyWorker();
  let shrinkMs = flags["shrink-for"];
  return runMany("explore", flags, {
    findWarmWorker: () => surveys.worker,
    limitMs: flags.for,
    findDefaultPaths,
    readKnown,
    createFindings: (options) => new Findings({ ...options, limitMs: shrinkMs }),
    async choose(scenarios, _settings, last) {
      const refusal = await surveyAll(scenarios, surveys);
      if (refusal !== 0) return refusal;
      const given = last?.seeds ?? flags.seeds;
      if (given !== undefined) return { scenarios, seeds: given, plans: "search" };
      if (await lackModules(scenarios)) {
        stderr.write(pc.dim("A program cannot load its modules, so there is nothing to search or to shrink.\n"));
        shrinkMs = 1;
        return { scenarios, seeds: SURVEY_SEED, plans: "search" };
      }
      const pairs = listPairSeeds(await Promise.all(scenarios.map(findListSurvey)));
      const others = flags.runs === 0 ? [] : [await chooseSeeds(scenarios, flags.runs, flags.for !== undefined)];
      if (pairs.length + others.length > 0) return { scenarios, seeds: [...pairs, ...others].join(), plans: "search" };
      stderr.write(
        `${pc.yellow("?")} Inconclusive: with --runs 0 only pairs of requests are tried, and there are none. Leave out --runs 0, or add steps that read and then change the same data.\n`,
      );
      return 3;
    },
  }).finally(() => surveys.close());
}

/** The recording, and the scenarios of the settings except a stack that `init` has only guessed. */
async function findDefaultPaths({ scenarios }: VerbSettings): Promise<readonly string[] | undefined> {
  const flows = findRecordedFlows();
  if (flows === undefined) return scenarios;
  const { isProbe } = await import("../adopt/record/stack-scenario.ts");
  return [flows, ...scenarioFiles(scenarios ?? []).filter((file) => !isProbe(file))];
}

async function lackModules(scenarios: readonly LoadedScenario[]): Promise<boolean> {
  for (const loaded of scenarios) {
    const { outcome, errors } = (await surveyScenario(loaded)).result;
    if (outcome !== "violated" || !/Cannot find (?:module|package) /.test(errors?.[0]?.message ?? "")) return false;
  }
  return true;
}

/** A survey that failed is a finding, so its seed comes first. */
async function chooseSeeds(
  scenarios: readonly LoadedScenario[],
  runs: number | undefined,
  isTimed: boolean,
): Promise<string> {
  const surveys = await Promise.all(scenarios.map((loaded) => surveyScenario(loaded)));
  const broken = surveys.filter(({ result }) => result.outcome === "violated").length;
  const upTo = async (count: number): Promise<string> => {
    const prepared = [];
    for (const loaded of scenarios) {
      // The rows of a leader, which the scenario may name, exist only once the probes have found it.
      const survey = await probeSurvey(loaded, (await surveyScenario(loaded)).survey);
      prepared.push([
        loaded,
        reachesIncidents([loaded, survey], count) ? await withIncidentSurvey(loaded, survey) : survey,
      ] as const);
    }
    const opening = listOpeningRuns(prepared);
    return broken === 0 ? listSeeds(opening, count) : `${SURVEY_SEED},${listSeeds(opening, Math.max(1, count - 1))}`;
  };
  if (runs !== undefined) return upTo(Math.ceil(runs / scenarios.length));
  if (isTimed) return upTo(UNLIMITED_RUNS);
  if (broken < scenarios.length && scenarios.every(isRecorded))
    return upTo(Math.ceil(RUNS_WITHOUT_RULES / scenarios.length));
  if (broken < scenarios.length) return upTo(scenarios.every(hasOnlyListRules) ? RUNS_WITHOUT_RULES : EXPLORE_RUNS);
  stderr.write(
    pc.dim(
      `A run without generated faults fails, so the search ends after ${RUNS_OF_BROKEN} runs. For more, pass --runs.\n`,
    ),
  );
  return upTo(RUNS_OF_BROKEN);
}

/** The opening runs, and then further numbers. */
function listSeeds(opening: readonly (string | number)[], count: number): string {
  const last = opening.findLast((seed) => typeof seed === "number") ?? 0;
  const rest = count - opening.length;
  return [...opening.slice(0, count), ...(rest > 0 ? [`${last + 1}..${last + rest}`] : [])].join();
}

function canTryPairs({ scenario }: LoadedScenario): boolean {
  return findListWorkload(scenario) >= 0 && !hasComparedStep(scenario) && !scenario.workload.some(hasGenerator);
}

function hasOnlyListRules({ scenario }: LoadedScenario): boolean {
  const rules = findListRules(scenario);
  const others = listedRules(scenario).filter((name) => name !== "all" && !Object.hasOwn(rules, name));
  return Object.keys(rules).length > 0 && others.length + scenario.finally.length === 0;
}

/** Runs each scenario without faults. @returns the exit code, if one of them cannot be searched; otherwise 0. */
async function surveyAll(scenarios: readonly LoadedScenario[], surveys: SurveyWorker): Promise<number> {
  const unsearched: LoadedScenario[] = [];
  for (const loaded of scenarios) {
    const { name } = loaded.scenario;
    try {
      const list = await findListSurvey(loaded);
      if (list?.recording?.obstacle !== undefined) unsearched.push(loaded);
    } catch (error) {
      const [problem] = error instanceof ScenarioError && error.code === "EXPLORE_UNDECIDED" ? error.problems : [];
      if (problem === undefined) throw error;
      stderr.write(`${pc.yellow("?")} ${problem.message}\n  Expected ${problem.expected ?? ""}.\n`);
      return 3;
    }
    // The verdict names such a flow. If no flow is left, the run of the last one shows the cause.
    if (unsearched.includes(loaded) && unsearched.length < scenarios.length) continue;
    // The survey of a list has many runs, which this process has just made.
    const isOneRun = Object.keys(findListRules(loaded.scenario)).length === 0;
    const surveyed = await (isOneRun ? surveys.survey(loaded, scenarios) : surveyHere(loaded));
    const obstacle = findSearchProblem(loaded, surveyed);
    if (obstacle !== undefined) {
      if (surveyed.result.exitCode !== 0) stderr.write(consoleReport({ result: surveyed.result }));
      stderr.write(`${pc.yellow("?")} ${obstacle.message}\n  Expected ${obstacle.expected}.\n`);
      return surveyed.result.exitCode || 3;
    }
    if (surveyed.slowness !== undefined) stderr.write(pc.dim(`${surveyed.slowness}\n`));
    for (const advice of adviseOnSnapshot(loaded, surveyed)) stderr.write(pc.dim(`${advice}\n`));
    // A history is judged under any order of its requests already.
    const hasHistory = surveyed.survey.cluster?.operations === "history";
    if (!hasHistory && canTryPairs(loaded) && findListRules(loaded.scenario).serializable === undefined)
      stderr.write(pc.dim(`To find races in ${name} without writing a rule, add serializable to its checks.\n`));
    if (withoutWrittenFaults(loaded) !== loaded)
      stderr.write(
        pc.dim(`Generated faults replace the faults and expectations of ${name}. To keep them, add "explore: {}".\n`),
      );
  }
  return 0;
}
