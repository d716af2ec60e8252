import { asFileError, type Where } from "./errors.ts";
import type { FileSystem } from "./file-system.ts";

/**
 * A file operation as a generator. It validates its arguments, and then yields before each system call. The
 * synchronous API makes the calls at once; callbacks and promises make each on a thread of the pool.
 */
export type Steps<T> = Generator<Step, T, undefined>;
/** A system call. One that `continuesJob` is made by the thread of the call before it, without a turn of the event loop. */
type Step = Where & { readonly continuesJob?: true };
export type Operation = (...args: readonly unknown[]) => Steps<unknown>;
export type Outcome<T> = { readonly value: T } | { readonly error: unknown };

/** One system call. */
export function* call<T>(where: Where, work: () => T): Steps<T> {
  yield where;
  try {
    return work();
  } catch (error) {
    throw asFileError(error, where);
  }
}

/** Makes all system calls of an operation in one job of the pool. */
export function* inOneJob(steps: Steps<void>): Steps<void> {
  let isFirst = true;
  for (const step of steps) {
    yield isFirst ? step : { ...step, continuesJob: true };
    isFirst = false;
  }
}

/** Runs the code up to the next system call. @returns that call, or the end of the operation. */
function advance<T>(steps: Steps<T>): Step | Outcome<T> {
  try {
    const next = steps.next();
    return next.done === true ? { value: next.value } : next.value;
  } catch (error) {
    return { error };
  }
}

/** A failed sync ends no operation early, so that it still closes its file. */
export function runNow<T>({ volume }: FileSystem, steps: Steps<T>): T {
  let failure: Outcome<T> | undefined;
  let state = advance(steps);
  while ("syscall" in state) {
    const where = state;
    state = advance(steps);
    const error = volume.block();
    if (error !== undefined) failure ??= { error: asFileError(error, where) };
  }
  const outcome = failure ?? state;
  if ("error" in outcome) throw outcome.error;
  return outcome.value;
}

/** Calls `done` in a later event. @throws the error of an invalid argument. */
export function runLater<T>(
  { volume, process }: FileSystem,
  steps: Steps<T>,
  done: (outcome: Outcome<T>) => void,
): void {
  const { pool, contexts } = process;
  let failure: Outcome<T> | undefined;
  const perform = (step: Step, release: () => void): void => {
    const state = advance(steps);
    const onComplete = (error: unknown): void => {
      if (error !== undefined) failure ??= { error: asFileError(error, step) };
      if ("syscall" in state && state.continuesJob === true) return perform(state, release);
      release();
      if ("syscall" in state) submit(state);
      else done(failure ?? state);
    };
    volume.await(contexts.carry(onComplete, "job"));
  };
  const submit = (step: Step): void =>
    pool.occupy(`fs.${step.syscall}`, volume.sampleLatency(), (release) => perform(step, release));
  const first = advance(steps);
  if ("syscall" in first) submit(first);
  else if ("value" in first || (first.error as Error).name === "AbortError") pool.run("fs", 0, () => done(first));
  else throw first.error;
}
