// A seed reproduces a failure only if the clients send the same requests. So each change to what generated workloads send is a
// new *revision*, and a saved finding keeps the revision with which it was found.
//
//   1  up to release 0.6
//   2  write-once keys, long holds of a lock, write probes after the final reads, and Maelstrom's values and final reads;
//      steps in rounds read a key before they overwrite it after a failover
import type { RunResult } from "../../results/result.ts";
import type { WorkloadRevision } from "./client-schema.ts";
import type { ScenarioInput } from "./model.ts";

type Entry = NonNullable<ScenarioInput["workload"]>[number];

/** A finding states its revision from the second one on, so one that states none has the first. */
export function findRevision(
  scenario: { readonly found?: unknown },
  entry: { readonly revision?: WorkloadRevision | undefined },
): WorkloadRevision {
  return entry.revision ?? (scenario.found === undefined ? 2 : 1);
}

/** The scenario's workloads, with the revision stated in each entry whose requests a generator chooses. */
export function pinRevisions(input: ScenarioInput): Entry[] {
  return (input.workload ?? []).map((entry) =>
    isGenerated(input, entry) ? { ...entry, revision: findRevision(input, entry) } : entry,
  );
}

/** @returns the scenario that repeats a stored run, if that is so old that its generated clients have no revision in their settings. */
export function withFirstRevision(
  input: ScenarioInput,
  { nodes }: Pick<RunResult, "nodes">,
): ScenarioInput | undefined {
  const { workload = [] } = input;
  const hasRevision = nodes.some(({ role, config }) => role === "client" && "revision" in Object(config));
  if (hasRevision || !workload.some((entry) => isGenerated(input, entry))) return undefined;
  const pin = (entry: Entry): Entry => (isGenerated(input, entry) ? { ...entry, revision: 1 } : entry);
  return { ...input, workload: workload.map(pin) };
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
