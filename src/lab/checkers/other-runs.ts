// Further runs that a rule may consult before its verdict. Each is a function of the written scenario and the seed, so a replay
// gets the same answers. None changes the records of the run that is judged.
import type { TraceListener } from "../../trace/listeners.ts";
import type { Lesson } from "../../history/promises/learn.ts";
import type { Plain } from "../../data/plain.ts";
import type { Micros } from "../../trace/record.ts";
import type { FollowedTasks } from "../../trace/tasks/steps.ts";
import type { View } from "./views/views.ts";

/** What a rule takes from another run. Results are cached by this object, so define it once. */
export interface Reading<Fold extends TraceListener, Value> {
  readonly view: View<Fold>;
  /** @internal A unique name, under which a process may send the value to others. */
  readonly sharedAs?: string;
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

/** A run that has reached its end, and goes on with its load. No further fault of its scenario starts. */
export interface LongRun {
  readonly now: Micros;
  /** Returns one of the probe's views. */
  read<Fold extends TraceListener>(view: View<Fold>): Fold;
  /**
   * @param isEnough  Asked at once, and then every second.
   * @returns true if that ended the wait.
   */
  waitUntil(time: Micros, isEnough?: () => boolean): Promise<boolean>;
  /** Starts a fault, which is written as in a scenario, but without a time. */
  inject(fault: { readonly kind: string } & Readonly<Record<string, Plain>>): void;
  /** Lets the clients end after their current round, which makes a long wait cheap. */
  endLoad(): void;
  /** Ends the connections that a server keeps for clients that are gone, as TCP's keepalive does after hours. @returns those clients. */
  endDeadSessions(server: string): string[];
}

/** What a rule finds out by continuing a run. */
export interface Probe<Value> {
  /** Results are cached by it, so it has everything on which `carryOut` depends. */
  readonly name: string;
  readonly views: readonly View<TraceListener>[];
  /** If set, the run is made again with clients that go on from this time, and so never rest before its end. */
  readonly loadGoesOnAt?: Micros | undefined;
  /** @internal The clients rest between these times, which makes a long wait cheap. */
  readonly rest?: { readonly from: Micros; readonly to: Micros } | undefined;
  /** Returns plain data. */
  readonly carryOut: (run: LongRun) => Promise<Value>;
}

/** `problem` is a clause that says why a run could not be continued. */
export type ProbeResult<Value> =
  | { readonly value: Value; readonly problem?: undefined }
  | { readonly value?: undefined; readonly problem: string };

export interface OtherRuns {
  /**
   * The rules whose failure a search or the shrinker has already seen in full. They may skip their costliest evidence, and then give
   * their violation the fact `isProvisional`. A finding is judged in full again before it is saved.
   */
  readonly confirmedRules: readonly string[];
  /** Reads the scenario without its faults. That run has a fixed seed, and lasts at least as long as the scenario. */
  readBaseline<Fold extends TraceListener, Value>(reading: Reading<Fold, Value>): Promise<BaselineReading<Value>>;
  /** @internal What four control runs teach about the data of the cluster. All seeds share them. */
  learnPromises(): Promise<ProbeResult<Lesson>>;
  /**
   * Continues the run that is judged.
   *
   * @param likely  The usual value. It may be returned at once: the run itself is then continued after its verdicts, and is judged
   * again if the value was wrong. That saves its repetition. Such a probe may share the run with others, so it must reset no view.
   * @param confirm  Receives the true value in that case, and returns whether it gives the same verdict. Default: if both are equal.
   */
  probeLongRun<Value>(
    probe: Probe<Value>,
    likely?: Value,
    confirm?: (value: Value) => boolean,
  ): Promise<ProbeResult<Value>>;
  /** Continues the same seed without its faults. */
  probeControl<Value>(probe: Probe<Value>): Promise<ProbeResult<Value>>;
  /**
   * Continues a run without faults that all seeds share. It has another seed than the baseline, and its replicas start out of step.
   *
   * @param period  The time over which their starts are spread.
   */
  probeSharedControl<Value>(probe: Probe<Value>, period: Micros): Promise<ProbeResult<Value>>;
  /** The same, if it is known without a run. It must only save work, and never change a verdict. */
  peekSharedControl<Value>(probe: Probe<Value>, period: Micros): Value | undefined;
  /**
   * The tasks of its programs. The run is repeated for them, unless it has followed them itself.
   *
   * @param options.expectsFailure  True lets that run also note what an explanation needs. The answer is the same.
   * @returns `undefined` if the run cannot be repeated.
   */
  followTasks(options: { readonly expectsFailure: boolean }): Promise<FollowedTasks | undefined>;
}
