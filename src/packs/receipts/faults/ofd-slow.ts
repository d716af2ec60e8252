import { defineFault } from "../../../sim/faults/define-fault.ts";
import { ofdFault, orderOfd } from "./ofd-order.ts";
import { durationSchema } from "../../../sim/faults/units.ts";

export const ofdSlow = defineFault({
  ...ofdFault,
  kind: "ofd-slow",
  about: "Delays the handling of registrations at an OFD.",
  examples: ["{ kind: ofd-slow, by: 12s, at: 10s, for: 30s }"],
  fields: {
    by: durationSchema({ min: 1_000 }).describe("The delay, in whole milliseconds on the server's clock."),
  },
  start: (context) => orderOfd(context, { mode: "slow", byMs: Math.ceil(context.spec.by / 1_000) }),
  disturbs: ({ by }) => ({ whom: "its-nodes", answersLateBy: by }),
  begins: ({ does, shift }) => `${does("becomes", "become")} slow (${shift("by")}).`,
  draws: { fields: ({ ms }) => ({ by: ms(5, 3_000) }) },
});
