import { defineFault } from "../define-fault.ts";
import { affectDisks } from "./disks.ts";

export const diskStuck = defineFault({
  kind: "disk-stuck",
  family: "disks",
  harm: "delays",
  about:
    "Blocks new disk operations, including reads. Their changes are visible, but nothing becomes durable. When the fault ends, they complete in order, each after its own latency. Operations that began earlier complete as usual.",
  touches: "A delayed disk operation.",
  examples: ["{ kind: disk-stuck, node: leader, at: 10s, for: 5s }"],
  start: (context) => affectDisks(context, { stuck: true }),
  begins: ({ who }) => `The disk of ${who} is stuck.`,
  ends: ({ who }) => `The disk of ${who} goes on.`,
});
