// The choice of the next run. This file is the search that a test calls, and `sweep` is the loop over seeds behind it.
//
// An example. `faultline explore` gets a shop that must never charge an order twice:
//
// 1. `survey` makes one run without faults. It lists the *sites* for a fault, such as `api -> pay POST /charges`.
// 2. `strategies/search-table.ts` gives each seed to a *strategy*, and `strategies/seed.ts` makes a *trial* with that. Most seeds get their
//    faults from `../plans/generators.ts`: kill the caller after its second charge.
// 3. A *judge* names the trial's failures. Those with the same *signature* are one *finding*.
// 4. `shrink` removes faults, clients and requests for as long as the signature stays. The finding is then an ordinary scenario.
//
// A plain sweep is the same loop with the written faults or with random plans, and `pairs` is the strategy for races. A trial
// depends on its seed and the survey alone, so shards add up to the whole.
//
// The folders import each other in one direction: `sweep` → `shrink` → `strategies` → `findings`. The incidents come from `../suite`.
import { hashText } from "../data/hash.ts";
import type { Budget } from "../plans/budget.ts";
import { toLoadedScenario } from "../examine/run-spec.ts";
import { surveyScenario } from "../examine/discovery.ts";
import type { FinishedRun } from "../lab/run/run-once.ts";
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import type { Failure } from "../examine/failure/failure.ts";
import { sweep } from "./sweep/sweep.ts";
import { runsIn, describeWarnings } from "./sweep/result.ts";
import { findListSurvey, listPairSeeds, parsePairSeed } from "./strategies/pairs/pair-seeds.ts";
import { decideSweep } from "./sweep/verdict.ts";

export interface SearchOptions {
  /** The same seed gives the same runs. Any integer of 32 bits. */
  readonly seed: number;
  /** The number of the run to begin with, from 0, as a failure reports it. Of `3:0:1` only the first number counts. */
  readonly path?: string | undefined;
  /** Runs at most; default 100. */
  readonly runs?: number | undefined;
  /** Limit on the runs for shrinking; default 200. */
  readonly shrinkRuns?: number | undefined;
  /** Instead of the budget of the scenario's own plan. */
  readonly budget?: Budget | undefined;
  /** Aborts the search. */
  readonly signal?: AbortSignal | undefined;
  /** Judges a run that passed; what it throws is a failure too. */
  readonly judge?: (run: Required<FinishedRun> & { readonly seed: string }) => void | Promise<void>;
}

/** A failing fault schedule, after shrinking. */
export interface FoundPlan {
  /** The scenario with the generated faults; it fails without its plan. */
  readonly input: ScenarioInput;
  readonly seed: string;
  readonly run: Required<FinishedRun>;
  /** Fingerprint of the failure; all shrunk versions have the same one. */
  readonly fingerprint: string;
  /** Error thrown by `judge`. */
  readonly thrown?: unknown;
}

export interface Search {
  /** Number of plans that ran, without shrinking attempts. */
  readonly runs: number;
  /** Runs that a generated fault left undecided, each with the `path` that repeats it. Absent if there are none. */
  readonly undecided?: readonly { readonly seed: string; readonly path: string; readonly reason: string }[];
  /** One line for each rule that gave a warning in some run. Absent if there are none. */
  readonly warnings?: readonly string[];
  /** Absent when every plan held. */
  readonly found?: FoundPlan & {
    /** With the seed of the search, it leads to this very run. */
    readonly path: string;
    /** Number of successful shrink steps. */
    readonly shrinks: number;
  };
}

const RUNS = 100;

/**
 * Searches for faults that break a scenario, as `faultline explore` does, and shrinks the first failure.
 *
 * @throws {ScenarioError} for an invalid scenario; `EXPLORE_NO_SITES` if no fault can act on it; `EXPLORE_UNDECIDED` if
 * most runs prove nothing, or a listed rule judged nothing.
 */
export async function searchPlans(scenario: LoadedScenario | ScenarioInput, options: SearchOptions): Promise<Search> {
  const [{ findSearchProblem }, { chooseFinding, shrinkRun }, { listOpeningRuns }, { withIncidentSurvey }] =
    await Promise.all([
      import("./strategies/search-problem.ts"),
      import("./sweep/shrink-failures.ts"),
      import("./strategies/incidents/incident-seeds.ts"),
      import("../suite/incidents/incident-base.ts"),
    ]);
  const template = toLoadedScenario(scenario);
  const { runs: wanted = RUNS, shrinkRuns, signal, judge: assert, budget } = options;
  if (signal?.aborted === true || wanted < 1) return { runs: 0 };
  const surveyed = await surveyScenario(template);
  const obstacle = findSearchProblem(template, surveyed);
  if (obstacle !== undefined) throw new ScenarioError(obstacle);
  // The runs of pairs come first, with the paths `pairs-1` and so on.
  const allPairs = listPairSeeds([await findListSurvey(template)]);
  const pairs = options.path === undefined ? allPairs : allPairs.slice(parsePairSeed(options.path) ?? Infinity);
  const survey = await withIncidentSurvey(template, surveyed.survey);
  const paths = [...pairs, ...listPaths(listOpeningRuns([[template, survey]]), options.path, wanted)];
  const seeds = paths.map((path) => (typeof path === "string" ? path : nameSeed(options.seed, path))).join();
  const local = { budget, assert };
  const result = await sweep([template], { seeds, plans: "search", bail: 1, local, ...(signal && { signal }) });
  const runs = runsIn(result);
  const pathOf = ({ place }: Failure): string => String(paths[place]);
  const open = result.undecided?.map((run) => ({ seed: run.seed, path: pathOf(run), reason: run.message }));
  const warnings = result.tallies.flatMap(describeWarnings);
  const counts = { runs, ...(open && { undecided: open }), ...(warnings.length > 0 && { warnings }) };
  // Of a crash and a broken rule, the rule says more.
  const failure = result.failures.find(({ recipe }) => recipe !== undefined) ?? result.failures.at(-1);
  if (failure === undefined) {
    const [doubt] = decideSweep(result, { isRepeat: options.path !== undefined }).doubts;
    // The caller has its own reason for an abort.
    if (doubt === undefined || runs < result.total) return counts;
    const first = open?.[0] === undefined ? "" : ` The first inconclusive run: ${open[0].reason}`;
    throw new ScenarioError({
      code: "EXPLORE_UNDECIDED",
      message: `The search is inconclusive: ${doubt.reason}. ${doubt.nextStep}${first}`,
    });
  }
  const source = { plan: result.plan, scenarios: [template], local };
  const finding = await chooseFinding(result.failures, failure.fingerprint, (one) =>
    shrinkRun(source, one, { runs: shrinkRuns, signal }),
  );
  if (finding === undefined) {
    const message = `The failure of seed ${failure.seed} did not occur again: ${failure.message}`;
    throw new ScenarioError({
      code: "EXPLORE_UNDECIDED",
      message,
      expected: "a deterministic run; see faultline doctor",
    });
  }
  const { input, run, shrinks, thrown } = finding;
  const { seed, fingerprint } = input.found;
  const found = { input, seed, run, fingerprint, shrinks, path: pathOf(failure) };
  return { ...counts, found: thrown === undefined ? found : { ...found, thrown: thrown.error } };
}

/** The paths of `count` runs from `start` on: the seed of a run with incidents, and the index of any other. */
function listPaths(
  opening: readonly (string | number)[],
  start: string | undefined,
  count: number,
): (string | number)[] {
  const all = opening.map((run) => (typeof run === "string" ? run : run - 1));
  const index = Number.parseInt(start ?? "", 10);
  const position = Number.isNaN(index) ? Math.max(0, all.indexOf(start ?? "")) : all.indexOf(index);
  const first = position < 0 ? [] : all.slice(position);
  const next = position < 0 ? index : all.filter((path) => typeof path === "number").length;
  return Array.from({ length: count }, (_, i) => first[i] ?? next + i - first.length);
}

/** The seed of a run: its last number counts the runs, and so selects the family. */
function nameSeed(seed: number, index: number): string {
  return `${(hashText(`search/${seed}`)[0] >>> 0) % 1_000_000}-${index + 1}`;
}
