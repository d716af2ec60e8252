import type { SimWorld } from "../../world.ts";
import type { Connection } from "../../tcp/connection.ts";
import { tcp } from "../../tcp/tcp-stack.ts";
import type { FaultContext } from "../fault.ts";
import { linksOf, type LinksSpec } from "./links.ts";
import type { NodeId } from "../targets.ts";

/** One end of a connection, and its machine. */
export interface End {
  readonly node: NodeId;
  readonly connection: Connection;
}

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
  if (state !== "ESTABLISHED") return [];
  const stack = cluster.node(peer).machine?.findRunning(tcp);
  const connection = stack?.find({ peer: end.node, port: peerPort, peerPort: port });
  return connection === undefined ? [] : [[end, { node: peer, connection }]];
}

/** Drops all later segments of one end. @param onDropped  Called in an event of its own after each. */
export function dropSegments(
  { id, cluster }: Pick<FaultContext<unknown>, "id" | "cluster">,
  { node, connection }: End,
  onDropped?: () => void,
): void {
  const { trace, kernel } = cluster;
  connection.divert = (segment) => {
    const { cause } = trace;
    const sent = (trace.cause = trace.sent(node, connection.peer, segment));
    trace.dropped(connection.peer, node, sent, segment, "blackhole", id);
    if (onDropped !== undefined) {
      const dropped = trace.cause;
      cluster.at(kernel.now, () => {
        trace.cause = dropped;
        onDropped();
      });
    }
    trace.cause = cause;
  };
}
