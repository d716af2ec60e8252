// The storms of a search. In a cluster they get the load of the nemesis, and none of its guesses about leaders.
import { examine } from "../../examine/examine.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { Budget } from "../../plans/budget.ts";
import { drawWorld, withPromises } from "../../plans/cluster-load.ts";
import { findFamily } from "../../plans/fault-family.ts";
import { recheck, withoutWrittenFaults, withStaggeredBoots } from "../../plans/generate-plan.ts";
import type { SearchedScenario } from "../../plans/variations.ts";
import type { Trial, TrialOptions } from "../../runner/failures/trial.ts";
import type { Survey } from "../../survey/survey.ts";
import type { SearchStrategy, Turn } from "./seed.ts";

export class StormSearch implements SearchStrategy {
  readonly searched: SearchedScenario;
  readonly #survey: Survey;
  readonly #budget: Budget | undefined;

  /** @param budget  Replaces the budget of the scenario's plan. */
  constructor(loaded: LoadedScenario, survey: Survey, budget: Budget | undefined) {
    this.searched = { template: withoutWrittenFaults(loaded), survey };
    this.#survey = survey;
    this.#budget = budget;
  }

  async run(options: TrialOptions, { isVaried }: Turn): Promise<Trial> {
    const { drawPlan } = await import("../../plans/random-plan.ts");
    const { seed } = options;
    const survey = this.#survey;
    const own = withStaggeredBoots(this.searched.template, seed);
    const { cluster } = survey;
    const world = cluster === undefined ? own.input : withPromises(own, cluster, drawWorld(own, cluster, undefined));
    // With a plan, even an empty one, the faults that the template has kept stay.
    const base = recheck(own, { plan: {}, ...(isVaried ? world : own.input) });
    const written = drawPlan(base, seed, { survey, budget: this.#budget, prolongsLoad: isVaried });
    const drawn = written.input.faults?.slice(base.scenario.faults.length) ?? [];
    const run = await examine({ ...options, scenario: written });
    return { ...run, family: findFamily(drawn, written.scenario.catalog.faultKinds), written: () => written };
  }
}
