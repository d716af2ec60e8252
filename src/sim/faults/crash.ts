import { defineFault } from "./define-fault.ts";
import { startAgain, takeNodesDown } from "./outage.ts";

export const crash = defineFault({
  kind: "crash",
  family: "processes",
  about:
    "Cuts the power of nodes. The process ends, and unsynced data is lost. The nodes start again when the fault ends.",
  touches: "A machine that had power.",
  examples: ["{ kind: crash, node: leader, at: [5s, 15s], for: 3s }"],
  outages: "down",
  start: (fault) => takeNodesDown(fault, "crash"),
  begins: ({ does }) => `${does("loses", "lose")} power.`,
  ends: startAgain,
  draws: { breaksPromises: true },
});
