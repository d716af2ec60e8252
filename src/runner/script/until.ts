// `sim.until`: calls a condition again whenever its result may have changed.
import { inspect } from "node:util";
import type { SimWorld } from "../../sim/world.ts";
import { truncate } from "../../trace/decoder.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../text/units.ts";
import { isRequestFailure } from "./requests.ts";
import { ScriptError, type CallSite } from "./script-error.ts";
import type { Reads, StateReader } from "./state-reader.ts";
import type { Turns } from "./turns.ts";

/** Interval for a condition that depends on more than states. */
const POLL: Micros = 50_000;
/** The same for one that reads states, and may also read a variable of the test. */
const SLOW_POLL: Micros = 1_000_000;
const CONDITION_MAX = 100;

export interface Waiting {
  readonly world: SimWorld;
  readonly turns: Turns;
  readonly states: StateReader;
  /** Counts the reads of `sim.now`. */
  readonly countClockReads: () => number;
  readonly site: CallSite;
  /** Time of the first call, at which the script's earlier faults have taken effect. */
  readonly from: Micros;
  readonly within: Micros;
}

interface Attempt {
  readonly value: unknown;
  readonly reads: Reads;
  readonly needsPolling: boolean;
  readonly failure?: Error;
}

/** The code of a condition in one line, without the names that vitest gives to imports. */
export function describeCondition(condition: () => unknown): string {
  const code = String(condition)
    .replace(/\(0,\s*(__vi\w+\.\w+)\)/g, "$1")
    .replace(/__vi\w+\./g, "")
    .replace(/\s+/g, " ");
  return truncate(code.replace(/^(async )?\(\) ?=> ?/, ""), CONDITION_MAX);
}

export async function waitForCondition(condition: () => unknown, waiting: Waiting): Promise<unknown> {
  const { world, turns, states, from, within } = waiting;
  const deadline = world.kernel.now + within;
  await turns.waitUntil(from);
  for (;;) {
    const attempt = await tryCondition(condition, waiting);
    if (attempt.value) return attempt.value;
    const { now } = world.kernel;
    if (now >= deadline) throw createTimeoutError(condition, attempt, waiting);
    let stopWatching = (): void => undefined;
    await turns.wait((done) => {
      stopWatching = states.watch(attempt.reads, done);
      world.at(Math.min(deadline, now + (attempt.needsPolling ? POLL : SLOW_POLL)), done);
    });
    stopWatching();
  }
}

async function tryCondition(condition: () => unknown, { states, countClockReads }: Waiting): Promise<Attempt> {
  const reads: Reads = new Map();
  const clockReads = countClockReads();
  const stopCollecting = states.collect(reads);
  try {
    const value = condition();
    if (typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === "function")
      return { value: await value, reads, needsPolling: true };
    return { value, reads, needsPolling: reads.size === 0 || countClockReads() > clockReads };
  } catch (error) {
    // A server that is down or cut off now may answer later.
    if (!isRequestFailure(error)) throw error;
    return { value: undefined, reads, needsPolling: true, failure: error };
  } finally {
    stopCollecting();
  }
}

function createTimeoutError(condition: () => unknown, { value, reads, failure }: Attempt, waiting: Waiting): Error {
  const { world, states, site, within } = waiting;
  const last = failure === undefined ? `It last returned ${inspect(value)}.` : `It last threw: ${failure.message}`;
  const lines = [
    `sim.until() timed out after ${formatDuration(within)} of simulated time: ${describeCondition(condition)}`,
    `${last} The states at ${formatSeconds(world.kernel.now)}:`,
    ...states.describe(reads).map((line) => `  ${line}`),
  ];
  return site.blame(new ScriptError("SCRIPT_UNTIL", lines.join("\n")));
}
