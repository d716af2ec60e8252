import { KernelError } from "../../sim/kernel/kernel-error.ts";
import { StackSampler, type SeenStack } from "../../sim/node/patches/stack-sampler.ts";
import type { RunResult } from "../../trace/result.ts";
import type { Scenario } from "../scenario/model.ts";
import { assemble, type AssembleOptions } from "./assemble.ts";
import { placeOf, programFrames } from "./stack-frames.ts";

/** Profiling times for code in an endless loop, real ms. On a busy machine the first can end before the loop begins. */
const LOOKS_MS = [1_000, 4_000];
/** The end of that time, in which nothing but the spinning happened. */
const LAST_MS = 200;

type RunError = NonNullable<RunResult["error"]>;

/**
 * Adds the place of an endless loop to the error. Stopping the loop loses its stack, so the run is repeated up to the
 * same loop and profiled.
 */
export async function withPlace(error: RunError, scenario: Scenario, options: AssembleOptions): Promise<RunError> {
  for (const hangMs of LOOKS_MS) {
    const { stop, stack } = await look(scenario, {
      ...options,
      keepTrace: false,
      listeners: [],
      hangMs,
      timeoutFactor: 1,
    });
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

/** Runs until the kernel gives up. @returns its error, and the program's frames shortly before. */
async function look(
  scenario: Scenario,
  options: AssembleOptions,
): Promise<{ stop: KernelError | undefined; stack: string[] }> {
  const { kernel, cluster } = await assemble(scenario, options);
  const sampler = new StackSampler();
  sampler.start();
  const thrown = await kernel.run(scenario.duration).catch((error: unknown) => error);
  const stack = busiest(sampler.stop(LAST_MS));
  cluster.close();
  return { stop: thrown instanceof KernelError ? thrown : undefined, stack };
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
