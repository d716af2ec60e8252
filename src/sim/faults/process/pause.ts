import { z } from "zod";
import { defineFault } from "../define-fault.ts";

export const pause = defineFault({
  kind: "pause",
  live: true,
  family: "processes",
  harm: "delays",
  about:
    "Stops processes like SIGSTOP: they handle no timers and messages, while their clocks continue. Their machines still accept and acknowledge TCP connections. At its end, delayed events are handled in order.",
  touches: "A process that was running.",
  examples: ["{ kind: pause, node: leader, at: 10s, for: 4s }"],
  fields: {
    whole: z
      .boolean()
      .optional()
      .describe(
        "Stop the machine, too, like a virtual machine that is moved. It then acknowledges nothing, and connections to it time out.",
      ),
  },
  outages: "paused",
  start: ({ cluster, nodes, spec, touch }) =>
    nodes.flatMap((id) => {
      const node = cluster.node(id);
      if (!cluster.pause(id, spec.whole)) return [];
      touch();
      const { incarnation } = node;
      return [
        () => {
          if (node.incarnation === incarnation) cluster.resume(id);
        },
      ];
    }),
  begins: ({ does }) => `${does("is", "are")} paused.`,
  ends: ({ does }) => `${does("goes", "go")} on.`,
});
