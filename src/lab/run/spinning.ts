import { KernelError } from "../../sim/kernel/kernel-error.ts";
import { StackSampler, type SeenStack } from "../../sim/node/patches/stack-sampler.ts";
import type { RunResult } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Scenario } from "../scenario/model.ts";
import { assemble, type AssembleOptions } from "./assemble.ts";
import { isOwnStack, placeOf, programFrames } from "./stack-frames.ts";
import { withTally } from "./simulations.ts";

/** Profiling times for code in an endless loop, real ms. On a busy machine the first can end before the loop begins. */
const LOOKS_MS = [1_000, 4_000];
/** The end of that time, in which nothing but the spinning happened. */
const LAST_MS = 200;

/** Up to this share of the samples may be from other code, which ran after the loop was stopped. */
const STRAY_SHARE_MAX = 0.05;

type RunError = NonNullable<RunResult["error"]>;

/**
 * Adds the place of an endless loop to the error. Stopping the loop loses its stack, so the run is repeated up to the
 * same loop and profiled.
 */
export async function withPlace(error: RunError, scenario: Scenario, options: AssembleOptions): Promise<RunError> {
  for (const hangMs of LOOKS_MS) {
    const { stop, seen } = await look(scenario, options, hangMs);
    const stack = busiest(seen);
    if (stop === undefined) break;
    const isThere = stop.facts["timeUs"] === error.facts["timeUs"];
    const place = isThere ? placeOf(stack) : undefined;
    if (place !== undefined) {
      const facts = { ...error.facts, place, stack: stack.join("\n") };
      return { ...error, message: `${error.message} It was at ${place}.`, facts };
    }
    if (isThere && stop.code !== "STARVED") break;
  }
  return error;
}

/**
 * Tells whether a built-in program has spun in Faultline's own code. It may also run code of the user, such as a Lua script.
 *
 * @returns the error that reports this bug.
 */
export async function findOwnLoop(
  error: RunError,
  scenario: Scenario,
  options: AssembleOptions,
): Promise<RunError | undefined> {
  for (const hangMs of LOOKS_MS) {
    const { stop, seen } = await look(scenario, options, hangMs);
    if (stop === undefined) return undefined;
    if (stop.facts["timeUs"] !== error.facts["timeUs"]) continue;
    const samples = seen.filter(({ stack }) => stack !== "").sort((a, b) => b.count - a.count);
    const foreign = samples.filter(({ stack }) => !isOwnStack(stack));
    if (samples[0] === undefined || countSamples(foreign) > STRAY_SHARE_MAX * countSamples(samples)) return undefined;
    const time = formatSeconds(Number(error.facts["timeUs"]));
    const message = `The built-in program of node "${error.node}" did not return at ${time}. This is a bug in Faultline, and not in your code. Please report it with the scenario and the seed.`;
    return { ...error, code: "BUILT_IN_WITHOUT_END", message, facts: { ...error.facts, stack: samples[0].stack } };
  }
  return undefined;
}

function countSamples(seen: readonly SeenStack[]): number {
  return seen.reduce((sum, { count }) => sum + count, 0);
}

/** Runs until the kernel gives up. @returns its error, and the stacks shortly before. */
async function look(
  scenario: Scenario,
  options: AssembleOptions,
  hangMs: number,
): Promise<{ stop: KernelError | undefined; seen: SeenStack[] }> {
  const { kernel, cluster } = await assemble(scenario, {
    ...options,
    keepTrace: false,
    listeners: [],
    hangMs,
    timeoutFactor: 1,
  });
  const sampler = new StackSampler();
  sampler.start();
  const thrown = await withTally({ purpose: "diagnosis", seed: options.seed }, (tally) => {
    tally.clock = kernel;
    return kernel.run(scenario.duration);
  }).catch((error: unknown) => error);
  const seen = sampler.stop(LAST_MS);
  cluster.close();
  return { stop: thrown instanceof KernelError ? thrown : undefined, seen };
}

/** The program's frames that were seen most often, whatever they called; none where no code of a program was seen. */
function busiest(seen: readonly SeenStack[]): string[] {
  const counts = new Map<string, number>();
  for (const { stack, count } of seen) {
    const frames = programFrames(stack).join("\n");
    if (frames !== "") counts.set(frames, (counts.get(frames) ?? 0) + count);
  }
  const [first] = [...counts].sort((a, b) => b[1] - a[1]);
  return first === undefined ? [] : first[0].split("\n");
}
