import { defineFault } from "../define-fault.ts";
import { affectLinks } from "./links.ts";
import { shareSchema } from "../units.ts";

export const loss = defineFault({
  kind: "loss",
  live: true,
  family: "network",
  harm: "drops",
  about: "Drops a share of the messages.",
  touches: "A dropped message.",
  examples: ["{ kind: loss, node: leader, rate: 30%, at: 5s, for: 10s }"],
  on: "links",
  fields: { rate: shareSchema().describe("Share of the messages.") },
  start: (fault) => affectLinks(fault, { lossPpm: fault.spec.rate }),
  disturbs: ({ rate }) => ({ whom: "everybody", lostPpm: rate }),
  begins: ({ ofWhom, field }) => `Messages ${ofWhom} begin to get lost, at a rate of ${field("rate")}.`,
  draws: { fields: ({ percent }) => ({ rate: percent(1, 60) }) },
});
