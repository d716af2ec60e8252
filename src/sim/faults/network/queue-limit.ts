import { z } from "zod";
import { defineFault } from "../define-fault.ts";
import { affectLinks } from "./links.ts";

export const queueLimit = defineFault({
  kind: "queue-limit",
  live: true,
  family: "network",
  harm: "drops",
  about:
    "Limits the number of messages in transit on a link, and drops further ones. Combine it with `bandwidth`, `delay` or `hold`. Duplicates do not count.",
  touches: "A dropped message.",
  examples: [
    "{ kind: queue-limit, node: leader, messages: 20, at: 5s, for: 10s }",
    "{ kind: bandwidth, node: leader, rate: 16kB/s, at: 5s, for: 10s }",
  ],
  on: "links",
  fields: {
    messages: z
      .int({ error: "an integer from 1" })
      .min(1)
      .max(1_000_000)
      .describe("Limit for each link. Messages that were sent before the fault do not count."),
  },
  start: (fault) => affectLinks(fault, { queueMax: fault.spec.messages }),
  begins: ({ ofWhom, field }) => `Of messages ${ofWhom} only ${field("messages")} fit on a link at once.`,
  draws: { fields: ({ fc }) => ({ messages: fc.integer({ min: 1, max: 4 }) }) },
});
