import { defineFault } from "../define-fault.ts";

export const diskWriteBack = defineFault({
  kind: "disk-write-back",
  live: true,
  family: "disks",
  harm: "delays",
  about:
    "Makes everything durable that the nodes have written so far, as Linux does after half a minute. It takes no time and harms nothing. Use it to keep a power loss from taking the files of a first start.",
  touches: "A disk.",
  examples: ["{ kind: disk-write-back, nodes: [all], at: 2s }"],
  endsItself: true,
  start: ({ cluster, nodes, touch, after, finish }) => {
    cluster.writeBack(nodes);
    touch(nodes.length);
    after(0, finish);
  },
  disturbs: "nobody",
  begins: ({ who }) => `Everything that ${who} wrote so far reaches the disk.`,
  ends: () => "",
  draws: "it harms nothing",
});
