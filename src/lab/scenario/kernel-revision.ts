// Programs seed their timeouts with what the kernel of commands shows them. So each change to that is a new *revision*, and a saved
// finding keeps the revision with which it was found, as it does that of its workloads.
//
//   1  up to release 0.6: the first process always has the id 100, and folders have a constant time
//   2  process ids follow from the seed, the node and the start, and folders have times
import type { RunResult } from "../../trace/result.ts";
import type { ScenarioInput } from "./model.ts";

export type KernelRevision = NonNullable<ScenarioInput["kernelRevision"]>;

const RELEASE_OF_FIRST_REVISION = /^0\.[0-6]\./;

/** A finding states its revision from the second one on, so one that states none has the first. */
export function findKernelRevision(scenario: {
  readonly found?: unknown;
  readonly kernelRevision?: KernelRevision | undefined;
}): KernelRevision {
  return scenario.kernelRevision ?? (scenario.found === undefined ? 2 : 1);
}

/** The key that states the revision of a scenario with commands. */
export function pinKernelRevision(input: ScenarioInput): Pick<ScenarioInput, "kernelRevision"> {
  return input.nodes.some(runsCommand) ? { kernelRevision: findKernelRevision(input) } : {};
}

/** @returns the scenario that repeats a stored run with commands, if that is from a release with the first revision. */
export function withFirstKernel(input: ScenarioInput, { tool }: Pick<RunResult, "tool">): ScenarioInput | undefined {
  const isFirst = RELEASE_OF_FIRST_REVISION.test(tool.version) && input.nodes.some(runsCommand);
  return isFirst ? { kernelRevision: 1, ...input } : undefined;
}

export function runsCommand({ command, image }: ScenarioInput["nodes"][number]): boolean {
  return (command ?? image) !== undefined;
}
