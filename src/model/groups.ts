// Which nodes replace each other, and which of them leads? `clusters.ts` finds the one cluster that a search aims at. A scenario may have
// several groups beside it, such as two services and their store, and each gets its own rows.
import type { Scenario } from "../lab/scenario/model.ts";
import { listFirstIds } from "../lab/scenario/nodes.ts";
import { isService } from "../lab/scenario/services.ts";
import type { LeaderEvidence } from "../topology/leadership.ts";
import type { LoadModel } from "./calm-load.ts";
import type { ClusterSurvey } from "./clusters.ts";
import { chooseEvidence, findLoad } from "./failover.ts";

/** What a run without faults has shown. */
export interface GroupSigns {
  readonly cluster?: ClusterSurvey | undefined;
  readonly loads?: readonly LoadModel[] | undefined;
  readonly nodes: readonly NodeSigns[];
  readonly sites: readonly SiteSigns[];
}

interface NodeSigns {
  readonly id: string;
  readonly hasLed: boolean;
  readonly wasPrimary?: true;
  readonly hasLock?: boolean;
  readonly gaps: object;
}

interface SiteSigns extends Readonly<Record<"name" | "type" | "from" | "to", string>> {
  readonly isOfOneNode?: boolean;
  readonly contested?: string;
}

type Nodes = readonly string[];

/** One file may be an API and a worker, chosen by a variable. So entries of `nodes` are replicas only if they also have the same calls. */
export function listReplicaSets(scenario: Scenario, { sites }: Pick<GroupSigns, "sites">): string[][] {
  const describeCalls = (ids: Nodes): string[] =>
    sites
      .filter(({ from, to, type }) => from !== to && type === "call" && (ids.includes(from) || ids.includes(to)))
      .map(({ name, from, to }) => `${ids.includes(from) ? `to ${to}` : "from"} ${name.split(" ").slice(3).join(" ")}`);
  const alike = Map.groupBy(scenario.nodeList.groups, ({ spec, ids, index }) => {
    const calls = [...new Set(describeCalls(ids))].sort();
    const code = [spec.run, spec.args, spec.image, spec.command];
    return isService(spec) && calls.length > 0 ? JSON.stringify([code, calls]) : String(index);
  });
  return [...alike.values()].map((groups) => groups.flatMap(listFirstIds));
}

/** The members of each cluster that has messages between them. */
export function listTalkingGroups(scenario: Scenario, signs: GroupSigns): string[][] {
  const peers = listReplicaSets(scenario, signs)
    .flat()
    .filter((id) => signs.cluster?.peers.includes(id));
  return [...scenario.nodeList.clusters.values()]
    .map((ids) => peers.filter((id) => ids.includes(id)))
    .filter((ids) => signs.sites.some(({ from, to }) => from !== to && ids.includes(from) && ids.includes(to)));
}

/** Those of these groups that have a leader. A group whose members record no role has none beside one whose members do. */
export function listLedGroups(
  groups: readonly Nodes[],
  { cluster, nodes: seen }: GroupSigns,
): { readonly nodes: Nodes; readonly evidence: LeaderEvidence }[] {
  const withRoles = groups.filter((ids) =>
    seen.some((node) => ids.includes(node.id) && (node.hasLed || node.wasPrimary)),
  );
  if (withRoles.length > 0) return withRoles.map((nodes) => ({ nodes, evidence: "role" }));
  const evidence = cluster?.hasLeader === true ? cluster.evidence : undefined;
  return evidence === undefined ? [] : groups.map((nodes) => ({ nodes, evidence }));
}

/** How one replica of a service stands out: it records a role, holds a lock, alone acknowledges writes, or alone does some work. */
export type ServiceLead = "role" | "lock" | "acknowledgements" | "work";

/** @param sites  The recurring calls of the service. @returns `undefined` if its replicas are equals. */
export function findServiceLead(
  nodes: Nodes,
  { sites, ...signs }: Pick<GroupSigns, "nodes" | "loads" | "sites">,
): ServiceLead | undefined {
  const seen = signs.nodes.filter(({ id }) => nodes.includes(id));
  if (seen.some(({ hasLed }) => hasLed)) return "role";
  if (seen.some(({ hasLock }) => hasLock)) return "lock";
  if (chooseEvidence(undefined, findLoad(signs.loads, nodes)) === "acknowledgements") return "acknowledgements";
  // A replica that nobody asks is no standby.
  const areAllAtWork = seen.every(({ gaps }) => "traffic" in gaps);
  const hasSoloWork = sites.some(({ isOfOneNode, contested }) => isOfOneNode === true && contested === "write");
  return areAllAtWork && hasSoloWork ? "work" : undefined;
}

/**
 * The data lives in the clusters. A single node that clients ask is their gateway, or else has the data itself.
 *
 * @returns the `members` that have the data, and as `inner` all nodes but the gateways.
 */
export function findDataMembers({ nodeList }: Scenario, asked: Nodes): Record<"members" | "inner", Nodes> {
  const all = nodeList.groups.flatMap(listFirstIds);
  const clustered = [...nodeList.clusters.values()].flatMap((ids) => (ids.length > 1 ? ids : []));
  const hasGateway = clustered.length > 0 && !all.some((node) => asked.includes(node) && clustered.includes(node));
  if (!hasGateway) return { members: all.filter((node) => asked.includes(node)), inner: all };
  return {
    members: all.filter((node) => clustered.includes(node)),
    inner: all.filter((node) => !asked.includes(node)),
  };
}
