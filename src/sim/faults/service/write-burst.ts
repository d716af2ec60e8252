import { z } from "zod";
import { defineFault } from "../define-fault.ts";
import { durationSchema } from "../units.ts";

export const writeBurst = defineFault({
  kind: "write-burst",
  family: "services",
  about:
    "Lets the clients of a [workload](workloads.md) send many writes to one node, as fast as they can. They wait for each answer for only 5 ms.",
  touches: "A client that got the order.",
  examples: ["{ kind: write-burst, node: leader, writes: 200, quiet: 5s, at: 10s }"],
  fields: {
    writes: z
      .int()
      .min(1)
      .max(100_000)
      .default(200)
      .describe("Number of writes to each node, by all clients together."),
    quiet: durationSchema()
      .optional()
      .describe("Time after the burst in which the clients make only a quarter of their operations."),
  },
  endsItself: true,
  start: ({ cluster, nodes, spec, touch, after, finish }) => {
    const clients = cluster.nodes.filter(({ role }) => role === "client");
    const order = { type: "workload.burst", writes: spec.writes, quietMs: Math.floor((spec.quiet ?? 0) / 1_000) };
    for (const node of nodes) for (const client of clients) if (client.control({ ...order, node })) touch();
    after(0, finish);
  },
  disturbs: "nobody",
  harm: "delays",
  begins: ({ who }) => `The clients send a burst of writes to ${who}.`,
  ends: () => "",
  draws: "Only the clients of a workload with a generator can send it.",
});
