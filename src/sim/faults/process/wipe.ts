import { defineFault } from "../define-fault.ts";
import { startAgain, takeDown } from "./outage.ts";

export const wipe = defineFault({
  kind: "wipe",
  family: "processes",
  about:
    "Cuts the power of nodes and replaces their disks by empty ones. When the fault ends, they start again with the same names and no data. A Raft member also forgets its votes, so it is only safe to replace it by a change of membership.",
  touches: "A machine that had power, or a file on its disk.",
  examples: ["{ kind: wipe, node: any-follower, at: 10s, for: 5s }"],
  outages: "down",
  start: ({ cluster, nodes, touch }) =>
    nodes.flatMap((id) => {
      const start = takeDown(cluster, id, { how: "crash", reruns: true });
      touch(cluster.node(id).disk.wipe());
      if (start === undefined) return [];
      touch();
      return [start];
    }),
  begins: ({ does }) => `${does("loses its disk", "lose their disks")}.`,
  ends: startAgain,
  draws: {
    breaksPromises: true,
    onlyNamed: "a member that forgets what it promised is another member: safe only with a change of membership",
  },
});
