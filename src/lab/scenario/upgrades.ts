import { isRole } from "../../sim/faults/targets.ts";
import { isUpgrade } from "../../sim/faults/process/upgrade.ts";
import type { Scenario } from "./model.ts";
import type { NodeGroup } from "./nodes.ts";
import type { Problem } from "./problems.ts";
import { missingFile } from "./run-files.ts";
import { targetsOf } from "./targets.ts";

/**
 * Checks the faults that name another version: its file exists, and every node that they may hit can run it.
 *
 * @param runsFile  True for the name of a program that `hosted` created.
 */
export function checkUpgrades(scenario: Scenario, runsFile: (program: string) => boolean): Problem[] {
  const isFile = (group: NodeGroup): boolean => group.run !== undefined || runsFile(group.program);
  const isCommand = (group: NodeGroup): boolean => group.command !== undefined;
  const needs = {
    run: { isAble: isFile, keys: "`run`" },
    command: { isAble: isCommand, keys: "`command` or `image`" },
    image: { isAble: (group: NodeGroup) => group.image !== undefined, keys: "`image`" },
    env: { isAble: (group: NodeGroup) => isFile(group) || isCommand(group), keys: "`run`, `command` or `image`" },
  };
  return scenario.faults.flatMap((fault, i): Problem[] => {
    if ((fault.kind !== "restart" && fault.kind !== "rolling-restart") || !isUpgrade(fault)) return [];
    const missing = fault.run === undefined ? [] : missingFile(fault.run, ["faults", i, "run"]);
    const targets = targetsOf(fault, scenario.catalog.faultKinds).flat();
    const key = (["run", "image", "command"] as const).find((one) => fault[one] !== undefined) ?? "env";
    const others = scenario.nodeList.members.filter(({ group }) => !needs[key].isAble(group));
    const hit = others.find(({ id, group }) =>
      targets.some((target) =>
        target.startsWith("program(")
          ? target === `program(${group.program})`
          : target === id || target === group.name || isRole(target),
      ),
    );
    if (hit === undefined) return missing;
    return [
      ...missing,
      {
        code: "SCENARIO_UPGRADE_TARGET",
        path: ["faults", i, key],
        message: `The fault sets \`${key}\`, but may restart node "${hit.id}", which runs the program ${hit.group.program}.`,
        expected: `targets that name only nodes with ${needs[key].keys}`,
      },
    ];
  });
}
