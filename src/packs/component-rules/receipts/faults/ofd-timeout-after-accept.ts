import { defineFault } from "../../../../sim/faults/define-fault.ts";
import { drawShare, isForAll, ofdFault, orderOfd } from "./ofd-order.ts";

export const ofdTimeoutAfterAccept = defineFault({
  ...ofdFault,
  kind: "ofd-timeout-after-accept",
  live: true,
  about: "Makes an OFD accept registrations but send no answer.",
  examples: ["{ kind: ofd-timeout-after-accept, at: 10s, for: 30s }"],
  start: (context) => orderOfd(context, { mode: "timeout-after-accept" }),
  begins: (fault) =>
    isForAll(fault)
      ? `${fault.does("accepts registrations and answers", "accept registrations and answer")} none.`
      : `${fault.does("accepts registrations and leaves", "accept registrations and leave")} ${fault.field("share")} of them unanswered.`,
  draws: { fields: (draw) => ({ share: drawShare(draw) }) },
});
