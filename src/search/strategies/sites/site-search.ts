// One run of the search at sites. It depends only on its seed and on the survey.
import { Rng } from "../../../sim/kernel/rng.ts";
import type { Micros } from "../../../trace/record.ts";
import type { Budget } from "../../../plans/budget.ts";
import { isServiceStack, hasProjectNodes } from "../../../survey/fault-permissions.ts";
import { recheck, withoutPlan, withoutWrittenFaults } from "../../../plans/generate-plan.ts";
import { withTimeToSettle } from "../../../plans/settling.ts";
import type { Survey } from "../../../survey/survey.ts";
import { NO_FAULT } from "../../../lab/checkers/checker.ts";
import type { RunHooks, Steering } from "../../../lab/run/extension.ts";
import { adviseOnListing } from "../../../lab/run/listed-rules.ts";
import type { Surveyed } from "../../../examine/discovery.ts";
import type { LoadedScenario } from "../../../lab/scenario/model.ts";
import type { Problem } from "../../../lab/scenario/problems.ts";
import { findReason } from "../../../examine/failure/failure.ts";
import { pickFamily, type FamilyRun } from "./families.ts";
import { leasesView } from "../../../service/leases.ts";
import { Injector, type InjectedFault } from "./injector.ts";
import { isAtHolder, type RunStrategy } from "./run-strategy.ts";
import { drawRunStrategy } from "./tactics.ts";
import { findOutage } from "./fault-lengths.ts";
import { SearchSpace } from "./search-space.ts";
import { ActionLimits } from "../../../runner/faults/action-limits.ts";
import type { Trial, TrialOptions } from "../../../runner/failures/trial.ts";
import type { Attempt, SearchStrategy, Turn } from "../seed.ts";
import type { SearchFamily } from "../../../sim/faults/actions.ts";
import { hasPassed } from "../../../examine/without.ts";
import { withEvenLatency, withSettledDisks, withWindow, type SearchedScenario } from "../../../plans/variations.ts";
import { isInShare, SHARES } from "../shares.ts";
import { findOvertime, isMissedAfterLoad, withOvertime } from "./overtime.ts";
import { examine } from "../../../examine/examine.ts";

export interface SearchTrial extends Trial {
  readonly family: SearchFamily;
  /** The generated faults that started. */
  readonly hits: readonly InjectedFault[];
  /** True if the deadline of a rule lay beyond its end. */
  readonly isRuleWaiting: boolean;
}

/** The reason why a scenario cannot be searched, if there is one. */
export function findSearchProblem(
  loaded: LoadedScenario,
  { survey, result }: Surveyed,
): (Omit<Problem, "path"> & { readonly expected: string }) | undefined {
  const { name, plan } = loaded.scenario;
  // The survey has none of the variations, and one of them may supply what it lacks.
  const isLeftToRuns = result.exitCode === 3 && plan?.vary !== undefined;
  const isSearchable =
    result.exitCode === 0 || (hasPassed(result) && result.verdicts.some(({ reason }) => reason === NO_FAULT));
  if (!isSearchable && result.outcome !== "violated" && !isLeftToRuns) {
    const advice = adviseOnListing(loaded, result);
    const reason = findReason(result).message + (advice === undefined ? "" : `. ${advice}`);
    const message = `${name} is inconclusive even without generated faults: ${reason}`;
    return { code: "EXPLORE_UNDECIDED", message, expected: "a scenario that passes with faultline run" };
  }
  // A failure without faults is a finding.
  if (!isSearchable || plan !== undefined || new SiteSearch(loaded, survey).space.targets.length > 0) return undefined;
  if (survey.sites.length > 0) {
    const message = `No family of faults is left that can act on the calls of ${name}.`;
    return { code: "EXPLORE_NO_SITES", message, expected: "fewer entries under explore.without and explore.spare" };
  }
  const { workload, finally: finals } = loaded.scenario;
  const endsAtChecks = workload.length === 0 && finals.length > 0;
  const time = endsAtChecks ? "between their start-up and the wait for the final checks" : "after their start-up";
  const message = `${name} has no injection point for a fault: ${time}, its programs made no call, sent no message and wrote no file.`;
  const expected =
    "a workload that sends requests, such as { kind: http, target: http://api:3000, steps: [{ request: GET / }] }, " +
    `or a duration in which a periodic job runs several times${endsAtChecks ? ", with checks that pass at its end too" : ""}. ` +
    "faultline run --logs shows what the programs do";
  return { code: "EXPLORE_NO_SITES", message, expected };
}

const AFTER_POWER_LOSS: Micros = 10_000_000;
const AFTER_RESTART_MAX: Micros = 1_000_000;

/** Starts faults at the calls, messages and file operations that the survey has listed. */
export class SiteSearch implements SearchStrategy<SearchTrial> {
  readonly space: SearchSpace;
  readonly #template: LoadedScenario;
  readonly searched: SearchedScenario;
  readonly #budget: Budget | undefined;

  /** @param budget  Replaces the budget of the scenario's plan. */
  constructor(loaded: LoadedScenario, survey: Survey, budget?: Budget) {
    this.#template = withoutWrittenFaults(loaded);
    this.#budget = budget;
    this.searched = { template: this.#template, survey };
    this.space = new SearchSpace(this.searched);
  }

  async run(options: TrialOptions, { number, isVaried }: Turn): Promise<Attempt<SearchTrial>> {
    const due = pickFamily(options.seed, this.space, number);
    const run = await this.#run(options, due, { isVaried });
    const { survey } = this.space;
    const { result, hits, isRuleWaiting } = run;
    if (!isVaried || survey.isHealingFixed || hits.length === 0) return run;
    const isLeftOpen =
      result.exitCode === 3 || (result.exitCode === 0 && isRuleWaiting && result.warnings !== undefined);
    if (!isLeftOpen && (result.exitCode !== 1 || !isMissedAfterLoad(run.written().scenario, result, survey)))
      return run;
    const overtime = findOvertime(this.#template.scenario, result, survey);
    return { ...run, prolong: () => this.#run(options, due, { overtime }) };
  }

  /** @param changes.isVaried  False for a run with the clients and the end of the scenario as it is written. */
  async #run(
    options: TrialOptions,
    { family: due, ordinal, turn }: FamilyRun,
    { isVaried = true, overtime = 0 }: { isVaried?: boolean; overtime?: Micros } = {},
  ): Promise<SearchTrial> {
    const { space } = this;
    const { seed } = options;
    const rng = new Rng(seed);
    const { base, limits, hasPlan } = await this.#drawBase(due, seed);
    // A plan's own faults are of all families.
    const family = hasPlan ? "mixed" : due;
    const strategy = drawRunStrategy(space, { family, ordinal, turn, random: rng.open("search/recipe"), hasPlan });
    const changed = isVaried && !hasPlan ? this.#vary(base, family, turn) : base;
    const prepared = this.#prepare(changed, strategy, { isVaried });
    const loaded = overtime === 0 ? prepared : recheck(prepared, withOvertime(prepared, overtime));
    let isRuleWaiting = false;
    let steered: Steering | undefined;
    const review: RunHooks["review"] = (findings) => {
      isRuleWaiting = steered?.isRuleWaiting(0) === true;
      return findings;
    };
    let injector: Injector | undefined;
    const connect = (steering: Steering): void => {
      steered = steering;
      const random = rng.open("search/steps");
      injector = new Injector(steering, { scenario: loaded.scenario, space, limits, strategy, random });
    };
    const views = strategy.next?.some(isAtHolder) === true ? [leasesView] : [];
    const extensions = strategy.actions.length > 0 ? [() => ({ addsFaults: true, views, connect, review })] : [];
    const run = await examine({ scenario: loaded, ...options, extensions });
    const started = new Set(run.result.faults.flatMap(({ id, startedAt }) => (startedAt < 0 ? [] : id)));
    const hits = injector?.hits.filter(({ fault }) => started.has(fault.id)) ?? [];
    const faults = [...(loaded.input.faults ?? []), ...hits.map(({ fault }) => fault)];
    return { ...run, family, hits, isRuleWaiting, written: () => recheck(loaded, { ...loaded.input, faults }) };
  }

  /** A cluster with a plan has its faults in every run. Otherwise only the family `mixed` has faults at random times. */
  async #drawBase(
    family: SearchFamily,
    seed: string,
  ): Promise<{ base: LoadedScenario; limits: ActionLimits; hasPlan: boolean }> {
    const { survey } = this.space;
    const template = this.#template;
    const { plan, explore } = template.scenario;
    const isStack = isServiceStack(template.scenario, survey);
    const isMixed = family === "mixed";
    const getsDefaultPlan = !isStack && explore === undefined && isMixed;
    const isPlanned = plan === undefined ? getsDefaultPlan : !isStack || isMixed;
    if (plan === undefined && !isPlanned)
      return { base: template, limits: new ActionLimits(template.scenario, survey), hasPlan: false };
    const [{ drawPlan }, { drawVariations }] = await Promise.all([
      import("../../../plans/random-plan.ts"),
      import("../../../plans/variation.ts"),
    ]);
    const own = drawVariations(template, seed);
    const base = isPlanned
      ? drawPlan(own, seed, { budget: this.#budget, survey: hasProjectNodes(own.scenario) ? survey : undefined })
      : withoutPlan(own);
    return { base, limits: new ActionLimits(own.scenario, survey), hasPlan: isPlanned };
  }

  /** Collisions have runs of their own, and a share of those with delays. */
  #vary(base: LoadedScenario, family: SearchFamily, turn: number): LoadedScenario {
    const { collisions } = this.space;
    if (family === "timers" && !isInShare(turn, SHARES.faultsAtLateTimers))
      return recheck(base, withEvenLatency(base.input));
    const collision = family === "delays" ? collisions[0] : collisions[turn % collisions.length];
    if (collision === undefined) return base;
    const { plan: _, ...input } = collision;
    if (family === "delays" && isInShare(turn, SHARES.delaysWithCollisions)) return recheck(base, input);
    if (family !== "collisions") return base;
    const pass = Math.floor(turn / collisions.length);
    return recheck(base, isInShare(pass, SHARES.evenLatency) ? withEvenLatency(input) : input);
  }

  #prepare(base: LoadedScenario, strategy: RunStrategy, { isVaried }: { isVaried: boolean }): LoadedScenario {
    const { survey } = this.space;
    const { family, actions, healedBy } = strategy;
    const settling = withTimeToSettle(base, survey, {
      outage: findOutage(strategy),
      endsProcesses: endsProcesses(strategy),
      overrun: survey.healedBy === undefined ? 0 : healedBy - survey.healedBy,
      moreLoad: survey.isHealingFixed || !isVaried ? 0 : findMoreLoad(strategy, survey),
    });
    const input = withSettledDisks(settling, survey);
    if (family === "timers" && isVaried) return recheck(base, withWindow(input, strategy.window));
    return recheck(base, survey.outlastsClients && actions.length > 0 ? withWindow(input, survey.window) : input);
  }
}

function endsProcesses({ actions }: RunStrategy): boolean {
  return actions.some(({ needs }) => needs === "mayEnd");
}

/** The time by which clients go on for longer than in the survey, so that they see what the faults did. */
function findMoreLoad(strategy: RunStrategy, { window: [from, to] }: Survey): Micros {
  const { family, moreLoad, long, isLongKnown } = strategy;
  if (moreLoad !== undefined) return moreLoad;
  if (family === "pauses" && isLongKnown) return long;
  // A connection whose server lost its power fails in silence, which shows only in requests long after it.
  if (family === "power-loss") return 2 * findOutage(strategy) + AFTER_POWER_LOSS;
  if (!endsProcesses(strategy)) return 0;
  const quarterOfWindow = Math.ceil((to - from) / 4 / 100_000) * 100_000;
  return Math.min(AFTER_RESTART_MAX, quarterOfWindow);
}
