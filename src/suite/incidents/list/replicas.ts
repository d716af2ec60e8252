// Names the replicas of one service, which a Compose file may have as several entries: backend01, backend02 and backend03.
import { createNodeNames } from "../../../lab/scenario/check-calls.ts";
import type { Scenario } from "../../../lab/scenario/model.ts";
import { listReplicaSets } from "../../../model/groups.ts";
import type { Survey } from "../../../survey/survey.ts";
import { listWords } from "../../../text/words.ts";

/** Nodes that replace each other. */
export interface Replicas {
  readonly name: string;
  readonly nodes: readonly string[];
}

export function listReplicas(scenario: Scenario, survey: Survey): Replicas[] {
  return listReplicaSets(scenario, survey).map((nodes) => ({ name: nameNodes(scenario, nodes), nodes }));
}

/** The name of their group, or else the start that their names share, such as `backend`. */
export function nameNodes(scenario: Scenario, nodes: readonly string[]): string {
  const [first = ""] = nodes;
  const { groups } = scenario.nodeList;
  const own = groups.filter(({ ids }) => ids.some((id) => nodes.includes(id)));
  if (own.length < 2) return (nodes.length > 1 && createNodeNames(scenario)(first)[1]) || first;
  const stem = first.replace(/[-_.]?\d+$|[-_.][a-z]$/, "");
  const isTaken = groups.some((group) => !own.includes(group) && group.label === stem);
  return !isTaken && nodes.every((node) => node.startsWith(stem)) ? stem : first;
}

/** For several groups whose names share nothing. Their rows keep the name of the first node, which accepted results store. */
export function labelNodes({ nodeList }: Scenario, { name, nodes }: Replicas): string | undefined {
  const own = nodeList.groups.filter(({ ids }) => ids.some((id) => nodes.includes(id)));
  const isMisnamed = own.length > 1 && own.some(({ ids }) => ids.length > 1) && nodes.includes(name);
  return isMisnamed ? `the cluster of ${listWords(own.map(({ label }) => label))}` : undefined;
}
