// One run for the experiments of many pairs, with a rollback between two of them.
import type { Analysis, Breakdown, Experiment, Observation } from "../../../races/experiment.ts";
import { ExperimentRunner } from "../../../races/experiment-runner.ts";
import type { Coroutine } from "../../../races/coroutine.ts";
import { BreakdownError, type Script, type Testbed } from "../../../races/testbed.ts";
import type { List } from "./list.ts";
import type { TaskResult, PairJudge } from "./pair-judge.ts";
import type { PairTask, ListSurvey, SurveyedStep } from "../../../races/pair-model.ts";

/** A result without a breakdown is whole. After a failed rollback, the task needs runs of its own. */
export interface TaskEnd {
  readonly result: TaskResult;
  readonly breakdown?: Breakdown;
}

/** The tokens of `setup` expire, so no task begins after this time. µs. */
const LENGTH_MAX = 300_000_000;

/** A repetition waits so long, so that even a time in whole seconds differs. */
const CLOCK_TICK_MS = 1_000;

export interface SharedRunOptions {
  readonly list: List;
  readonly survey: ListSurvey;
  readonly tasks: readonly PairTask[];
  readonly createJudge: () => PairJudge;
}

export class SharedRun implements Script {
  readonly endsRun = true;
  /** For the first tasks, as far as the run got. */
  ends: TaskEnd[] = [];
  testbed: Testbed | undefined;
  readonly #options: SharedRunOptions;
  readonly #hiddenRoutes: ReadonlySet<string>;

  constructor(options: SharedRunOptions) {
    const { list, survey } = options;
    this.#options = options;
    // Tests send many invalid requests. Those are refused without a call, which does not show that their route has any state.
    const showsState = ({ hasHiddenState, isAccepted }: SurveyedStep): boolean =>
      hasHiddenState && (isAccepted || survey.recording === undefined);
    this.#hiddenRoutes = new Set(
      list.facts.filter((_, i) => showsState(survey.steps[i] as SurveyedStep)).map(({ route }) => route),
    );
  }

  *run(testbed: Testbed): Coroutine {
    this.testbed = testbed;
    this.ends = [];
    const runner = new ExperimentRunner(testbed, { lateMs: 0, isJudged: false });
    const endsAt = testbed.now + Math.min(LENGTH_MAX, (this.#options.list.tokenLifetimeMs / 2) * 1_000);
    for (const task of this.#options.tasks) {
      const judge = this.#options.createJudge();
      const { result } = judge;
      try {
        const reason = yield* this.#judgeTask(runner, judge.run(task));
        this.ends.push(reason === undefined ? { result } : { result, breakdown: { breakdown: "rollback", reason } });
      } catch (error) {
        if (!(error instanceof BreakdownError)) throw error;
        this.ends.push({ result, breakdown: error });
        return;
      }
      if (testbed.now > endsAt) return;
    }
  }

  /** @returns the reason why a rollback is not enough for this task. */
  *#judgeTask(runner: ExperimentRunner, experiments: Analysis<void>): Coroutine<string | undefined> {
    const { list } = this.#options;
    const testbed = this.testbed as Testbed;
    let next = experiments.next();
    while (next.done !== true) {
      const { requests, probes } = next.value;
      if ([...requests, ...probes].some((step) => this.#hiddenRoutes.has(list.describe(step).route)))
        return "a request has state outside the stores";
      if (next.value.isRepeat === true) yield* testbed.scheduler.sleep(CLOCK_TICK_MS);
      const observation = yield* runner.run(next.value);
      if (this.#hasDrifted(next.value, observation)) return "a step of the list fails after a rollback";
      next = experiments.next(observation);
    }
    return undefined;
  }

  /** True if a step fails where the list has it succeed, as when a limit of requests in memory is reached. */
  #hasDrifted({ before, requests, schedule }: Experiment, { failedSteps, answers }: Observation): boolean {
    const { list } = this.#options;
    const own = before.findIndex((step, i) => step !== list.resolve(i));
    if (before.slice(0, own < 0 ? undefined : own).some((step) => failedSteps.includes(step))) return true;
    const isNext =
      own < 0 && before.length < list.facts.length && requests[0] === list.resolve({ index: before.length });
    return isNext && schedule.type === "in-turn" && schedule.order[0] === 0 && answers[0]?.type !== "accepted";
  }
}
