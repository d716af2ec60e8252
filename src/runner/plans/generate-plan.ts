import { parseDuration } from "../../trace/units.ts";
import { isLateStart } from "../../trace/why/world-log.ts";
import type { FaultInput, LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";

/** The scenario without its plan: the faults that are written, and no others. */
export function withoutPlan(loaded: LoadedScenario): LoadedScenario {
  const { plan, ...input } = loaded.input;
  if (plan === undefined) return loaded;
  const { plan: _, ...scenario } = loaded.scenario;
  return { ...loaded, scenario, input };
}

/**
 * The scenario for generated faults. They replace its own faults and expectations, unless it has `plan` or `explore`, or a
 * rule names one of its faults.
 */
export function withoutWrittenFaults(loaded: LoadedScenario): LoadedScenario {
  const { plan, explore, faults = [], expect = [] } = loaded.input;
  if (plan !== undefined || explore !== undefined || faults.length + expect.length === 0) return loaded;
  const checked = checkScenario(
    { ...loaded.input, faults: faults.filter(isStartOrder), expect: [] },
    loaded.scenario.catalog,
  );
  return checked.loaded === undefined ? loaded : withSource(loaded, checked.loaded);
}

/** True for a fault that only makes nodes start later. Without it they would do something else. */
export function isStartOrder({ kind, at, until, for: length }: FaultInput): boolean {
  return (until ?? length) !== undefined && isLateStart(kind, typeof at === "string" ? parseDuration(at) : undefined);
}

/** Checks a changed form of a scenario, which keeps its file. @throws {ScenarioError} */
export function recheck(original: LoadedScenario, input: ScenarioInput): LoadedScenario {
  const { loaded, problems } = checkScenario(input, original.scenario.catalog);
  if (loaded === undefined) throw new ScenarioError(problems);
  return withSource(original, loaded);
}

function withSource({ source }: LoadedScenario, loaded: LoadedScenario): LoadedScenario {
  return source === undefined ? loaded : { ...loaded, source };
}
