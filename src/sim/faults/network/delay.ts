import { defineFault } from "../define-fault.ts";
import { affectLinks } from "./links.ts";
import { durationSchema } from "../units.ts";

export const delay = defineFault({
  kind: "delay",
  live: true,
  family: "network",
  harm: "delays",
  about: "Delays every message by a fixed time.",
  touches: "A delayed message.",
  examples: ["{ kind: delay, links: [[n1, n2]], both: true, by: 80ms, at: 5s, for: 10s }"],
  on: "links",
  fields: { by: durationSchema({ min: 1 }).describe("Additional delay.") },
  start: (fault) => affectLinks(fault, { extraLatency: () => fault.spec.by }),
  disturbs: ({ by }) => ({ whom: "everybody", messagesLateBy: by }),
  begins: ({ ofWhom, field }) => `Messages ${ofWhom} begin to arrive ${field("by")} late.`,
  draws: { fields: ({ ms }) => ({ by: ms(5, 400) }) },
});
