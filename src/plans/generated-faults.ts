// Rules allow for TCP's backoff only after generated faults, which they know by `optional`. A finding drops that key, and lists those
// faults in `found.generated`, so that it is judged as its trials were.
import { stateRulesIn } from "../lab/scenario/check-states.ts";
import type { FaultInput, LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { withFaultIds } from "../sim/faults/registry.ts";

type Id = FaultInput["id"];

/** The `generated` of the finding for this scenario, if one of its rules needs it. */
export function nameGeneratedFaults({ scenario, input }: LoadedScenario): { readonly generated?: string[] } {
  const hasLimit = stateRulesIn(scenario).some(({ rule }) => rule.within !== undefined);
  const listed = input.found?.generated ?? [];
  const generated = withFaultIds(scenario.faults).flatMap(({ id, optional }) =>
    optional || listed.includes(id) ? id : [],
  );
  return hasLimit && generated.length > 0 ? { generated } : {};
}

/**
 * Extends `found.generated` to the faults that shrinking has given new ids.
 *
 * @param renamed  Pairs of an old id and a new one.
 */
export function inheritGenerated(input: ScenarioInput, renamed: readonly (readonly [Id, Id])[]): ScenarioInput {
  const { found } = input;
  if (found?.generated === undefined) return input;
  const listed = new Set<Id>(found.generated);
  const added = renamed.flatMap(([from, to]) => (listed.has(from) && !listed.has(to) ? (to ?? []) : []));
  return { ...input, found: { ...found, generated: [...found.generated, ...added] } };
}
