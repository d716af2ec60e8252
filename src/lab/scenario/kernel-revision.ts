// A seed reproduces a failure only if the simulated kernel behaves as before. So each change to it is a new *revision*, and a saved
// finding keeps the revision with which it was found, as it does that of its workloads.
//
//   1  up to release 0.6: the first process always has the id 100, and folders have a constant time
//   2  process ids follow from the seed, the node and the start, and folders have times
//   3  from release 0.10: after a retransmission timeout, TCP sends no new data until an acknowledgement arrives
import type { RunResult } from "../../results/result.ts";
import type { ScenarioInput } from "./model.ts";

export type KernelRevision = NonNullable<ScenarioInput["kernelRevision"]>;

const RELEASE_OF_FIRST_REVISION = /^0\.[0-6]\./;
const RELEASE_BEFORE_THIRD_REVISION = /^0\.\d\./;

/** A finding that states no revision has the first, or has no commands. Without those, the first two are the same. */
export function findKernelRevision(scenario: {
  readonly found?: unknown;
  readonly kernelRevision?: KernelRevision | undefined;
}): KernelRevision {
  return scenario.kernelRevision ?? (scenario.found === undefined ? 3 : 1);
}

/** The key that states the revision of a scenario. */
export function pinKernelRevision(input: ScenarioInput): Pick<ScenarioInput, "kernelRevision"> {
  return { kernelRevision: findKernelRevision(input) };
}

/** @returns the scenario that repeats a stored run of another release, if that had an earlier revision. */
export function withEarlierKernel(input: ScenarioInput, { tool }: Pick<RunResult, "tool">): ScenarioInput | undefined {
  const isFirst = RELEASE_OF_FIRST_REVISION.test(tool.version) && input.nodes.some(runsCommand);
  if (isFirst) return { kernelRevision: 1, ...input };
  const isSecond = RELEASE_BEFORE_THIRD_REVISION.test(tool.version) && findKernelRevision(input) > 2;
  return isSecond ? { kernelRevision: 2, ...input } : undefined;
}

export function runsCommand({ command, image }: ScenarioInput["nodes"][number]): boolean {
  return (command ?? image) !== undefined;
}
