import { defineFault } from "../../../../sim/faults/define-fault.ts";
import { describeRegistrations, drawShare, isForAll, ofdFault, orderOfd } from "./ofd-order.ts";

export const ofdFails = defineFault({
  ...ofdFault,
  kind: "ofd-fails",
  live: true,
  about: "Makes registrations at an OFD fail without effect.",
  examples: ["{ kind: ofd-fails, at: 10s, for: 30s }", "{ kind: ofd-fails, share: 30%, at: 10s, for: 30s }"],
  start: (context) => orderOfd(context, { mode: "failing" }),
  begins: (fault) =>
    isForAll(fault)
      ? `Every registration at ${fault.who} fails.`
      : `${describeRegistrations(fault)} at ${fault.who} fail.`,
  draws: { fields: (draw) => ({ share: drawShare(draw) }) },
});
