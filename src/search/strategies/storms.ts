// The storms of a search. In a cluster they get the load of the nemesis, and none of its guesses about leaders.
//
// A storm that reaches a `sometimes` as the first gets further runs. Each repeats it up to that moment, and goes on with other faults.
// It is compared only with the storm before it, so that its seed alone decides, in any worker and any shard.
import { examine } from "../../examine/examine.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { Budget } from "../../plans/budget.ts";
import { drawWorld, withPromises } from "../../plans/cluster-load.ts";
import { findFamily } from "../../plans/fault-family.ts";
import { recheck, withoutWrittenFaults, withStaggeredBoots } from "../../plans/generate-plan.ts";
import type { SearchedScenario } from "../../plans/variations.ts";
import type { Trial, TrialOptions } from "../../runner/failures/trial.ts";
import type { Survey } from "../../survey/survey.ts";
import type { RunHooks } from "../../lab/run/extension.ts";
import type { Branch } from "../../plans/storm/storm.ts";
import type { RunResult } from "../../results/result.ts";
import type { AssertionLog } from "../../sim/process/assertion-log.ts";
import type { Micros } from "../../trace/record.ts";
import { findEarlierStorm, STORM_BRANCHES } from "./shares.ts";
import type { SearchStrategy, Turn } from "./seed.ts";

/** The times at which a run has first reached its `sometimes`, by their names. */
type Reached = ReadonlyMap<string, Micros>;

export class StormSearch implements SearchStrategy {
  readonly searched: SearchedScenario;
  readonly #survey: Survey;
  readonly #budget: Budget | undefined;
  /** Of its last two storms. */
  #reached: ReadonlyMap<string, Reached> = new Map();

  /** @param budget  Replaces the budget of the scenario's plan. */
  constructor(loaded: LoadedScenario, survey: Survey, budget: Budget | undefined) {
    this.searched = { template: withoutWrittenFaults(loaded), survey };
    this.#survey = survey;
    this.#budget = budget;
  }

  async run(options: TrialOptions, { isVaried }: Turn): Promise<Trial> {
    const { trial, reached } = await this.#runStorm(options, { isVaried });
    const isOver = ({ result }: Trial): boolean => result.exitCode !== 0 || options.signal?.aborted === true;
    if (reached.size === 0 || isOver(trial)) return trial;
    const before = await this.#listReachedBefore(options, isVaried);
    const times = [...reached].flatMap(([name, time]) => (before.has(name) ? [] : time));
    for (const at of times.sort((a, b) => b - a).slice(0, 1))
      for (let number = 1; number <= STORM_BRANCHES; number++) {
        const branch = { at, number };
        const { trial: other } = await this.#runStorm(options, { isVaried, branch });
        if (isOver(other)) return other;
      }
    return trial;
  }

  async #listReachedBefore({ seed, signal }: TrialOptions, isVaried: boolean): Promise<Reached> {
    const earlier = findEarlierStorm(seed);
    if (earlier === undefined) return new Map();
    const known = this.#reached.get(`${earlier} ${isVaried}`);
    return known ?? (await this.#runStorm({ seed: earlier, ...(signal && { signal }) }, { isVaried })).reached;
  }

  async #runStorm(
    options: TrialOptions,
    { isVaried, branch }: { readonly isVaried: boolean; readonly branch?: Branch },
  ): Promise<{ readonly trial: Trial; readonly reached: Reached }> {
    const { drawPlan } = await import("../../plans/random-plan.ts");
    const { seed } = options;
    const survey = this.#survey;
    const own = withStaggeredBoots(this.searched.template, seed);
    const { cluster } = survey;
    const world = cluster === undefined ? own.input : withPromises(own, cluster, drawWorld(own, cluster, undefined));
    // With a plan, even an empty one, the faults that the template has kept stay.
    const base = recheck(own, { plan: {}, ...(isVaried ? world : own.input) });
    const written = drawPlan(base, seed, { survey, budget: this.#budget, prolongsLoad: isVaried, branch });
    const drawn = written.input.faults?.slice(base.scenario.faults.length) ?? [];
    let log: AssertionLog | undefined;
    const watch = (): RunHooks => ({ connect: (run) => void (log = run.cluster.assertions) });
    const run = await examine({ ...options, scenario: written, extensions: [watch] });
    const reached = listReached(log, run.result);
    if (branch === undefined)
      this.#reached = new Map([[`${seed} ${isVaried}`, reached], ...[...this.#reached].slice(0, 1)]);
    const trial = { ...run, family: findFamily(drawn, written.scenario.catalog.faultKinds), written: () => written };
    return { trial, reached };
  }
}

/** Those of the project's own files, and only after the first fault. */
function listReached(log: AssertionLog | undefined, { properties = [], faults }: RunResult): Reached {
  const firstFault = Math.min(...faults.flatMap(({ startedAt }) => (startedAt < 0 ? [] : startedAt)));
  const own = properties.flatMap(({ kind, name, isForeign }) => (kind === "sometimes" && !isForeign ? name : []));
  const sites = log?.sites.filter(({ kind, name }) => kind === "sometimes" && own.includes(name)) ?? [];
  return new Map(sites.flatMap(({ name, trueAt = -1 }) => (trueAt > firstFault ? [[name, trueAt] as const] : [])));
}
