import { defineFault } from "../define-fault.ts";
import { endAll } from "../fault.ts";
import { graceSchema, takeDown } from "./outage.ts";

export const stop = defineFault({
  kind: "stop",
  live: true,
  family: "processes",
  about:
    "Sends SIGTERM to processes, and SIGKILL to those that still run after `grace`. When its time is over, each starts again as soon as it has exited. The fault lasts until the last one has.",
  touches: "A process that was running or paused.",
  examples: ["{ kind: stop, node: n1, grace: 5s, at: 10s, for: 8s }"],
  fields: { grace: graceSchema },
  mayLeaveDown: true,
  start: ({ cluster, nodes, spec, touch, linger }) =>
    endAll(
      nodes.flatMap((id) => {
        const startAgain = takeDown(cluster, id, { how: "stop", grace: spec.grace }, linger());
        if (startAgain !== undefined) touch();
        return startAgain ?? [];
      }),
    ),
  begins: ({ does, stopSignal }) => `${does("gets", "get")} ${stopSignal}.`,
  ends: ({ does }) => `${does("may", "may")} start again.`,
  draws: { breaksPromises: true, onlyNamed: "the length of the outage depends on the program" },
});
