import type { SimWorld } from "../../world.ts";
import type { Connection } from "../../tcp/connection.ts";
import { tcp } from "../../tcp/tcp-stack.ts";
import type { End } from "../drop-segments.ts";
import type { FaultContext } from "../fault.ts";
import { linksOf, type LinksSpec } from "./links.ts";
import type { NodeId } from "../targets.ts";

/** Returns the established connections that a fault means, each as its two ends: that of its call, or all on its links. */
export function findConnections(
  fault: Pick<FaultContext<LinksSpec>, "cluster" | "call" | "spec" | "groups">,
): (readonly [End, End])[] {
  const { cluster, call } = fault;
  if (call !== undefined) return withOtherEnd(cluster, { node: call.writer, connection: call.connection });
  const links = new Set(linksOf(fault).flatMap(([from, to]) => [`${from}>${to}`, `${to}>${from}`]));
  return cluster.nodes.flatMap(({ id: node, machine }) =>
    (machine?.findRunning(tcp)?.connections ?? [])
      .filter(({ isClient, peer }) => isClient && links.has(`${node}>${peer}`))
      .flatMap((connection) => withOtherEnd(cluster, { node, connection })),
  );
}

/** Returns the connections that a server keeps although their clients know nothing of them, as after a power loss. */
export function findDeadSessions(cluster: SimWorld, node: NodeId): Connection[] {
  const all = cluster.node(node).machine?.findRunning(tcp)?.connections ?? [];
  const served = all.filter(({ isClient, state }) => !isClient && state === "ESTABLISHED");
  return served.filter((connection) => withOtherEnd(cluster, { node, connection }).length === 0);
}

function withOtherEnd(cluster: SimWorld, end: End): (readonly [End, End])[] {
  const { peer, port, peerPort, state } = end.connection;
  if (state !== "ESTABLISHED" || end.connection.oldPeerAddress !== undefined) return [];
  const stack = cluster.node(peer).machine?.findRunning(tcp);
  const connection = stack?.find({ peer: end.node, port: peerPort, peerPort: port });
  return connection === undefined ? [] : [[end, { node: peer, connection }]];
}
