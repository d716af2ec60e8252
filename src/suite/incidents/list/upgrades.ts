// The row of a group that names its next version. It is the group's usual restart in turn, so both versions run side by side.
import type { Plain } from "../../../data/plain.ts";
import type { Scenario } from "../../../lab/scenario/model.ts";
import type { Incident } from "../incident.ts";

export const UPGRADE_NAME = "{target} is upgraded";

export function listUpgrades({ nodeList }: Scenario, incidents: readonly Incident[]): Incident[] {
  return nodeList.groups.flatMap(({ ids, spec: { upgrade } }) => {
    const usual = incidents.find(
      ({ id, nodes }) => /^(rolling-restart|deployment) /.test(id) && nodes.some((node) => ids.includes(node)),
    );
    if (upgrade === undefined || usual === undefined) return [];
    const name = UPGRADE_NAME.replace("{target}", () => usual.target);
    const draftFaults: Incident["draftFaults"] = (...parts) =>
      usual.draftFaults(...parts).map((fault) => ({
        ...fault,
        ...(upgrade as Record<string, Plain>),
        // A cluster may have members of other groups, which have other programs.
        nodes: (fault["nodes"] as string[]).filter((node) => ids.includes(node) || !nodeList.memberIds.includes(node)),
      }));
    return { ...usual, id: `upgrade ${usual.target}`, name, replaces: undefined, describe: () => name, draftFaults };
  });
}
