import { defineFault } from "../define-fault.ts";
import { affectLinks } from "./links.ts";
import { durationSchema } from "../units.ts";

export const jitter = defineFault({
  kind: "jitter",
  live: true,
  family: "network",
  harm: "delays",
  about: "Delays each message by a random time up to a limit.",
  touches: "A delayed message.",
  examples: ["{ kind: jitter, links: all, upTo: 50ms, at: 5s, for: 10s }"],
  on: "links",
  fields: {
    upTo: durationSchema({ min: 1 }).describe("Maximum delay; drawn for each message, from 0."),
  },
  start: (fault) => affectLinks(fault, { extraLatency: (random) => random.integer(0, fault.spec.upTo) }),
  disturbs: ({ upTo }) => ({ whom: "everybody", messagesLateBy: upTo }),
  begins: ({ ofWhom }) => `Messages ${ofWhom} begin to arrive irregularly.`,
  draws: { fields: ({ ms }) => ({ upTo: ms(5, 400) }) },
});
