import type { Cluster } from "../cluster.ts";
import { defineFault } from "./define-fault.ts";
import { endAll, type FaultContext } from "./fault.ts";
import { linksOf } from "./links.ts";
import type { NodeId } from "./targets.ts";

/** Release functions of the active holds, by link. */
const standing = new WeakMap<Cluster, Map<string, Set<() => void>>>();

function holdsOn(cluster: Cluster, from: NodeId, to: NodeId): Set<() => void> {
  let links = standing.get(cluster);
  if (links === undefined) standing.set(cluster, (links = new Map<string, Set<() => void>>()));
  const link = `${from}>${to}`;
  let holds = links.get(link);
  if (holds === undefined) links.set(link, (holds = new Set<() => void>()));
  return holds;
}

/** Holds links for a fault, which is over when the last of them was released. @returns Lets go of all that are left. */
export function holdLinks<Spec>(
  { id: fault, cluster, touch, finish }: FaultContext<Spec>,
  links: readonly (readonly [NodeId, NodeId])[],
  holdLink = (from: NodeId, to: NodeId) => cluster.network.addEffect(from, to, { fault, touch, hold: true }),
): () => void {
  let left = links.length;
  return endAll(
    links.map(([from, to]) => {
      const letGo = holdLink(from, to);
      const holds = holdsOn(cluster, from, to);
      const release = (): void => {
        if (!holds.delete(release)) return;
        letGo();
        left--;
        if (left === 0) finish();
      };
      holds.add(release);
      return release;
    }),
  );
}

/** Ends every hold on a link. @returns how many there were. */
export function releaseLink(cluster: Cluster, from: NodeId, to: NodeId): number {
  const holds = [...holdsOn(cluster, from, to)];
  for (const release of holds) release();
  return holds.length;
}

export const hold = defineFault({
  kind: "hold",
  family: "network",
  about:
    "Holds messages that are sent while it lasts. They arrive at its end, or when a release names their link, in their order on each link. A link under several holds is free when the last one ends.",
  touches: "A delayed message.",
  examples: ["{ kind: hold, node: n2, at: 5s, for: 10s }"],
  on: "links",
  start: (fault) => {
    const { call, touch } = fault;
    if (call === undefined) return holdLinks(fault, linksOf(fault));
    // Calls on other connections can overtake this one.
    return holdLinks(fault, [[call.writer, call.connection.peer]], () => call.connection.hold(touch));
  },
  begins: ({ ofWhom }) => `Messages ${ofWhom} are held back.`,
  ends: ({ ofWhom }) => `Messages ${ofWhom} that were held back arrive.`,
});
