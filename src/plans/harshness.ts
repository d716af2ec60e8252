// One rule can break for several reasons. A power loss often breaks it first, and would then hide the bugs that need none.
import type { ScenarioInput } from "../lab/scenario/model.ts";
import { inheritGenerated } from "./generated-faults.ts";

/**
 * The harshest fault in a run of a cluster. `bootstrap`: a power loss before the files of the first boot are on the disks.
 * `power-loss`: a later one. `other`: no unsynced data is lost.
 */
export type Harshness = "bootstrap" | "power-loss" | "other";

/**
 * What a fault takes away from a cluster. `silence`: a node or its messages, for a while. `restart`: the memory of a process.
 * `errors`: working disks or servers. `operator`: the membership or the version. `bootstrap` always comes with `power-loss`.
 */
export type Disruption = "silence" | "restart" | "power-loss" | "bootstrap" | "clocks" | "errors" | "operator";

export function findHarshness({ faults = [], explore }: ScenarioInput): Harshness {
  if (!faults.some(isPowerLoss)) return "other";
  return explore?.writeBack === false ? "bootstrap" : "power-loss";
}

/** The scenario with a kill in place of each power loss; `undefined` if it has none. */
export function withoutPowerLoss(input: ScenarioInput): ScenarioInput | undefined {
  if (input.faults?.some(isPowerLoss) !== true) return undefined;
  const named = JSON.stringify(input.faults);
  const faults = input.faults.map((fault) => {
    if (!isPowerLoss(fault)) return fault;
    const id = named.includes(`${fault.id ?? ""}.`) ? fault.id : fault.id?.replace(/^crash/, "killed");
    const { loses: _, ...rest } = fault as typeof fault & { loses?: unknown };
    return "how" in fault ? { ...fault, how: "kill" } : { ...rest, kind: "kill", ...(id && { id }) };
  });
  const renamed = input.faults.map(({ id }, i) => [id, faults[i]?.id] as const);
  return inheritGenerated({ ...input, faults } as ScenarioInput, renamed);
}

function isPowerLoss(fault: NonNullable<ScenarioInput["faults"]>[number]): boolean {
  return ("how" in fault ? String(fault.how) : fault.kind) === "crash";
}
