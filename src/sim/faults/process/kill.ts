import { defineFault } from "../define-fault.ts";
import { startAgain, takeNodesDown } from "./outage.ts";

export const kill = defineFault({
  kind: "kill",
  live: true,
  family: "processes",
  about:
    "Kills processes with SIGKILL. The machine keeps running, so unsynced data is not lost. The nodes start again when the fault ends.",
  touches: "A process that was running or paused.",
  examples: ["{ kind: kill, nodes: [random(2)], at: 10s, for: 3s }"],
  outages: "down",
  start: (fault) => takeNodesDown(fault, "kill"),
  begins: ({ who, nodes }) =>
    nodes.length > 1 ? `The processes of ${who} are killed.` : `The process of ${who} is killed.`,
  ends: startAgain,
  draws: { breaksPromises: true },
});
