// The activity of a run together with the tasks behind it. All rules of this folder judge this.
import { Timeline } from "../../../service/timeline.ts";
import type { Work } from "../../../service/work.ts";
import type { CallEvent } from "../../../trace/calls/call.ts";
import type { Micros, RecordId } from "../../../trace/record.ts";
import { foldSteps, walkBack, type FollowedTasks, type TaskStep } from "../../../trace/tasks/steps.ts";
import type { Action, Activity, Check } from "./activity.ts";
import type { BreakerSpan } from "./breaker-log.ts";

export class Service {
  readonly activity: Activity;
  readonly work: Work;
  readonly actions: readonly Action[];
  /** `Infinity` in a run without faults. */
  readonly firstFault: Micros;
  readonly openings: Timeline<BreakerSpan>;
  readonly admissions: Timeline<BreakerSpan>;
  /** The last breakers that the task of a step has asked. */
  readonly findAsked: (step: TaskStep) => readonly string[] | undefined;
  readonly #findCheck: (step: TaskStep) => Check | undefined;
  #byStep: ReadonlyMap<TaskStep, readonly Action[]> | undefined;

  /** @param followed  Without it, the tasks are inferred. */
  constructor(activity: Activity, followed?: FollowedTasks) {
    const { breakers, checks, faults } = activity;
    const measure = ({ begin, end }: BreakerSpan) => [begin.record, end?.record ?? Infinity] as const;
    this.activity = activity;
    this.work = activity.workView.read(followed, activity.listLeaseCalls());
    this.actions = activity.listActions();
    this.firstFault = faults.effective.reduce((first, { from }) => Math.min(first, from), Infinity);
    this.openings = new Timeline(breakers.openings, measure);
    this.admissions = new Timeline(breakers.admissions, measure);
    this.findAsked = createLatestFinder(breakers.asked);
    this.#findCheck = createLatestFinder(checks);
  }

  /** The step in which the code made a call. */
  stepOf(action: Action): TaskStep {
    return this.work.ownerOf(action).step;
  }

  listActionsOf(step: TaskStep): readonly Action[] {
    this.#byStep ??= Map.groupBy(this.actions, (action) => this.stepOf(action));
    return this.#byStep.get(step) ?? [];
  }

  /** The last `fence.pass()` of its task. */
  findCheck(action: Action): Check | undefined {
    return this.#findCheck(this.stepOf(action));
  }

  /**
   * At start-up, `acquire()` fails until Redis has connected, and a buggy worker writes anyway. If we learned from that write, we would
   * conclude that it needs no lock, and miss the bug.
   */
  isAfterOutage(action: Action): boolean {
    return this.work.ownerOf(action).denial?.reason === "unavailable" && this.findCheck(action) === undefined;
  }

  /** The moment from which a write has had its effect, if it had one. */
  findEffect({ call, guard }: Action): CallEvent | undefined {
    if (guard !== undefined || call === undefined) return guard?.isAccepted === true ? guard : undefined;
    const effect = call.received && this.activity.effects.find({ call, request: call.request });
    return effect?.type === "happened" ? effect.event : undefined;
  }

  /** The calls whose answers the work of a breaker had waited for when it ended. */
  listAwaited({ begin, end }: BreakerSpan): Action[] {
    if (end === undefined || end.result === "timeout") return [];
    return [this.work.followed, this.activity.steps]
      .flatMap((steps) => [...walkBack(steps?.records.get(end.record), ({ record }) => record > begin.record)])
      .flatMap((step) => this.listActionsOf(step))
      .filter(({ call }) => (call?.returned?.record ?? Infinity) < end.record);
  }
}

function createLatestFinder<Fact>(facts: ReadonlyMap<RecordId, Fact>): (step: TaskStep) => Fact | undefined {
  const findRecord = foldSteps<RecordId>(({ type, record }, previous = -1, other = -1) => {
    if (type === "event" && facts.has(record)) return record;
    return type === "join" ? Math.max(previous, other) : previous;
  });
  return (step) => (facts.size === 0 ? undefined : facts.get(findRecord(step) ?? -1));
}
