// Scripts of one process run one after the other. A script that never ends must not keep the later ones waiting.
import { refuseFakeTimers } from "../../runner/script/fake-timers.ts";
import { ScriptError } from "../../runner/script/script-error.ts";
import { ScriptRun, type ScriptOutcome, type ScriptRunOptions } from "../../runner/script/script-run.ts";
import type { Sim } from "../../runner/script/sim.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { CurrentTest } from "./current-test.ts";
import { type StartRun, holdTurn } from "../../examine/runs/runs.ts";

/** Captured before a test can install fake timers. */
const realTimers = { setInterval, clearInterval };
const CHECK_MS = 100;
/**
 * Checks in a row that must find a script outside any step, while another one waits, before it counts as abandoned. They are
 * counted, because a breakpoint stops the timers but not the clock.
 */
const IDLE_CHECKS_MAX = 100;

let waiting = 0;
/** The timer of the running script. */
let watchdog: NodeJS.Timeout | undefined;

/** Its name in a stack, also in the asynchronous part, marks the code that a script awaits. */
async function callFaultlineScript(script: (sim: Sim) => unknown, sim: Sim): Promise<void> {
  await script(sim);
}

/** @throws {ScriptError} `SCRIPT_NESTED` inside a script, which would wait for a run that waits for it. */
export function refuseNestedCall(): void {
  if (watchdog === undefined) return;
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = Infinity;
  const { stack = "" } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  if (!stack.includes(callFaultlineScript.name)) return;
  const message =
    "simulate() was called inside a script. Only one simulation can run at a time, so call it after the first has ended.";
  throw new ScriptError("SCRIPT_NESTED", message);
}

export interface QueuedScript extends Omit<ScriptRunOptions, "signal"> {
  readonly loaded: LoadedScenario;
  readonly script: (sim: Sim) => unknown;
  readonly test: CurrentTest;
}

/** Runs a script after all earlier runs have ended. */
export function runQueued(queued: QueuedScript): Promise<ScriptOutcome> {
  waiting++;
  watchdog?.ref();
  return holdTurn((start) => {
    waiting--;
    refuseFakeTimers();
    return runWatched(queued, start);
  });
}

async function runWatched({ loaded, script, test, ...options }: QueuedScript, start: StartRun): Promise<ScriptOutcome> {
  const abandoned = new AbortController();
  const signal = test.signal === undefined ? abandoned.signal : AbortSignal.any([abandoned.signal, test.signal]);
  const run = new ScriptRun(loaded, (sim) => callFaultlineScript(script, sim), { ...options, signal });
  let idleChecks = 0;
  const timer = realTimers.setInterval(() => {
    const isUnwatched = (test.signal ?? test.isOver) === undefined;
    idleChecks = isUnwatched && waiting > 0 && run.isIdle ? idleChecks + 1 : 0;
    if (test.isOver?.() === true) abandoned.abort(new ScriptError("SCRIPT_ENDED", "The test ended before its script."));
    else if (idleChecks >= IDLE_CHECKS_MAX) {
      const message = `The script awaited no step for ${(IDLE_CHECKS_MAX * CHECK_MS) / 1_000} s of real time while another test waited, so it was stopped. With the option context, only the test's own timeout applies.`;
      abandoned.abort(new ScriptError("SCRIPT_ENDED", message));
    }
  }, CHECK_MS);
  // A process whose only work is a script that hangs may end, which `node:test` then reports.
  watchdog = waiting > 0 ? timer : timer.unref();
  try {
    return await run.run(start);
  } finally {
    watchdog = undefined;
    realTimers.clearInterval(timer);
  }
}
