import { defineFault } from "../define-fault.ts";
import { affectLinks } from "./links.ts";
import { byteRateSchema } from "../units.ts";

export const bandwidth = defineFault({
  kind: "bandwidth",
  live: true,
  family: "network",
  harm: "delays",
  about: "Limits the bandwidth of links: messages are sent one after the other, in a time that depends on their size.",
  touches: "A message sent over a limited link.",
  examples: ["{ kind: bandwidth, node: leader, rate: 64kB/s, at: 5s, for: 10s }"],
  on: "links",
  fields: {
    rate: byteRateSchema().describe(
      "Bandwidth of each link. A TCP or UDP packet counts its payload and 40 bytes; any other message its JSON and 8 bytes.",
    ),
  },
  start: (fault) => affectLinks(fault, { bytesPerSecond: fault.spec.rate }),
  begins: ({ ofWhom, field }) => `Links ${ofWhom} become narrow (${field("rate")}).`,
  draws: { fields: ({ fc }) => ({ rate: fc.integer({ min: 5, max: 500 }).map((rate) => `${rate}kB/s`) }) },
});
