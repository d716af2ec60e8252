// The numbered seeds of a search. Each gets its faults from the table of generators, as a plan's seed does. A search may also change
// the clients, repeats a run that ended too soon for a verdict, and follows up a storm that has reached a rare state.
import { examine } from "../../examine/examine.ts";
import { measureScale } from "../../examine/reactions.ts";
import type { RunHooks, Steering } from "../../lab/run/extension.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { Budget } from "../../plans/budget.ts";
import { drawWorld, withPromises } from "../../plans/cluster-load.ts";
import type { Draw, Subject } from "../../plans/draw.ts";
import { findFamily } from "../../plans/fault-family.ts";
import { recheck, withoutPlan, withoutWrittenFaults, withStaggeredBoots } from "../../plans/generate-plan.ts";
import { dealSeed, DENSE, parseSeed } from "../../plans/generators.ts";
import { drawRun, openSubject, type DrawnRun } from "../../plans/random-plan.ts";
import { listHands } from "../../plans/recipes/episodes.ts";
import { drawVariations } from "../../plans/variation.ts";
import type { SearchedScenario } from "../../plans/variations.ts";
import { dropFaults } from "../../lab/scenario/drop-faults.ts";
import type { RunResult } from "../../results/result.ts";
import type { Trial, TrialOptions } from "../../runner/failures/trial.ts";
import { Rng } from "../../sim/kernel/rng.ts";
import { hasProjectNodes } from "../../survey/fault-permissions.ts";
import { SURVEY_SEED, type Survey } from "../../survey/survey.ts";
import type { Micros } from "../../trace/record.ts";
import { findOvertime, isMissedAfterLoad, withOvertime } from "./overtime.ts";
import { deferWriting, type Attempt, type SearchStrategy, type Turn } from "./seed.ts";

/** The further runs of a storm that has reached a `sometimes` which the one before it has not. */
const BRANCHES = 4;

/** The times at which a run has first reached the project's `sometimes` after a fault, by their names. */
type Reached = ReadonlyMap<string, Micros>;

interface Played {
  readonly trial: Trial;
  readonly reached: Reached;
  /** True if the deadline of a rule lay beyond its end. */
  readonly isRuleWaiting: boolean;
}

export class DrawnRuns implements SearchStrategy {
  readonly searched: SearchedScenario;
  readonly subject: Subject;
  /** Of the last dense storm. */
  #last: { readonly seed: string; readonly reached: Reached } | undefined;

  /** @param budget  Replaces the budget of the scenario's plan. */
  constructor(loaded: LoadedScenario, survey: Survey, budget?: Budget) {
    const template = withoutWrittenFaults(loaded);
    this.searched = { template, survey };
    this.subject = openSubject(template, { survey, budget, isSearch: true });
  }

  /** The scenario that a seed runs first. */
  async draw(
    seed: string,
    { mayChangeLoad = true, branch }: Partial<Turn> & Pick<Draw, "branch"> = {},
  ): Promise<DrawnRun> {
    const { template, survey: faultless } = this.searched;
    if (seed === SURVEY_SEED) return { loaded: withoutPlan(drawVariations(template, seed)), family: "no-faults" };
    const turn = dealSeed(this.subject, seed);
    const { cluster } = faultless;
    const { needsScale = false } = turn.generator;
    // A short search of a service never needs the scale.
    const survey =
      needsScale && hasProjectNodes(template.scenario) ? await measureScale(template, faultless) : faultless;
    let base = drawVariations(template, seed);
    if (needsScale) base = withStaggeredBoots(base, seed);
    if (needsScale && cluster !== undefined) {
      const isPlain = turn.generator === DENSE || turn.turn < listHands(this.subject).opening;
      const random = isPlain ? undefined : new Rng(seed).open("search/world");
      // The data is also judged under the load as it is written.
      const world = mayChangeLoad ? drawWorld(base, cluster, random) : base.input;
      base = recheck(base, withPromises(base, cluster, world));
    }
    return drawRun(this.subject, turn, { seed, branch, base, survey, mayChangeLoad });
  }

  async run(options: TrialOptions, { mayChangeLoad }: Turn): Promise<Attempt> {
    const { seed } = options;
    const { template, survey } = this.searched;
    const drawn = await this.draw(seed, { mayChangeLoad });
    const { trial, reached, isRuleWaiting } = await this.#play(drawn, options);
    const { result } = trial;
    if (seed !== SURVEY_SEED && dealSeed(this.subject, seed).generator === DENSE) {
      const branched = await this.#branch(options, { reached, mayChangeLoad, hasPassed: result.exitCode === 0 });
      if (branched !== undefined) return branched;
    }
    if (
      !mayChangeLoad ||
      survey.isHealingFixed ||
      drawn.loaded.scenario.explore?.tail !== undefined ||
      trial.family === "no-faults"
    )
      return trial;
    const isLeftOpen =
      result.exitCode === 3 || (result.exitCode === 0 && isRuleWaiting && result.warnings !== undefined);
    const isTooShort =
      isLeftOpen || (result.exitCode === 1 && isMissedAfterLoad(drawn.loaded.scenario, result, survey));
    if (!isTooShort || result.faults.every(({ startedAt }) => startedAt < 0)) return trial;
    // A fault whose call came only in the overtime would need overtime again.
    const unmet = result.faults.slice(template.scenario.faults.length).filter(({ startedAt }) => startedAt < 0);
    const input = withOvertime(drawn.loaded, findOvertime(template.scenario, result, survey));
    const ids = unmet.map(({ id }) => id);
    const longer = recheck(drawn.loaded, { ...input, faults: dropFaults(input.faults ?? [], ids, { run: result }) });
    return { ...trial, prolong: async () => (await this.#play({ ...drawn, loaded: longer }, options)).trial };
  }

  async #play({ loaded, family, hits = [], played }: DrawnRun, options: TrialOptions): Promise<Played> {
    let steering: Steering | undefined;
    let isRuleWaiting = false;
    const watch = (): RunHooks => ({
      connect: (run) => void (steering = run),
      review: (findings) => {
        isRuleWaiting = steering?.isRuleWaiting(0) === true;
        return findings;
      },
    });
    const run = await examine({ ...options, scenario: loaded, extensions: [watch] });
    const { faults } = run.result;
    const generated = faults
      .slice(this.searched.template.scenario.faults.length)
      .filter(({ startedAt }) => startedAt >= 0);
    const hasStarted = (id: string): boolean => generated.some((fault) => fault.id === id);
    const effective = played?.filter(({ ids }) => generated.some(({ id, touched }) => touched > 0 && ids.includes(id)));
    const countEffects = (name: string): number => effective?.filter((episode) => episode.name === name).length ?? 0;
    const trial = {
      ...run,
      family:
        family ??
        findFamily(
          generated.map(({ spec }) => spec as { kind: string }),
          loaded.scenario.catalog.faultKinds,
        ),
      hits: hits.filter(({ id }) => hasStarted(id)),
      ...(played && {
        tactics: played.map(({ name }) => name),
        tacticEffects: Object.fromEntries(
          listHands(this.subject).recipes.map(({ name }) => [name, countEffects(name)]),
        ),
      }),
      written: deferWriting(loaded, run.result),
    };
    return { trial, reached: listReached(steering, run.result), isRuleWaiting };
  }

  /**
   * Repeats a storm up to the last rare state that it has reached, and goes on with other faults. It is compared only with the storm
   * before it, so that its seed alone decides, in any worker and any shard.
   *
   * @returns the first of those runs that did not pass.
   */
  async #branch(
    options: TrialOptions,
    { reached, mayChangeLoad, hasPassed }: { reached: Reached; mayChangeLoad: boolean; hasPassed: boolean },
  ): Promise<Trial | undefined> {
    const { seed, signal } = options;
    const last = this.#last;
    if (mayChangeLoad) this.#last = { seed, reached };
    if (!hasPassed || reached.size === 0 || signal?.aborted === true) return undefined;
    const { prefix, number } = parseSeed(seed);
    const earlierSeeds = Array.from({ length: Math.min(number - 1, 40) }, (_, i) => `${prefix}${number - 1 - i}`);
    const earlier = earlierSeeds.find((one) => dealSeed(this.subject, one).generator === DENSE);
    const replay = async (other: string): Promise<Reached> =>
      (await this.#play(await this.draw(other, { mayChangeLoad }), { seed: other, ...(signal && { signal }) })).reached;
    const before =
      earlier === undefined
        ? new Map()
        : earlier === last?.seed && mayChangeLoad
          ? last.reached
          : await replay(earlier);
    const at = Math.max(...[...reached].flatMap(([name, time]) => (before.has(name) ? [] : time)));
    for (let number = 1; at > 0 && number <= BRANCHES; number++) {
      const { trial } = await this.#play(await this.draw(seed, { mayChangeLoad, branch: { at, number } }), options);
      if (trial.result.exitCode !== 0 || options.signal?.aborted === true) return trial;
    }
    return undefined;
  }
}

function listReached(steering: Steering | undefined, { properties = [], faults }: RunResult): Reached {
  const firstFault = Math.min(...faults.flatMap(({ startedAt }) => (startedAt < 0 ? [] : startedAt)));
  const maskNumbers = (name: string): string => name.replace(/\d+/g, "#");
  const own = properties.flatMap(({ kind, name, isForeign }) =>
    kind === "sometimes" && !isForeign ? maskNumbers(name) : [],
  );
  const sites = steering?.cluster.assertions.sites ?? [];
  return new Map(
    sites.flatMap(({ kind, name, trueAt = -1 }) =>
      kind === "sometimes" && trueAt > firstFault && own.includes(maskNumbers(name)) ? [[name, trueAt] as const] : [],
    ),
  );
}
