import type { Micros } from "../../trace/record.ts";
import type { Cluster } from "../cluster.ts";
import {
  certainInterval,
  endAll,
  nodesOf,
  type CommonSpec,
  type FaultContext,
  type NodesSpec,
  type Outage,
} from "./fault.ts";
import { isRole, type NodeId } from "./targets.ts";
import type { FaultNarration } from "./words.ts";

/** Ways to take a process down: with the machine's power, or alone. */
export type Takedown = "crash" | "kill";

/**
 * Takes a node down. @returns a function that starts it again, unless it was started meanwhile; `undefined` if the
 * node was down already.
 */
export function takeDown(cluster: Cluster, id: NodeId, how: Takedown): (() => void) | undefined {
  const node = cluster.node(id);
  const isDown = (): boolean => node.state === "down";
  const wasDown = isDown();
  const did = how === "crash" ? cluster.crash(id) : cluster.kill(id);
  if (!did) return undefined;
  const { incarnation } = node;
  return () => {
    // A process that was down before stays down: only the power returns.
    if (!wasDown && isDown() && node.incarnation === incarnation) cluster.restart(id);
  };
}

/** Takes the nodes of a fault down; each that ran is a touch. @returns Starts them again. */
export function takeNodesDown<Spec>({ cluster, nodes, touch }: FaultContext<Spec>, how: Takedown): () => void {
  return endAll(
    nodes.flatMap((id) => {
      const start = takeDown(cluster, id, how);
      if (start === undefined) return [];
      touch();
      return [start];
    }),
  );
}

/** The story's sentence for the end of a fault that took nodes down. */
export function startAgain({ does }: FaultNarration): string {
  return `${does("starts", "start")} again.`;
}

/** Outages of the nodes a spec names for sure: its own names, or all. */
export function outagesOf(
  spec: CommonSpec & Partial<NodesSpec>,
  how: Outage["how"],
  span: { readonly from: Micros; readonly to: Micros } = certainInterval(spec),
): Outage[] {
  const names = nodesOf(spec).filter((target) => target === "all" || !isRole(target));
  return names.map((node) => ({ node, ...span, how }));
}
