import { defineFault } from "../define-fault.ts";
import { affectLinks } from "./links.ts";
import { shareSchema } from "../units.ts";

export const corrupt = defineFault({
  kind: "corrupt",
  live: true,
  family: "network",
  harm: "misleads",
  about: "Changes a share of the messages in transit. Their checksums are then wrong, so the receiver drops them.",
  touches: "A changed message.",
  examples: ["{ kind: corrupt, links: all, rate: 5%, at: 5s, for: 10s }"],
  on: "links",
  fields: { rate: shareSchema().describe("Share of the messages.") },
  start: (fault) => affectLinks(fault, { corruptPpm: fault.spec.rate }),
  begins: ({ ofWhom }) => `Messages ${ofWhom} begin to be damaged, and are dropped on arrival.`,
  draws: { fields: ({ percent }) => ({ rate: percent(1, 60) }) },
});
