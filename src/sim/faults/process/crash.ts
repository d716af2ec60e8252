import { z } from "zod";
import { defineFault } from "../define-fault.ts";
import { affectDisks } from "../disk/disks.ts";
import { startAgain, takeNodesDown } from "./outage.ts";

export const crash = defineFault({
  kind: "crash",
  live: true,
  family: "processes",
  about:
    "Cuts the power of nodes. The process ends, and unsynced data is lost. The nodes start again when the fault ends.",
  touches: "A machine that had power.",
  examples: ["{ kind: crash, node: leader, at: [5s, 15s], for: 3s }"],
  outages: "down",
  fields: {
    loses: z
      .record(z.string().min(1), z.int().min(1))
      .optional()
      .describe(
        "Limits the loss to these paths, and each to that number of its last unsynced changes, as in { state.json: 1 }. The shrinker writes it.",
      ),
  },
  start: (fault) => {
    const { loses } = fault.spec;
    const endLimit = loses === undefined ? undefined : affectDisks(fault, { loses: new Map(Object.entries(loses)) });
    const end = takeNodesDown(fault, "crash");
    endLimit?.();
    return end;
  },
  begins: ({ does }) => `${does("loses", "lose")} power.`,
  ends: startAgain,
  draws: { breaksPromises: true },
});
