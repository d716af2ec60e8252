import { defineFault } from "../define-fault.ts";
import { affectLinks } from "./links.ts";

export const blackhole = defineFault({
  kind: "blackhole",
  live: true,
  family: "network",
  harm: "drops",
  about: "Drops every new message although the links stay up. Messages in transit arrive.",
  touches: "A dropped message.",
  examples: ["{ kind: blackhole, links: [[leader, any-follower]], both: true, at: 5s, for: 10s }"],
  on: "links",
  start: (fault) => affectLinks(fault, { blackhole: true }),
  begins: ({ ofWhom }) => `Messages ${ofWhom} begin to vanish without a word.`,
});
