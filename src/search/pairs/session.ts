// One run for the experiments of many pairs, with a rollback between two of them.
import type { Breakdown, Experiment, Outcome } from "../../races/experiment.ts";
import { Performer } from "../../races/performer.ts";
import type { Routine } from "../../races/routine.ts";
import { StageBreakdown, type Script, type Stage } from "../../races/stage.ts";
import type { List } from "./list.ts";
import type { TaskResult, TaskStudy } from "./study-task.ts";
import type { Task, ListSurvey } from "./model.ts";

/** A result without a breakdown is whole. After a failed rollback, the task needs runs of its own. */
export interface TaskEnd {
  readonly result: TaskResult;
  readonly breakdown?: Breakdown;
}

/** The tokens of `setup` expire, so no task begins after this time. µs. */
const LENGTH_MAX = 300_000_000;

export interface SessionOptions {
  readonly list: List;
  readonly survey: ListSurvey;
  readonly tasks: readonly Task[];
  readonly createStudy: () => TaskStudy;
}

export class Session implements Script {
  readonly endsRun = true;
  /** For the first tasks, as far as the run got. */
  ends: TaskEnd[] = [];
  stage: Stage | undefined;
  readonly #options: SessionOptions;
  readonly #hiddenRoutes: ReadonlySet<string>;

  constructor(options: SessionOptions) {
    const { list, survey } = (this.#options = options);
    this.#hiddenRoutes = new Set(
      list.facts.filter((_, i) => survey.steps[i]?.hasHiddenState).map(({ route }) => route),
    );
  }

  *play(stage: Stage): Routine {
    this.stage = stage;
    this.ends = [];
    const performer = new Performer(stage, { lateMs: 0, isJudged: false });
    const endsAt = stage.now + LENGTH_MAX;
    for (const task of this.#options.tasks) {
      const study = this.#options.createStudy();
      const { result } = study;
      try {
        const reason = yield* this.#study(performer, study, task);
        this.ends.push(reason === undefined ? { result } : { result, breakdown: { breakdown: "rollback", reason } });
      } catch (error) {
        if (!(error instanceof StageBreakdown)) throw error;
        return void this.ends.push({ result, breakdown: error });
      }
      if (stage.now > endsAt) return;
    }
  }

  /** @returns the reason why a rollback is not enough for this task. */
  *#study(performer: Performer, study: TaskStudy, task: Task): Routine<string | undefined> {
    const { pack } = this.#options.list;
    const experiments = study.run(task);
    let next = experiments.next();
    while (next.done !== true) {
      const { requests, probes } = next.value;
      if ([...requests, ...probes].some((step) => this.#hiddenRoutes.has(pack.describe(step).route)))
        return "a request has state outside the stores";
      const outcome = yield* performer.perform(next.value);
      if (this.#hasDrifted(next.value, outcome)) return "a step of the list fails after a rollback";
      next = experiments.next(outcome);
    }
    return undefined;
  }

  /** True if a step fails where the list has it succeed, as when a limit of requests in memory is reached. */
  #hasDrifted({ before, requests, schedule }: Experiment, { failedSteps, answers }: Outcome): boolean {
    const { list } = this.#options;
    const own = before.findIndex((step, i) => step !== list.resolve(i));
    if (before.slice(0, own < 0 ? undefined : own).some((step) => failedSteps.includes(step))) return true;
    const isNext =
      own < 0 && before.length < list.facts.length && requests[0] === list.resolve({ index: before.length });
    return isNext && schedule.type === "in-turn" && schedule.order[0] === 0 && answers[0]?.type !== "accepted";
  }
}
