import { z } from "zod";
import { PPM_LIMIT } from "../../clock/node-clock.ts";
import { defineFault } from "../define-fault.ts";

export const drift = defineFault({
  kind: "drift",
  live: true,
  family: "clocks",
  about:
    "Makes the monotonic and wall clocks run fast or slow. After the fault they run normally again, but keep the time that they gained or lost.",
  touches: "A node that was up at the start or at the end.",
  examples: ["{ kind: drift, node: n3, ppm: 200, at: 5s, for: 30s }"],
  fields: {
    ppm: z
      .int({ error: "an integer of parts per million" })
      .min(-PPM_LIMIT)
      .max(PPM_LIMIT)
      .describe("Gain of the clocks, parts per million, or loss if negative; added to their own drift."),
  },
  start: ({ cluster, nodes, spec, touch }) => {
    const machines = nodes.map((id) => cluster.node(id));
    const touched = new Set<string>();
    const setRates = (ppm: number): void => {
      for (const node of machines) {
        if (node.state !== "down" && !touched.has(node.id)) {
          touched.add(node.id);
          touch();
        }
        node.clock.setRate(cluster.kernel.now, node.clock.ppm + ppm);
      }
    };
    setRates(spec.ppm);
    return () => setRates(-spec.ppm);
  },
  begins: ({ who, field }) => `The clock of ${who} drifts by ${field("ppm")} ppm.`,
  draws: { fields: ({ fc }) => ({ ppm: fc.integer({ min: -150, max: 150 }) }) },
});
