import { defineFault } from "../define-fault.ts";
import { affectLinks } from "./links.ts";
import { durationSchema, shareSchema } from "../units.ts";

export const reorder = defineFault({
  kind: "reorder",
  live: true,
  family: "network",
  harm: "delays",
  about: "Delays a share of the messages, so that later ones overtake them.",
  touches: "A delayed message.",
  examples: ["{ kind: reorder, links: all, rate: 10%, by: 20ms, at: 5s, for: 10s }"],
  on: "links",
  fields: {
    rate: shareSchema().describe("Share of the messages."),
    by: durationSchema({ min: 1 }).describe("Delay of these messages."),
  },
  start: (fault) => affectLinks(fault, { reorderPpm: fault.spec.rate, reorderBy: fault.spec.by }),
  begins: ({ ofWhom }) => `Messages ${ofWhom} begin to overtake each other.`,
  draws: { fields: ({ ms, percent }) => ({ rate: percent(1, 50), by: ms(1, 200) }), risks: "nothing" },
});
