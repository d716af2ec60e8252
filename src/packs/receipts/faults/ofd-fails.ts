import { defineFault } from "../../../sim/faults/define-fault.ts";
import { ofdFault, orderOfd } from "./ofd-order.ts";

export const ofdFails = defineFault({
  ...ofdFault,
  kind: "ofd-fails",
  about: "Makes every registration at an OFD fail without effect.",
  examples: ["{ kind: ofd-fails, at: 10s, for: 30s }"],
  start: (context) => orderOfd(context, { mode: "failing" }),
  begins: ({ who }) => `Every registration at ${who} fails.`,
});
