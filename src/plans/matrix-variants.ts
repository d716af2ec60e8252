import { expandMatrix } from "../lab/scenario/matrix.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { findScenarioSecrets } from "../lab/secrets/scenario-secrets.ts";

const expanded = new WeakMap<LoadedScenario, readonly LoadedScenario[]>();

/** The variants of a scenario's matrix, or the scenario itself if it has none. @throws {ScenarioError} */
export function listVariants(loaded: LoadedScenario): readonly LoadedScenario[] {
  const variants =
    expanded.get(loaded) ??
    expandMatrix(loaded, {
      check: (input) => checkScenario(input, loaded.scenario.catalog),
      createMask: (input) => findScenarioSecrets(input).maskValues,
    });
  expanded.set(loaded, variants);
  return variants;
}

/** Finds a scenario of a file by its name, which may be that of a variant. */
export function findByName(scenarios: readonly LoadedScenario[], name: string): LoadedScenario | undefined {
  const hasName = ({ scenario }: LoadedScenario): boolean => scenario.name === name;
  return scenarios.find(hasName) ?? scenarios.flatMap(listVariants).find(hasName);
}
