import { defineFault } from "../define-fault.ts";
import { affectLinks } from "./links.ts";
import { shareSchema } from "../units.ts";

export const duplicate = defineFault({
  kind: "duplicate",
  live: true,
  family: "network",
  harm: "delays",
  about: "Delivers a share of the messages twice. The copy has its own latency.",
  touches: "A copied message.",
  examples: ["{ kind: duplicate, links: all, rate: 10%, at: 5s, for: 10s }"],
  on: "links",
  fields: { rate: shareSchema().describe("Share of the messages.") },
  start: (fault) => affectLinks(fault, { duplicatePpm: fault.spec.rate }),
  disturbs: "nobody",
  begins: ({ ofWhom }) => `Messages ${ofWhom} begin to arrive twice.`,
  draws: { fields: ({ percent }) => ({ rate: percent(1, 50) }), risks: "nothing" },
});
