import { Hosts } from "../../tcp/hosts.ts";
import { tcp } from "../../tcp/tcp-stack.ts";
import type { FaultContext } from "../fault.ts";
import { dropSegments } from "../drop-segments.ts";
import type { NodeId } from "../targets.ts";

/** Gives a node another IP address. Each end of its open connections still names the old one, and so never hears from the other again. */
export function moveAddress(fault: Pick<FaultContext<unknown>, "id" | "cluster">, moved: NodeId): void {
  const { cluster } = fault;
  const oldAddress = Hosts.of(cluster.network.ids).move(moved);
  for (const { id: node, machine } of cluster.nodes) {
    const stack = machine?.findRunning(tcp);
    if (stack === undefined) continue;
    const stranded = node === moved ? stack.leaveAddress() : stack.losePeer(moved, oldAddress);
    for (const connection of stranded) dropSegments(fault, { node, connection });
  }
}
