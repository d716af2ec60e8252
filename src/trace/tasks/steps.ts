// A task as the rules see it: a chain of steps, in which each knows the one before it. Work that a task starts continues its chain, so
// the chains of a process form a tree, and an `await` joins two of them again. Steps are derived, and are never stored.
import type { CallEvent } from "../calls/call.ts";
import type { SourceLine, UnsentCall } from "../origins.ts";
import type { RecordId } from "../record.ts";

/** The code of a run with more records is not followed, since its steps and stacks would not fit into memory. */
export const FOLLOWED_RECORDS_MAX = 1_000_000;

/** The records that are steps of the task which writes them. */
export const STEP_EVENTS = ["state:lock>*", "point:lock.unavailable", "point:fence.pass", "point:breaker.*"];

/**
 * - `start`, `request`: a program starts, or a request arrives.
 * - `tick`: an interval fires, or a job or a message arrives.
 * - `call`: the code makes a call, which may be sent much later. `answer`: it goes on with the result of the call before.
 * - `pool`: it asks a pool for a connection.
 * - `event`: it writes one of {@link STEP_EVENTS}. `held`: it publishes any other event while its process is busy.
 * - `join`: it has awaited work that it had started itself. `wake`: another task lets it go on, as in a limiter.
 */
export type TaskStepType =
  | "start"
  | "request"
  | "tick"
  | "call"
  | "answer"
  | "pool"
  | "event"
  | "held"
  | "join"
  | "wake";

/** All records below its `record` came before it. */
export interface TaskStep extends CallEvent {
  readonly type: TaskStepType;
  readonly previous: TaskStep | undefined;
  /** Of a join or a wake: the last step of the other work. */
  readonly other?: TaskStep | undefined;
  /** Of a followed call: the project's lines, innermost first. Equal stacks of one run are one object. */
  readonly stack?: readonly SourceLine[] | undefined;
}

export interface TaskSteps {
  /** In the order in which they happened. */
  readonly all: readonly TaskStep[];
  /** By the id of the call. */
  readonly calls: ReadonlyMap<string, TaskStep>;
  readonly records: ReadonlyMap<RecordId, TaskStep>;
}

/** The steps of a run in which the promises and callbacks of its programs were followed. */
export interface FollowedTasks extends TaskSteps {
  readonly unsent: readonly (Pick<UnsentCall, "from" | "port" | "to" | "kind"> & { readonly step: TaskStep })[];
}

/**
 * Returns a function that computes a value for a step from the values of its `previous` and `other`. Each is computed once.
 *
 * @param since  Steps before this record have no value.
 */
export function foldSteps<Value>(
  combine: (step: TaskStep, previous: Value | undefined, other: Value | undefined) => Value | undefined,
  since: RecordId = -1,
): (step: TaskStep | undefined) => Value | undefined {
  const values = new Map<TaskStep | undefined, Value | undefined>();
  const isMissing = (step: TaskStep | undefined): step is TaskStep =>
    step !== undefined && step.record >= since && !values.has(step);
  return (wanted) => {
    // The chain of a worker's loop is too long for recursion.
    const open = isMissing(wanted) ? [wanted] : [];
    for (let step = open.at(-1); step !== undefined; step = open.at(-1)) {
      if (isMissing(step.previous)) open.push(step.previous);
      else if (isMissing(step.other)) open.push(step.other);
      else values.set(open.pop(), combine(step, values.get(step.previous), values.get(step.other)));
    }
    return values.get(wanted);
  };
}

/** Yields a step and those that its task made or awaited before it, each once. It does not go past a step that fails the test. */
export function* walkBack(last: TaskStep | undefined, isWithin: (step: TaskStep) => boolean): Generator<TaskStep> {
  const open = new Set([last]);
  for (const step of open) {
    if (step === undefined || !isWithin(step)) continue;
    yield step;
    open.add(step.previous);
    if (step.type === "join") open.add(step.other);
  }
}
