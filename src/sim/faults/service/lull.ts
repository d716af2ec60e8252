import { defineFault } from "../define-fault.ts";
import { sendStandingCommand } from "./services.ts";

export const lull = defineFault({
  kind: "lull",
  family: "services",
  about:
    "Lets the clients of `http` steps and of client modules rest, as at night, so that connections become idle. They begin no operation while it lasts, and that time is no [downtime](metrics.md). Scripts go on.",
  touches: "A client that got the order.",
  examples: ["{ kind: lull, at: 5s, for: 5m }"],
  on: "own-fields",
  start: ({ cluster, touch }) =>
    cluster.nodes
      .filter(({ role }) => role === "client")
      .map((client) => {
        const lull = { type: "workload.lull", isResting: true };
        const { end, isTaken } = sendStandingCommand(client, lull, { ...lull, isResting: false });
        if (isTaken) touch();
        return end;
      }),
  disturbs: () => ({ whom: "everybody", stopsLoad: true }),
  harm: "delays",
  begins: () => "The clients rest.",
  ends: () => "The clients send requests again.",
  draws: "It breaks nothing by itself. Recipes use it while a timeout runs out.",
});
