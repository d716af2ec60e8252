import type { ClusterList } from "../../sim/clusters.ts";
import { findDefinition } from "../pack/lookups.ts";
import type { Scenario } from "../scenario/model.ts";

/** Nodes that serve the clusters of a scenario and are members of none. */
export function findServerIds(scenario: Scenario): string[] {
  return scenario.nodeList.members
    .filter(({ group }) => findDefinition(scenario, group.program)?.isServer === true)
    .map(({ id }) => id);
}

/** The clusters among which the targets of faults choose. */
export function listClusters(scenario: Scenario): ClusterList {
  const { clusters, clusterNames } = scenario.nodeList;
  const servers = findServerIds(scenario);
  const all = [...clusters.values()].map((ids) => ids.filter((id) => !servers.includes(id)));
  return { all: all.filter((ids) => ids.length > 0), byName: clusterNames };
}
