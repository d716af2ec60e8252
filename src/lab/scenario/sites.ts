// The links between sites, which the key `network.links` gives a latency of their own.
import type { Scenario } from "./model.ts";
import type { Problem } from "./problems.ts";
import { unknownName } from "./unknown-name.ts";

interface SiteLink {
  readonly between: readonly [readonly string[], readonly string[]];
  readonly latency: Scenario["network"]["latency"];
}

/** The links of a valid scenario, with the nodes of each site. */
export function listSiteLinks(scenario: Scenario): SiteLink[] {
  const names = listNames(scenario);
  const findNodes = (site: string | readonly string[]): string[] =>
    [site].flat().flatMap((name) => names.get(name) ?? []);
  return (scenario.network.links ?? []).map(({ between: [first, second], latency }) => ({
    between: [findNodes(first), findNodes(second)],
    latency,
  }));
}

export function checkSites(scenario: Scenario): Problem[] {
  return (scenario.network.links ?? []).flatMap(({ between }, i) => {
    const known = [...listNames(scenario).keys()];
    return between.flatMap((site, side) => {
      const path = ["network", "links", i, "between", side];
      const unknown = [site].flat().filter((name) => !known.includes(name));
      return unknown.map((name) =>
        unknownName("SCENARIO_UNKNOWN_NODE", path, `Unknown node "${name}".`, name, known, []),
      );
    });
  });
}

/** The name of a group also stands for the members that join later, and for the extra replica of a deployment. */
function listNames({ nodeList }: Scenario): Map<string, readonly string[]> {
  const names = new Map<string, readonly string[]>();
  for (const id of [...nodeList.memberIds, ...nodeList.clientIds]) names.set(id, [id]);
  for (const { label, ids } of [...nodeList.groups, ...nodeList.workloads])
    names.set(label, [...(names.get(label) ?? []), ...ids]);
  return names;
}
