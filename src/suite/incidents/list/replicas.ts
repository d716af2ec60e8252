// Joins the entries of `nodes` that are replicas of one service, as Compose files have them: backend01, backend02 and backend03.
import { createNodeNames } from "../../../lab/scenario/check-calls.ts";
import type { Scenario } from "../../../lab/scenario/model.ts";
import { listFirstIds } from "../../../lab/scenario/nodes.ts";
import type { Survey } from "../../../survey/survey.ts";
import { listWords } from "../../../text/words.ts";
import { isService } from "../../../lab/scenario/services.ts";

/** Nodes that replace each other. */
export interface Replicas {
  readonly name: string;
  readonly nodes: readonly string[];
}

/** One file may be an API and a worker, chosen by a variable. So entries are replicas only if they also have the same calls. */
export function listReplicas(scenario: Scenario, { sites }: Survey): Replicas[] {
  const describeCalls = (ids: readonly string[]): string[] =>
    sites
      .filter(({ from, to, type }) => from !== to && type === "call" && (ids.includes(from) || ids.includes(to)))
      .map(({ name, from, to }) => `${ids.includes(from) ? `to ${to}` : "from"} ${name.split(" ").slice(3).join(" ")}`);
  const alike = Map.groupBy(scenario.nodeList.groups, ({ spec, ids, index }) => {
    const calls = [...new Set(describeCalls(ids))].sort();
    const code = [spec.run, spec.args, spec.image, spec.command];
    return isService(spec) && calls.length > 0 ? JSON.stringify([code, calls]) : String(index);
  });
  return [...alike.values()].map((groups) => {
    const nodes = groups.flatMap(listFirstIds);
    return { name: nameNodes(scenario, nodes), nodes };
  });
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
