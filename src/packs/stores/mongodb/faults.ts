import { z } from "zod";
import { defineFault } from "../../../sim/faults/define-fault.ts";
import { watchPoints } from "../../../sim/faults/service/services.ts";
import { durationSchema } from "../../../sim/faults/units.ts";
import { defineStalls } from "../../../hosts/threaded/stalls.ts";

const FREEZE_SECONDS = 5;

export const mongodbStalls = defineStalls("mongodb");

export const mongodbStepDown = defineFault({
  kind: "mongodb-step-down",
  family: "services",
  about: "Makes the primary of a replica set step down, as `rs.stepDown()` does. Its open transactions are aborted.",
  touches: "A member that was the primary.",
  examples: ["{ kind: mongodb-step-down, at: 5s }"],
  on: { program: "mongodb" },
  fields: {
    freeze: durationSchema({ min: 1_000_000 })
      .optional()
      .describe(`Time in which the member cannot be elected again. Default ${FREEZE_SECONDS}s.`),
    force: z.boolean().optional().describe("Steps down although no secondary has caught up. A set of one always does."),
  },
  endsItself: true,
  start: ({ cluster, nodes, spec: { freeze, force = false }, touch, after, finish }) => {
    const freezeSeconds = freeze === undefined ? FREEZE_SECONDS : Math.ceil(freeze / 1_000_000);
    const members = nodes.map((id) => cluster.node(id)).filter(({ program }) => program === "mongodb");
    for (const member of members) member.control({ type: "mongodb.step-down", freezeSeconds, force });
    // After the events in which the members take the command.
    after(0, finish);
    return watchPoints(cluster, "mongodb.step-down", ({ node }) => {
      if (members.some(({ id }) => id === node)) touch();
    });
  },
  begins: () => "The primary is asked to step down.",
  ends: () => "",
  draws: {},
  actions: [{ name: "step the primary down", family: "errors" }],
});
