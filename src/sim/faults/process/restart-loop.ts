import { z } from "zod";
import { defineFault } from "../define-fault.ts";
import { startRange } from "../fault.ts";
import { checkGrace, graceSchema, HOW, outagesOf, takeDown } from "./outage.ts";
import { sampleDuration, refuseTurnedRound, durationRangeSchema } from "../units.ts";

export const restartLoop = defineFault({
  kind: "restart-loop",
  live: true,
  family: "processes",
  about:
    "Takes nodes down at once, and again soon after each start, as in a crash loop. When the fault ends, they start and stay up.",
  touches: "A node that was taken down.",
  examples: ["{ kind: restart-loop, node: any-follower, up: { min: 200ms, max: 1s }, down: 500ms, at: 10s, for: 15s }"],
  fields: {
    how: z.enum(["crash", "kill", "stop"]).default("kill").describe(`${HOW}.`),
    grace: graceSchema,
    up: durationRangeSchema.describe("Lifetime of each process."),
    down: durationRangeSchema.describe("Time between the end of a process and the next start."),
  },
  check: (spec, context) => {
    refuseTurnedRound("up", "down")(spec, context);
    checkGrace(spec, context);
  },
  outages: (spec) => {
    if (spec.how === "stop") return [];
    const [earliest, latest] = startRange(spec);
    const down = typeof spec.down === "number" ? spec.down : spec.down.min;
    return outagesOf(spec, "down", { from: latest, to: earliest + down });
  },
  start: ({ cluster, nodes, spec, stream, touch, after }) =>
    nodes.map((id) => {
      const random = stream(id);
      let startAgain: (() => void) | undefined;
      const cycle = (): void => {
        startAgain = takeDown(cluster, id, spec, () => {
          after(sampleDuration(spec.down, random), () => {
            startAgain?.();
            startAgain = undefined;
            after(sampleDuration(spec.up, random), cycle);
          });
        });
        if (startAgain !== undefined) touch();
      };
      cycle();
      return () => startAgain?.();
    }),
  begins: ({ does }) => `${does("goes", "go")} down soon after each start.`,
  ends: ({ does }) => `${does("stays", "stay")} up again.`,
  draws: { fields: ({ ms }) => ({ up: ms(100, 3_000), down: ms(50, 1_000) }), breaksPromises: true },
});
