// Gives a stored `sweep.json` of any release the shape of today, so that no other code knows an old one.
import type { KnownFailure } from "../../examine/failure/failure-ids.ts";
import { isJudgedBySearch } from "../../lab/run/listed-rules.ts";
import type { SweptScenario } from "./plan.ts";
import type { RunStatistics } from "./statistics.ts";

interface StoredSweep {
  readonly plan: { readonly scenarios: readonly SweptScenario[] };
  readonly tallies: readonly RunStatistics[];
}

export function upgradeSweep<Sweep extends StoredSweep>(stored: Sweep): Sweep {
  const { plan, tallies } = stored;
  const scenarios = plan.scenarios.map((scenario, i): SweptScenario => {
    const { list, requiredRules, known } = scenario;
    // Version 0.4 names no required rules. Its pairs required those that only a search judges.
    const ofPairs = list && Object.keys(tallies[i]?.checkers ?? {}).filter(isJudgedBySearch);
    return {
      ...scenario,
      ...(requiredRules === undefined && ofPairs && { requiredRules: ofPairs }),
      ...(known && { known: known.map(upgradeKnown) }),
    };
  });
  return { ...stored, plan: { ...plan, scenarios } };
}

/** Up to version 0.14, a known failure was only its id. */
function upgradeKnown(known: KnownFailure | string): KnownFailure {
  return typeof known === "string" ? { id: known, isRough: true } : known;
}
