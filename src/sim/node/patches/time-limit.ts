import { runInThisContext } from "node:vm";
import { drainTicks } from "./drain.ts";
import { mainGlobal } from "./main-realm.ts";
import { threadTimeMs } from "./thread-time.ts";

/** Taken before they are trapped. */
const realImmediate = setImmediate;
const captureUncaught = mainGlobal.process.setUncaughtExceptionCaptureCallback.bind(mainGlobal.process);
const WORK = Symbol.for("faultline.work");
const SCRIPT = `globalThis[Symbol.for("faultline.work")]()`;

/** Real ms for the ticks that stopped work has left. */
const LEFT_TICKS_MS = 100;

/** The work that runs under a limit now. Ticks that it has queued do nothing once it is given up. */
export const limited: { work: { isGivenUp: boolean } | undefined } = { work: undefined };

/** Time that work took. */
export interface Spent {
  /** It was stopped at its limit. */
  readonly isOver: boolean;
  /** Processor time of this thread meanwhile, ms. A value far below the limit means that the machine stood still. */
  readonly cpuMs: number;
}

/**
 * Runs work below the runtime's own time limit, which ends a loop that never lets go, even one of microtasks.
 *
 * @param limitMs  Real time.
 */
function withinRealTime(limitMs: number, work: () => void): Spent {
  // Where `runInThisContext` looks for it.
  const holder = mainGlobal as unknown as Record<symbol, unknown>;
  const beforeMs = threadTimeMs();
  let isOver = false;
  holder[WORK] = work;
  try {
    runInThisContext(SCRIPT, { timeout: limitMs });
  } catch (error) {
    if ((error as { code?: string }).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    isOver = true;
  } finally {
    holder[WORK] = undefined;
  }
  return { isOver, cpuMs: threadTimeMs() - beforeMs };
}

/**
 * Ticks outlive the work that was stopped, and would run without any limit. They get a short one, because the
 * runtime's streams need theirs.
 */
function withItsTicks(limitMs: number, work: () => void): Spent {
  const state = (limited.work = { isGivenUp: false as boolean });
  try {
    const spent = withinRealTime(limitMs, work);
    state.isGivenUp = spent.isOver && withinRealTime(LEFT_TICKS_MS, () => drainTicks(() => undefined)).isOver;
    return spent;
  } finally {
    limited.work = undefined;
  }
}

/**
 * Runs work with a time limit, in its own macrotask. In a microtask, as after an `await`, its ticks would not be
 * drained.
 *
 * Stopped work leaves the runtime's stack of asynchronous contexts inconsistent. The process would then end at the
 * next use of `AsyncLocalStorage`. The runtime clears that stack for every uncaught error that the process itself
 * handles, so this function raises one.
 *
 * @throws the error of the work.
 */
export function limitedTurn(limitMs: number, work: () => void): Promise<Spent> {
  return new Promise((resolve, reject) => {
    realImmediate(() => {
      let spent: Spent;
      try {
        spent = withItsTicks(limitMs, work);
      } catch (error) {
        reject(error instanceof Error ? error : new Error(String(error)));
        return;
      }
      resolve(spent);
      const { process } = mainGlobal;
      // Another handler of the process's errors would receive this one, too.
      if (!spent.isOver || process.hasUncaughtExceptionCaptureCallback()) return;
      captureUncaught(() => {
        captureUncaught(null);
      });
      throw new Error("Work was stopped.");
    });
  });
}
