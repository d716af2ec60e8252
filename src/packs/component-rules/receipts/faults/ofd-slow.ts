import { defineFault } from "../../../../sim/faults/define-fault.ts";
import { describeRegistrations, drawShare, isForAll, ofdFault, orderOfd } from "./ofd-order.ts";
import { durationSchema } from "../../../../sim/faults/units.ts";

export const ofdSlow = defineFault({
  ...ofdFault,
  kind: "ofd-slow",
  live: true,
  about: "Delays the handling of registrations at an OFD.",
  examples: ["{ kind: ofd-slow, by: 12s, at: 10s, for: 30s }"],
  fields: {
    ...ofdFault.fields,
    by: durationSchema({ min: 1_000 }).describe("The delay, in whole milliseconds on the server's clock."),
  },
  start: (context) => orderOfd(context, { mode: "slow", byMs: Math.ceil(context.spec.by / 1_000) }),
  disturbs: ({ by }) => ({ whom: "its-nodes", answersLateBy: by }),
  begins: (fault) => {
    const scope = isForAll(fault) ? "" : ` for ${describeRegistrations(fault)}`;
    return `${fault.does("becomes", "become")} slow (${fault.shift("by")})${scope}.`;
  },
  draws: { fields: (draw) => ({ by: draw.ms(5, 3_000), share: drawShare(draw) }) },
});
