import { nameClusters, type ClusterNode } from "../../topology/clusters.ts";
import type { ParsedScenario, Scenario } from "./model.ts";
import { countSpares } from "./operator-schema.ts";
import { WORKLOAD_DEFAULTS } from "./workload-defaults.ts";

export type NodeGroup = ParsedScenario["nodes"][number];
export type WorkloadSpec = ParsedScenario["workload"][number];

/** One entry of `nodes` or `workload`, with the machines that it stands for. */
export interface Resolved<Spec> {
  readonly spec: Spec;
  /** Its index in the scenario's list. */
  readonly index: number;
  readonly ids: readonly string[];
  /** Its name for people, which `after` accepts. */
  readonly label: string;
}

/** The machines of a scenario. */
export interface NodeList {
  readonly groups: readonly Resolved<NodeGroup>[];
  readonly workloads: readonly Resolved<WorkloadSpec>[];
  /** Every node of `nodes`, group after group, with the spares of `operator.join`. */
  readonly members: readonly { readonly id: string; readonly group: NodeGroup; readonly cluster: string }[];
  /** The nodes of each cluster by its name, in the order of `nodes`. */
  readonly clusters: ReadonlyMap<string, readonly string[]>;
  /** The same lists by every name that selects a cluster: its own, and the name, prefix or program of an entry in it. */
  readonly clusterNames: ReadonlyMap<string, readonly string[]>;
  readonly memberIds: readonly string[];
  readonly clientIds: readonly string[];
  /** Clients that run the entries of `finally`. */
  readonly finalIds: readonly string[];
  /** Names that stand for several nodes. */
  readonly groupNames: ReadonlyMap<string, readonly string[]>;
  /** Names in DNS beside those of the nodes: groups and aliases. */
  readonly hostNames: ReadonlyMap<string, readonly string[]>;
  /** The nodes with this id, host name or prefix; none for an unknown name. */
  findMembers(name: string): readonly string[];
}

declare module "./model.ts" {
  interface ResolvedParts {
    /** The machines that `nodes`, `workload` and `finally` stand for. */
    nodeList: NodeList;
  }
}

/** Names the nodes and clients of a scenario. Entries with one prefix share its numbers. A loaded scenario has the result as `nodeList`. */
export function resolveNodes(scenario: Pick<Scenario, "nodes" | "workload" | "finally">): NodeList {
  const written = numbered(scenario.nodes, (group) => ({
    ...group,
    count: group.count + countSpares(group),
    // Programs for a protocol know the names that its own tool gives them, and many take n0 for their leader.
    firstNumber: group.protocol !== undefined && group.name === undefined ? 0 : 1,
  }));
  const groups = written.map((group) =>
    group.spec.surge === true ? { ...group, ids: [...group.ids, nameExtra(group)] } : group,
  );
  const memberIds = groups.flatMap(({ ids }) => ids);
  const isFree = (prefix: string): boolean =>
    !memberIds.some((id) => id.replace(/\d+$/, "") === prefix && id !== prefix);
  const usualPrefix = [WORKLOAD_DEFAULTS.prefix, "client"].find(isFree) ?? "workload-client";
  const workloads = numbered(scenario.workload, ({ prefix = usualPrefix, clients }) => ({ prefix, count: clients }));
  const groupNames = new Map(
    written.flatMap((group) =>
      group.spec.name !== undefined && group.ids.length > 1 ? [[group.spec.name, listFirstIds(group)]] : [],
    ),
  );
  const hostNames = new Map(groupNames);
  for (const group of groups)
    for (const alias of group.spec.aliases ?? [])
      for (const [i, id] of listFirstIds(group).entries()) {
        const name = alias.replace("{index}", String(i + 1));
        hostNames.set(name, [...new Set([...(hostNames.get(name) ?? []), id])]);
      }
  const names = nameClusters(groups);
  const clusters = new Map<string, readonly string[]>();
  for (const [i, name] of names.entries())
    clusters.set(name, [...(clusters.get(name) ?? []), ...(groups[i]?.ids ?? [])]);
  const clusterNames = new Map(clusters);
  for (const { label, spec, index } of groups)
    for (const name of [label, spec.program])
      if (!clusterNames.has(name)) clusterNames.set(name, clusters.get(names[index] as string) ?? []);
  return {
    clusterNames,
    groups,
    workloads,
    members: groups.flatMap(({ spec, ids, index }) =>
      ids.map((id) => ({ id, group: spec, cluster: names[index] as string })),
    ),
    clusters,
    memberIds,
    clientIds: workloads.flatMap(({ ids }) => ids),
    finalIds: scenario.finally.map((_, i) => intern(`finally${i + 1}`)),
    groupNames,
    hostNames,
    findMembers(name) {
      const isMeant = (other: string): boolean => other.toLowerCase() === name.toLowerCase();
      const node = memberIds.find(isMeant);
      if (node !== undefined) return [node];
      return (
        [...hostNames].find(([host]) => isMeant(host))?.[1] ??
        groups.flatMap((group) => (group.label === name ? listFirstIds(group) : []))
      );
    },
  };
}

/** The nodes of a group without its spares, which come after them. */
export function listFirstIds({ spec, ids }: Resolved<NodeGroup>): readonly string[] {
  return ids.slice(0, spec.count);
}

/** The machine on which a deployment starts the extra replica of a group. */
export function nameExtra({ label }: Resolved<NodeGroup>): string {
  return intern(`${label}-surge`);
}

/** The extra replica of each group with `surge: true`, and the usual replicas of that group. */
export function listExtras({ groups }: NodeList): Map<string, readonly string[]> {
  const surging = groups.filter(({ spec }) => spec.surge === true);
  return new Map(surging.map((group) => [nameExtra(group), listFirstIds(group)]));
}

/** The members as `topology` knows them, in the order of `nodes`. */
export function listClusterNodes({ members }: NodeList): ClusterNode[] {
  return members.map(({ id, group: { program, name, prefix }, cluster }) => ({
    id,
    program,
    role: "node",
    ...(cluster !== program && { cluster }),
    ...(name !== id && { group: name ?? prefix }),
  }));
}

/** True for the name of a client that runs an entry of `finally`. */
export function isFinalId(id: string): boolean {
  return /^finally\d+$/.test(id);
}

/** The devices that nodes ask for, each by a setting with its name or by its protocol. A node with the name of a service replaces it. */
export function wantedDevices<Device extends { readonly id: string; readonly protocol?: string }>(
  { nodes, nodeList }: Scenario,
  devices: readonly Device[],
): Device[] {
  return devices.filter(({ id, protocol }) =>
    protocol === undefined
      ? nodes.some(({ config }) => config[id] === true)
      : nodes.some((group) => group.protocol === protocol) && !nodeList.memberIds.includes(id),
  );
}

interface Naming {
  readonly name?: string | undefined;
  readonly prefix: string;
  readonly count: number;
  readonly firstNumber?: number;
}

function numbered<Spec>(specs: readonly Spec[], naming: (spec: Spec) => Naming): Resolved<Spec>[] {
  const used = new Map<string, number>();
  return specs.map((spec, index) => {
    const { name, prefix, count, firstNumber = 1 } = naming(spec);
    const label = name ?? prefix;
    if (name !== undefined && count === 1) return { spec, index, label, ids: [intern(name)] };
    const first = used.get(label) ?? firstNumber;
    used.set(label, first + count);
    return { spec, index, label, ids: Array.from({ length: count }, (_, i) => intern(`${label}${first + i}`)) };
  });
}

/**
 * Returns the string object that V8 shares for all equal strings, as for property keys. Ids are compared for every
 * record, and two shared strings are compared by their address.
 */
function intern(text: string): string {
  return Object.keys({ [text]: true })[0] as string;
}
