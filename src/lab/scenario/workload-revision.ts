// A seed reproduces a failure only if the clients send the same requests. So each change to what generated workloads send is a
// new *revision*, and a saved finding keeps the revision with which it was found.
//
//   1  up to release 0.6
//   2  write-once keys, long holds of a lock, write probes after the final reads, and Maelstrom's values and final reads;
//      steps in rounds read a key before they overwrite it after a failover
//   3  from release 0.13: fewer than two clients for each node begin at different nodes
import type { RunResult } from "../../results/result.ts";
import type { WorkloadRevision } from "./client-schema.ts";
import type { ScenarioInput } from "./model.ts";

type Entry = NonNullable<ScenarioInput["workload"]>[number];

/** A finding states its revision from the second one on, so one that states none has the first. */
export function findRevision(
  scenario: { readonly found?: unknown },
  entry: { readonly revision?: WorkloadRevision | undefined },
): WorkloadRevision {
  return entry.revision ?? (scenario.found === undefined ? 3 : 1);
}

/** The scenario's workloads, with the revision stated in each entry whose requests a generator chooses. */
export function pinRevisions(input: ScenarioInput): Entry[] {
  return (input.workload ?? []).map((entry) =>
    isGenerated(input, entry) ? { ...entry, revision: findRevision(input, entry) } : entry,
  );
}

/** @returns the scenario that repeats a stored run, if its generated clients had an earlier revision. The first has none in its settings. */
export function withStoredRevision(
  input: ScenarioInput,
  { nodes }: Pick<RunResult, "nodes">,
): ScenarioInput | undefined {
  const { workload = [] } = input;
  const stored = nodes.flatMap(({ role, config }) =>
    role === "client" ? ((config as Pick<Entry, "revision">).revision ?? []) : [],
  );
  const revision = Math.max(1, ...stored) as WorkloadRevision;
  const isLater = (entry: Entry): boolean => isGenerated(input, entry) && findRevision(input, entry) > revision;
  if (!workload.some(isLater)) return undefined;
  return { ...input, workload: workload.map((entry) => (isLater(entry) ? { ...entry, revision } : entry)) };
}

function isGenerated({ nodes }: ScenarioInput, entry: Entry): boolean {
  const hasBuiltInClient = entry.run === undefined && nodes.some(({ protocol }) => protocol !== undefined);
  return entry.client !== undefined || "generator" in entry || hasBuiltInClient || hasMarkedSteps(entry);
}

/** True for steps that are all marked as reads and writes. Their clients may add reads of their own. */
export function hasMarkedSteps(fields: object): boolean {
  const { steps } = fields as { readonly steps?: unknown };
  return Array.isArray(steps) && steps.every((step) => "as" in Object(step));
}
