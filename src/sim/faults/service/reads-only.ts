import { defineFault } from "../define-fault.ts";
import { sendStandingCommand } from "./services.ts";

export const readsOnly = defineFault({
  kind: "reads-only",
  family: "services",
  about:
    "The clients of each `http` workload keep away from a node, and the [auditor](what-a-pass-means.md) sends it only reads. A failed write would tell a deposed primary that it is alone. Other clients go on.",
  touches: "A client that got the order.",
  examples: ["{ kind: reads-only, node: n1, at: 5s, for: 5s }"],
  start: ({ cluster, nodes: [node = ""], touch }) =>
    cluster.nodes
      .filter(({ role }) => role === "client")
      .map((client) => {
        const order = { type: "workload.reads-only" };
        const { end, isTaken } = sendStandingCommand(client, { ...order, node }, order);
        if (isTaken) touch();
        return end;
      }),
  disturbs: "nobody",
  harm: "delays",
  begins: ({ who }) => `The clients send no more writes to ${who}.`,
  ends: ({ who }) => `The clients write to ${who} again.`,
  draws: "It breaks nothing by itself, and only goes with a partition.",
});
