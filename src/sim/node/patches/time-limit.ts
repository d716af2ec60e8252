import { runInThisContext } from "node:vm";
import { mayBeDebugged } from "./debugger.ts";
import { drainTicks } from "./drain.ts";
import { mainGlobal, mainProcess } from "./main-realm.ts";
import { sandbox } from "./sandbox.ts";
import { threadTimeMs } from "./thread-time.ts";

/** Captured before the patches are installed. */
const realImmediate = setImmediate;
const captureUncaught = mainProcess.setUncaughtExceptionCaptureCallback.bind(mainProcess);
const WORK = Symbol.for("faultline.work");
const SCRIPT = `globalThis[Symbol.for("faultline.work")]()`;

/** Real time limit for the ticks that remain after a timeout, ms. */
const LEFT_TICKS_MS = 100;

/** Result of work under a time limit. */
export interface TimedResult {
  /** It was stopped at its limit. */
  readonly isTimedOut: boolean;
  /** CPU time of this thread, ms. A value far below the limit means that the process was starved. */
  readonly cpuMs: number;
}

/**
 * Runs work under the timeout of `node:vm`, which ends an endless loop, even one of microtasks.
 *
 * @param limitMs  Real time. It does not apply under a debugger.
 */
export function runWithTimeout(limitMs: number, work: () => unknown): TimedResult {
  // Where `runInThisContext` looks for it.
  const holder = mainGlobal as unknown as Record<symbol, unknown>;
  const beforeMs = threadTimeMs();
  let isTimedOut = false;
  holder[WORK] = work;
  try {
    runInThisContext(SCRIPT, mayBeDebugged() ? {} : { timeout: limitMs });
  } catch (error) {
    if ((error as { code?: string }).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    isTimedOut = true;
  } finally {
    holder[WORK] = undefined;
  }
  return { isTimedOut, cpuMs: threadTimeMs() - beforeMs };
}

/**
 * Ticks outlive the work that was stopped, and would run without any limit. They get a short one, because Node's streams need theirs.
 */
function runWithTicks(limitMs: number, work: () => void): TimedResult {
  const state = { isAbandoned: false };
  sandbox.limitedWork = state;
  try {
    const spent = runWithTimeout(limitMs, work);
    state.isAbandoned = spent.isTimedOut && runWithTimeout(LEFT_TICKS_MS, () => drainTicks(() => undefined)).isTimedOut;
    return spent;
  } finally {
    sandbox.limitedWork = undefined;
  }
}

/**
 * Runs work with a time limit, in its own macrotask. In a microtask, as after an `await`, its ticks would not be
 * drained.
 *
 * Stopped work leaves Node's stack of asynchronous contexts inconsistent. The process would then end at the
 * next use of `AsyncLocalStorage`. Node.js clears that stack for every uncaught error that the process itself
 * handles, so this function raises one.
 *
 * @throws the error of the work.
 */
export function limitedTurn(limitMs: number, work: () => void): Promise<TimedResult> {
  return new Promise((resolve, reject) => {
    realImmediate(() => {
      let spent: TimedResult;
      try {
        spent = runWithTicks(limitMs, work);
      } catch (error) {
        reject(error instanceof Error ? error : new Error(String(error)));
        return;
      }
      resolve(spent);
      const process = mainProcess;
      // Another handler of the process's errors would receive this one, too.
      if (!spent.isTimedOut || process.hasUncaughtExceptionCaptureCallback()) return;
      captureUncaught(() => {
        captureUncaught(null);
      });
      throw new Error("Work was stopped.");
    });
  });
}
