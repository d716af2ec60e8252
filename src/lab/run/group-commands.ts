// Everything that may run on the nodes of a group beside its own command. Its program checks all of that before the run.
import { toVariables, toWord } from "../../sim/faults/process/command-fields.ts";
import type { StartChanges } from "../../ports/exec.ts";
import type { CommandSpec } from "../pack/program.ts";
import { isBuiltIn, listFinalNodes, listTargetGroups } from "../scenario/check-operator.ts";
import type { Scenario } from "../scenario/model.ts";
import { listFirstIds, type NodeGroup, type Resolved } from "../scenario/nodes.ts";
import { listOperations } from "../scenario/operator-schema.ts";

/** @returns `undefined` for a group without a command. */
export function describeCommands(scenario: Scenario, group: Resolved<NodeGroup>): CommandSpec | undefined {
  const { spec, ids } = group;
  if (spec.command === undefined) return undefined;
  const { init = [], setup = [], first, upgrade, operator } = spec;
  const { join, leave, recover } = operator ?? {};
  const tools = [...init, ...setup, join?.exec, leave?.exec, recover?.rank, recover?.exec];
  tools.push(...listOperations(spec).map(({ exec }) => exec));
  for (const { exec, fields } of scenario.finally)
    if (exec !== undefined && listFinalNodes(scenario, fields["node"]).some((id) => ids.includes(id))) tools.push(exec);
  const variants: (StartChanges | undefined)[] = [first, join, recover, upgrade];
  for (const fault of scenario.faults) {
    if (fault.kind !== "exec" && fault.kind !== "restart" && fault.kind !== "rolling-restart") continue;
    const groups = isBuiltIn(scenario, fault.kind)
      ? listTargetGroups(scenario, fault).filter((own) => own.spec.command)
      : [];
    if (!groups.includes(group)) continue;
    const command = fault.command?.map(toWord);
    if (fault.kind !== "exec") variants.push({ command, image: fault.image, env: toVariables(fault.env) });
    // A role may mean a group that lacks the tool, and then the command itself reports that.
    else if (groups.length === 1) tools.push(command);
  }
  return {
    ...spec,
    members: listFirstIds(group),
    tools: tools.filter((tool) => tool !== undefined),
    variants: variants.filter((variant) => variant !== undefined),
  };
}

/** True if the start of a group's programs needs an operator. */
export function hasOperator({ init, first, setup, operator }: NodeGroup): boolean {
  return (init ?? first ?? setup ?? operator?.join ?? operator?.leave ?? operator?.recover) !== undefined;
}
