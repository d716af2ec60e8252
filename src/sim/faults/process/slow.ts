import { z } from "zod";
import { defineFault } from "../define-fault.ts";
import { durationSchema } from "../units.ts";
import { formatDuration } from "../../../text/units.ts";

/** Time of an event on a healthy CPU, µs; short enough to be ignored otherwise. */
const HANDLING = 50;

export const slow = defineFault({
  kind: "slow",
  family: "processes",
  harm: "delays",
  about:
    "Slows CPUs, so that messages, timers and finished I/O queue up. Clocks are unaffected. When the fault ends, the queued events are handled at once, in order.",
  touches: "An event that waited for the CPU.",
  examples: ["{ kind: slow, node: leader, factor: 200, at: 10s, for: 10s }"],
  fields: {
    factor: z
      .int({ error: "an integer from 2" })
      .min(2)
      .max(1_000_000)
      .describe(
        `Multiplies \`handling\`. With 1000 and its default, each event takes ${formatDuration(1_000 * HANDLING)}.`,
      ),
    handling: durationSchema({ min: 1 })
      .optional()
      .describe(`Time of an event on a healthy CPU; default ${formatDuration(HANDLING)}.`),
  },
  start: ({ cluster, nodes, spec, touch }) => {
    const handling = spec.factor * (spec.handling ?? HANDLING);
    return nodes.map((id) => cluster.node(id).slow({ handling, touch }));
  },
  disturbs: () => ({ whom: "its-nodes", slowsNodes: true }),
  begins: ({ does, field }) => `${does("becomes", "become")} slow (${field("factor")} times).`,
  ends: ({ does }) => `${does("is", "are")} as fast as before.`,
  draws: { fields: ({ fc }) => ({ factor: fc.integer({ min: 2, max: 400 }) }) },
});
