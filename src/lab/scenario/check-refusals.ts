import { isRole, parseRole } from "../../sim/faults/targets.ts";
import type { Scenario } from "./model.ts";
import { resolveNodes } from "./nodes.ts";
import type { Problem } from "./problems.ts";
import { targetsOf } from "./targets.ts";

/** Kinds of faults that cannot act on a program. */
export interface RefusedFaults {
  readonly kinds: readonly string[];
  /** Continues "… cannot act on db, because". */
  readonly reason: string;
  /** Continues "Expected". */
  readonly instead: string;
}

/** Finds faults that may hit a program that refuses their kind. Each role but `leader` may mean any node. */
export function checkRefusals(
  scenario: Scenario,
  programs: ReadonlyMap<string, { readonly refuses?: RefusedFaults }>,
): Problem[] {
  const list = resolveNodes(scenario);
  const isMeant = (target: string, id: string, program: string): boolean => {
    if (target.startsWith("program(")) return target === `program(${program})`;
    const { role, cluster } = parseRole(target);
    if (cluster !== undefined) return list.clusterNames.get(cluster)?.includes(id) === true;
    return isRole(target) ? role !== "leader" : list.findMembers(target).includes(id);
  };
  return list.members.flatMap(({ id, group: { program, run } }) => {
    const refuses = run === undefined ? programs.get(program)?.refuses : undefined;
    return scenario.faults.flatMap((fault, i): Problem[] => {
      if (refuses?.kinds.includes(fault.kind) !== true) return [];
      const target = targetsOf(fault, scenario.catalog.faultKinds)
        .flat()
        .find((one) => isMeant(one, id, program));
      if (target === undefined) return [];
      const who = target === id ? id : `${id}, which "${target}" may mean`;
      const message = `A fault of kind ${fault.kind} cannot act on ${who}, because ${refuses.reason}.`;
      return [{ code: "SCENARIO_FAULT_REFUSED", path: ["faults", i, "kind"], message, expected: refuses.instead }];
    });
  });
}
