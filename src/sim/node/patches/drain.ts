import { sandbox } from "./sandbox.ts";
import { mainProcess } from "./main-realm.ts";

/** Method for draining node code: `tick` in the same macrotask, `turn` by a real turn of the event loop. */
export type DrainMode = "tick" | "turn";

interface ProcessWithTick {
  _tickCallback?: () => void;
}

/** Captured before the patches are installed. */
const realImmediate = setImmediate;
const realMicrotask = queueMicrotask;
/** Read once: on the process it is a getter. */
const tick = (mainProcess as ProcessWithTick)._tickCallback;

/**
 * Runs every pending nextTick and microtask. Works only below a macrotask: inside a microtask it does nothing.
 *
 * `process._tickCallback` is undocumented (DEP0134), so this is its only use, {@link chooseDrain} tests it first, and `turn` gives
 * equal digests at a microsecond an event.
 *
 * @param onError Takes what a tick threw.
 */
export function drainTicks(onError: (error: unknown) => void): void {
  try {
    tick?.();
  } catch (error) {
    drainAfter(error, onError);
  }
}

/**
 * Continues to drain after a tick threw. The throw leaves the tick's async scope open, which would crash the process
 * later. Only the uncaught exception handler of Node.js closes it, so the error is routed through that handler.
 */
function drainAfter(first: unknown, onError: (error: unknown) => void): void {
  const process = mainProcess;
  const listeners = process.listeners("uncaughtException");
  const caught = (error: unknown): void => {
    onError(error);
  };
  process.removeAllListeners("uncaughtException").on("uncaughtException", caught);
  try {
    for (let thrown: { readonly error: unknown } | undefined = { error: first }; thrown !== undefined;) {
      const { error } = thrown;
      thrown = undefined;
      realMicrotask(() => {
        throw error;
      });
      try {
        tick?.();
      } catch (next) {
        thrown = { error: next };
      }
    }
  } finally {
    process.removeListener("uncaughtException", caught);
    for (const listener of listeners) process.on("uncaughtException", listener);
  }
}

/**
 * Runs `work` up to `count` times, each time as a macrotask of its own, and once more `last`. Node.js drains ticks and microtasks
 * between neighbours; timers, messages and sockets of the process get no turn before the last has run.
 *
 * @param work Returns false when it need not run again.
 */
export function inTurns(count: number, work: () => boolean, last: () => void): Promise<void> {
  return new Promise((resolve, reject) => {
    let goesOn = true;
    const guarded = (run: () => void) => () => {
      try {
        run();
      } catch (error) {
        goesOn = false;
        reject(error instanceof Error ? error : new Error(String(error)));
      }
    };
    const one = guarded(() => {
      if (goesOn) goesOn = work();
    });
    for (let i = 0; i < count; i++) realImmediate(one);
    realImmediate(
      guarded(() => {
        last();
        resolve();
      }),
    );
  });
}

/** Runs `work` as a macrotask of its own: in a microtask, as after an `await`, nothing below it would drain. */
export function inTurn<T>(work: () => T): Promise<T> {
  return new Promise((resolve, reject) => {
    realImmediate(() => {
      try {
        resolve(work());
      } catch (error) {
        reject(error instanceof Error ? error : new Error(String(error)));
      }
    });
  });
}

/** Selects the drain mode that works on this Node.js version; cached. Call it from a macrotask. */
export function chooseDrain(): DrainMode {
  return sandbox.cached(canDrainTicks) ? "tick" : "turn";
}

function canDrainTicks(): boolean {
  if (typeof tick !== "function") return false;
  let reached = 0;
  void (async () => {
    await null;
    reached++;
    await new Promise<void>((resolve) => {
      process.nextTick(resolve);
    });
    await null;
    reached++;
  })();
  drainTicks(() => undefined);
  return reached === 2;
}
