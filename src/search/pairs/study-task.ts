// The experiments for one pair, or for one request that is interrupted.
import type { NodeNames } from "../../trace/calls/pattern.ts";
import { compareLevels, isViolation, isWarning } from "../../races/compare.ts";
import type { Outcome, Role, Schedule, SeenCall, Study } from "../../races/experiment.ts";
import { findHoldLimit, joinUses, nameGate } from "../../races/gaps.ts";
import { createPlaceMatcher, joinPlace } from "../../races/noise.ts";
import { PATIENCE_MS, WAIT_MS } from "../../races/performer.ts";
import { References, type Judgement } from "../../races/references.ts";
import { listGaps } from "./choose-pairs.ts";
import { indexOf, type List } from "./list.ts";
import { filterCalls } from "./survey-list.ts";
import { range, type Variations } from "./variations.ts";
import type { StepRef, Recipe, FindingRecipe, Task, SurveyedStep, ListSurvey } from "./model.ts";

/** An outcome that no order has, before a run of its own has confirmed it. */
export interface Alarm {
  readonly judgement: Judgement;
  /** The shortest first. */
  readonly recipes: readonly FindingRecipe[];
  /** The call that was held or interrupted; empty without one. */
  readonly site: string;
}

export interface TaskResult {
  /** Number of overlaps or interruptions that were judged. */
  tried: number;
  /** The worst one. */
  alarm?: Alarm;
  /** Why a setting did not work. */
  obstacle?: string;
  /** The latest overlap or interruption, which may have ended a process. */
  latest?: FindingRecipe | undefined;
}

interface Placement {
  readonly schedule: Exclude<Schedule, { type: "in-turn" }>;
  readonly site: string;
}

/** Gaps of one request that are tried. */
const GAPS_MAX = 8;
/** Numbers of repetitions within which a request may meet a limit: of rows, of a counter, and of a counter that falls. */
const REPEATS = [4, 12, 60, 200];

export class TaskStudy {
  readonly result: TaskResult = { tried: 0 };
  readonly #list: List;
  readonly #survey: ListSurvey;
  readonly #variations: Variations;
  readonly #names: NodeNames;

  constructor(options: { list: List; survey: ListSurvey; variations: Variations; names: NodeNames }) {
    this.#list = options.list;
    this.#survey = options.survey;
    this.#variations = options.variations;
    this.#names = options.names;
  }

  *run([a, b]: Task): Study<void> {
    const variations = this.#variations;
    if (b === undefined) return yield* this.#interrupt({ ...variations.create(range(a), [a, a]), isSameNode: true });
    if (a === b) return yield* this.#twice(a);
    for (const recipes of variations.listAcross(a, b))
      for (const recipe of recipes) if (this.#isSettled || (yield* this.#overlap(recipe)) !== undefined) break;
  }

  get #isSettled(): boolean {
    return isViolation(this.result.alarm?.judgement.level ?? "same");
  }

  *#twice(index: number): Study<void> {
    const isRenewable = this.#list.isRenewable(index);
    let repeated: Outcome | undefined;
    for (const [i, recipe] of this.#variations.listTwice(index).entries()) {
      const inTurn = this.#isSettled ? undefined : yield* this.#overlap(recipe);
      if (i === (isRenewable ? 1 : 0)) repeated = inTurn;
    }
    if (this.#isSettled || repeated?.answers[1]?.type !== "accepted" || this.#list.facts[index]?.isRead === true)
      return;
    // The last one: it is repeated until it is refused, and two race for the last success.
    const repeat = (round: number): StepRef => ({ index, round });
    for (const count of REPEATS.slice(0, countStages(repeated))) {
      const repeats = range(count).map(repeat);
      const setting = this.#list.toSetting(this.#variations.create([...range(index), ...repeats], [index, index]));
      const { failedSteps } = yield { ...setting, probes: [], schedule: { type: "in-turn", order: [] } };
      const refused = repeats.findIndex((ref) => failedSteps.includes(this.#list.resolve(ref)));
      if (refused < 0) continue;
      const before = [...range(index), ...repeats.slice(0, Math.max(0, refused - 1))];
      if (refused > 1) yield* this.#overlap(this.#variations.create(before, [repeat(refused - 1), repeat(refused)]));
      return;
    }
  }

  /** @returns the outcome of A and then B; `undefined` if no order accepts one of them. */
  *#overlap(recipe: Recipe): Study<Outcome | undefined> {
    const references = this.#createReferences(recipe, "serializable");
    const refusal = yield* references.findRefusal();
    if (refusal !== undefined) {
      this.result.obstacle ??= `no order accepts both; one gets ${refusal.status}`;
      return undefined;
    }
    const orders = [yield* references.inTurn([0, 1]), yield* references.inTurn([1, 0])] as const;
    const [a, b] = references.setting.requests.map((step) => JSON.stringify(step));
    const held = (a === b ? ([0] as const) : ([0, 1] as const)).flatMap((role) =>
      this.#listHolds(recipe, orders, role),
    );
    yield* this.#try(recipe, references, [...held, { schedule: { type: "overlap", first: 0 }, site: "" }]);
    return orders[0];
  }

  #listHolds({ requests }: Recipe, orders: readonly [Outcome, Outcome], first: Role): Placement[] {
    const { steps, hasJobs, restMs } = this.#survey;
    const second = first === 0 ? 1 : 0;
    // A request that only the other one makes possible has its calls in the second place.
    const { calls = [] } = orders[first].answers[first] ?? {};
    const own = filterCalls(calls, this.#survey);
    const theirs = joinUses(
      filterCalls(
        orders.flatMap(({ answers }) => answers[second]?.calls ?? []),
        this.#survey,
      ),
    );
    const [step, other] = [first, second].map((role) => steps[indexOf(requests[role] as StepRef)] as SurveyedStep) as [
      SurveyedStep,
      SurveyedStep,
    ];
    return listGaps(own, step, { ...other, ...theirs })
      .slice(0, GAPS_MAX)
      .flatMap((gap) => {
        const { site, step: call } = own[gap] as SeenCall;
        const index = calls.findIndex((one) => one.step === call);
        const gate = nameGate(calls, index, this.#names);
        const limitMs = findHoldLimit(own, gap);
        const patienceMs = Math.min(PATIENCE_MS, limitMs);
        const waitMs = Math.min(hasJobs ? restMs : WAIT_MS, limitMs - patienceMs);
        return gate === undefined
          ? []
          : { site, schedule: { type: "overlap", first, gate, patienceMs, waitMs } as const };
      });
  }

  /** A reset or a kill around each write that lasts. */
  *#interrupt(recipe: Recipe): Study<void> {
    const references = this.#createReferences(recipe, "atomic");
    const { calls = [] } = (yield* references.inTurn([0])).answers[0] ?? {};
    const lasting = filterCalls(calls, this.#survey).filter(
      ({ writes, step }) => writes.length > 0 && step.request?.isTentative !== true,
    );
    const placements = lasting.slice(0, GAPS_MAX).flatMap(({ step, site }, i) => {
      const gate = nameGate(
        calls,
        calls.findIndex((one) => one.step === step),
        this.#names,
      );
      const faults = [
        ["before", "reset"],
        ["after", "reset"],
        ["before", "kill"],
        ...(i + 1 === lasting.length ? [["after", "kill"] as const] : []),
      ] as const;
      return gate === undefined
        ? []
        : faults.map(([phase, by]) => ({
            site,
            schedule: { type: "interrupt", gate, phase, by, isRetried: true } as const,
          }));
    });
    yield* this.#try(recipe, references, placements);
  }

  *#try(recipe: Recipe, references: References, placements: readonly Placement[]): Study<void> {
    const { result } = this;
    for (const { schedule, site } of placements) {
      const judgement = yield* this.#judge(recipe, references, schedule);
      if (judgement === undefined) continue;
      result.tried++;
      const { level } = judgement;
      if (
        (!isViolation(level) && !isWarning(level)) ||
        compareLevels(level, result.alarm?.judgement.level ?? "same") <= 0
      )
        continue;
      const whole = this.#describe(recipe, schedule, judgement);
      result.alarm = { judgement, site, recipes: [whole] };
      if (!isViolation(level)) continue;
      const shorter = yield* this.#shorten(whole, judgement);
      if (shorter !== undefined) result.alarm = { judgement, site, recipes: [shorter, whole] };
      return;
    }
  }

  *#judge(recipe: Recipe, references: References, schedule: Placement["schedule"]): Study<Judgement | undefined> {
    this.result.latest = { ...recipe, schedule, bookkeeping: this.#survey.bookkeeping };
    const outcome = yield { ...references.setting, schedule };
    this.result.latest = undefined;
    if (outcome.gate === "missed" || outcome.gate === "given-up") return undefined;
    return yield* schedule.type === "overlap"
      ? references.judgeOverlap(outcome)
      : references.judgeInterruption(outcome, schedule);
  }

  /** Returns the recipe with fewer steps before its requests, if the same damage remains. */
  *#shorten(whole: FindingRecipe, { level }: Judgement): Study<FindingRecipe | undefined> {
    const schedule = whole.schedule as Placement["schedule"];
    const probes = level === "read" ? whole.probes : [];
    for (const before of [
      ...this.#variations.listShorter({ ...whole, probes }),
      ...(probes.length < whole.probes.length ? [whole.before] : []),
    ]) {
      const recipe = { ...whole, before, probes };
      const references = this.#createReferences(recipe, schedule.type === "overlap" ? "serializable" : "atomic");
      const { failedSteps, answers } = yield* references.inTurn([0, 1]);
      if (failedSteps.length > 0 || answers.every((answer) => answer?.type !== "accepted")) continue;
      if ((yield* this.#judge(recipe, references, schedule))?.level === level) return recipe;
    }
    return undefined;
  }

  #describe(recipe: Recipe, schedule: Schedule, { outcome, shown }: Judgement): FindingRecipe {
    const changes = [outcome, ...shown.map(([, one]) => one)].flatMap((one) => one.changes);
    const places = changes.map(({ place, column }) => joinPlace(place, column));
    const bookkeeping = this.#survey.bookkeeping.filter((entry) => places.some(createPlaceMatcher([entry])));
    const before = recipe.before.filter((ref) => !outcome.failedSteps.includes(this.#list.resolve(ref)));
    return { ...recipe, before, schedule, bookkeeping };
  }

  #createReferences(recipe: Recipe, rule: "serializable" | "atomic"): References {
    const { pack, rules } = this.#list;
    const bookkeeping = [...this.#survey.bookkeeping, ...(rules[rule]?.bookkeeping ?? [])];
    const knowledge = { list: pack, ignore: rules[rule]?.ignore, bookkeeping, noise: this.#survey.noise };
    return new References(this.#list.toSetting(recipe), knowledge);
  }
}

/** The number of entries of {@link REPEATS} that are worth trying, after a request was accepted twice. */
function countStages({ changes }: Outcome): number {
  const counters = changes.flatMap(({ type, value, was }) => {
    const from = Number(was ?? NaN);
    const to = Number(value ?? NaN);
    return type === "set" && Number.isFinite(from - to) && typeof value !== "boolean"
      ? { from, step: (from - to) / 2 }
      : [];
  });
  if (counters.some(({ from, step }) => step > 0 && from / step < (REPEATS.at(-1) ?? 0))) return REPEATS.length;
  return counters.length > 0 ? 3 : changes.some(({ type }) => type === "new") ? 2 : 0;
}
