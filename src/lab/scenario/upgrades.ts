import { isRole } from "../../sim/faults/targets.ts";
import { isUpgrade } from "../../sim/faults/upgrade.ts";
import type { Scenario } from "./model.ts";
import type { Problem } from "./problems.ts";
import { missingFile } from "./run-files.ts";
import { targetsOf } from "./targets.ts";

/**
 * Checks the faults with `run` or `env`: the file exists, and every node that they may hit runs a file.
 *
 * @param runsFile  True for the name of a program that `hosted` created.
 */
export function checkUpgrades(scenario: Scenario, runsFile: (program: string) => boolean): Problem[] {
  const others = scenario.nodeList.members.filter(({ group }) => group.run === undefined && !runsFile(group.program));
  return scenario.faults.flatMap((fault, i): Problem[] => {
    if ((fault.kind !== "restart" && fault.kind !== "rolling-restart") || !isUpgrade(fault)) return [];
    const missing = fault.run === undefined ? [] : missingFile(fault.run, ["faults", i, "run"]);
    const targets = targetsOf(fault, scenario.catalog.faultKinds).flat();
    const hit = others.find(({ id, group }) =>
      targets.some((target) =>
        target.startsWith("program(")
          ? target === `program(${group.program})`
          : target === id || target === group.name || isRole(target),
      ),
    );
    if (hit === undefined) return missing;
    const key = fault.run === undefined ? "env" : "run";
    return [
      ...missing,
      {
        code: "SCENARIO_UPGRADE_TARGET",
        path: ["faults", i, key],
        message: `The fault sets \`${key}\`, but may restart node "${hit.id}", which runs the program ${hit.group.program}.`,
        expected: "targets that name only nodes with `run`",
      },
    ];
  });
}
