// Further runs that a rule may consult before its verdict. Each is a function of the written scenario and the seed, so a replay
// gets the same answers. None changes the records of the run that is judged.
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import type { FollowedTasks } from "../../trace/tasks/steps.ts";
import type { View } from "./views/views.ts";

/** What a rule takes from another run. Results are cached by this object, so define it once. */
export interface Reading<Fold extends TraceListener, Value> {
  readonly view: View<Fold>;
  /** True if `read` wants the followed tasks, which makes the run slower. */
  readonly followsTasks?: boolean;
  /** Must change nothing, and should return plain data. */
  readonly read: (fold: Fold, endTime: Micros, followed?: FollowedTasks) => Value;
}

export interface BaselineReading<Value> {
  /** Absent if the run could not be made. */
  readonly value?: Value;
  /** What went wrong in it, as a clause. */
  readonly problem?: string;
}

export interface OtherRuns {
  /** Reads the scenario without its faults. That run has a fixed seed, and lasts at least as long as the scenario. */
  readBaseline<Fold extends TraceListener, Value>(reading: Reading<Fold, Value>): Promise<BaselineReading<Value>>;
  /**
   * Reads the same run with a later end.
   *
   * @param options.isEnough  Asked once a second after the original end. True ends the run.
   * @returns `undefined` if the run cannot be made longer.
   */
  readLonger<Fold extends TraceListener, Value>(
    reading: Reading<Fold, Value>,
    options: { readonly until: Micros; readonly isEnough: (value: Value) => boolean },
  ): Promise<Value | undefined>;
  /**
   * Repeats the run to follow the tasks of its programs.
   *
   * @param options.expectsFailure  True lets that run also note what an explanation needs. The answer is the same.
   * @returns `undefined` if the run cannot be repeated.
   */
  followTasks(options: { readonly expectsFailure: boolean }): Promise<FollowedTasks | undefined>;
}
