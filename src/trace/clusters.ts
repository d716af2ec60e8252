// The clusters of a run. Each has its own leader, terms and quorum.

/** A node as far as its cluster is concerned. */
export interface ClusterNode {
  readonly id: string;
  readonly program: string;
  readonly role: "node" | "client";
  /** Absent for a node of the cluster that has the name of its program. */
  readonly cluster?: string;
}

/** The nodes of each cluster by its name, in the order of the scenario. Clients belong to none. */
export function groupByCluster<Node extends ClusterNode>(nodes: readonly Node[]): Map<string, Node[]> {
  const clusters = new Map<string, Node[]>();
  for (const node of nodes) {
    if (node.role !== "node") continue;
    const name = node.cluster ?? node.program;
    const known = clusters.get(name);
    if (known === undefined) clusters.set(name, [node]);
    else known.push(node);
  }
  return clusters;
}
