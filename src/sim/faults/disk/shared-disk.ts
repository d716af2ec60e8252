import type { SimWorld } from "../../world.ts";
import { defineFault } from "../define-fault.ts";
import { nodesOf } from "../fault.ts";
import { targetSchema, type NodeId } from "../targets.ts";
import { list } from "../words.ts";

export const sharedDisk = defineFault({
  kind: "shared-disk",
  family: "disks",
  about:
    "Restarts nodes with the disk of another running node, like two containers with one volume. Both use the same files, page cache and syncs. When the fault ends, all of them restart with their own, unchanged disks.",
  touches: "A node that was given another's disk.",
  examples: ["{ kind: shared-disk, node: any-follower, of: leader, at: 10s, for: 5s }"],
  fields: { of: targetSchema.describe("The node whose disk they get.") },
  groups: (spec) => [nodesOf(spec), [spec.of]],
  problems: (spec) =>
    nodesOf(spec).includes(spec.of)
      ? [{ path: ["of"], message: `Node "${spec.of}" cannot share its own disk.`, expected: "another node" }]
      : [],
  mayLeaveDown: true,
  start: ({ cluster, groups, touch }) => {
    const [nodes = [], [owner] = []] = groups;
    return nodes
      .filter((id) => owner !== undefined && id !== owner)
      .map((id) => {
        touch();
        return startOn(cluster, id, owner as NodeId);
      });
  },
  disturbs: "nobody",
  begins: ({ groups }) => `${started(groups)} on the disk of ${list(groups[1] ?? [])}.`,
  ends: ({ groups }) => `${started(groups)} on ${groups[0]?.length === 1 ? "its own disk" : "their own disks"} again.`,
  draws: {
    effect: ({ twoNodes }) => twoNodes.map(([node, of]) => ({ node, of })),
    onlyNamed: "two processes on one disk are a mistake of whoever set them up, which a program may only refuse",
  },
});

/** `n1 is started`, without the node whose disk it gets. */
function started([nodes = []]: readonly (readonly string[])[]): string {
  return `${list(nodes)} ${nodes.length === 1 ? "is" : "are"} started`;
}

/** @returns a function that starts it on its own disk, unless it was down before or another fault controls it. */
function startOn(cluster: SimWorld, id: NodeId, owner: NodeId): () => void {
  const node = cluster.node(id);
  const isOurs = cluster.kill(id);
  node.mount(cluster.node(owner).disk);
  if (isOurs) cluster.restart(id);
  const incarnation = node.incarnation + 1;
  return () => {
    node.mount(node.disk);
    const isUp = cluster.kill(id);
    if (isUp || (isOurs && node.incarnation === incarnation)) cluster.restart(id);
  };
}
