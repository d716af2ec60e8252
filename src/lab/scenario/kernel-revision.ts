// A seed reproduces a failure only if the simulated kernel behaves as before. So each change to it is a new *revision*, and a saved
// finding keeps the revision with which it was found, as it does that of its workloads.
//
//   1  up to release 0.6: the first process always has the id 100, and folders have a constant time
//   2  process ids follow from the seed, the node and the start, and folders have times
//   3  from release 0.10: after a retransmission timeout, TCP sends no new data until an acknowledgement arrives
//   4  from release 0.13: TCP repeats a SYN on the schedule of Linux 6.5, and overdue timers of Node.js run list by list
import type { RunResult } from "../../results/result.ts";
import type { ScenarioInput } from "./model.ts";

export type KernelRevision = NonNullable<ScenarioInput["kernelRevision"]>;

const RELEASE_OF_FIRST_REVISION = /^0\.[0-6]\./;
/** The latest revision that each of these releases had. */
const EARLIER_RELEASES = [
  { versions: /^0\.\d\./, revision: 2 },
  { versions: /^0\.1[0-2]\./, revision: 3 },
] as const;

/** A finding that states no revision has the first, or has no commands. Without those, the first two are the same. */
export function findKernelRevision(scenario: {
  readonly found?: unknown;
  readonly kernelRevision?: KernelRevision | undefined;
}): KernelRevision {
  return scenario.kernelRevision ?? (scenario.found === undefined ? 4 : 1);
}

/** The key that states the revision of a scenario. */
export function pinKernelRevision(input: ScenarioInput): Pick<ScenarioInput, "kernelRevision"> {
  return { kernelRevision: findKernelRevision(input) };
}

/** @returns the scenario that repeats a stored run of another release, if that had an earlier revision. */
export function withEarlierKernel(input: ScenarioInput, { tool }: Pick<RunResult, "tool">): ScenarioInput | undefined {
  const isFirst = RELEASE_OF_FIRST_REVISION.test(tool.version) && input.nodes.some(runsCommand);
  if (isFirst) return { kernelRevision: 1, ...input };
  const revision = EARLIER_RELEASES.find(({ versions }) => versions.test(tool.version))?.revision;
  if (revision === undefined || findKernelRevision(input) <= revision) return undefined;
  return { kernelRevision: revision, ...input };
}

export function runsCommand({ command, image }: ScenarioInput["nodes"][number]): boolean {
  return (command ?? image) !== undefined;
}
