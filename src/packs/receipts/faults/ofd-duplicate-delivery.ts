import { defineFault } from "../../../sim/faults/define-fault.ts";
import { ofdFault, orderOfd } from "./ofd-order.ts";

export const ofdDuplicateDelivery = defineFault({
  ...ofdFault,
  kind: "ofd-duplicate-delivery",
  about: "Makes an OFD handle every registration twice at once, like behind a proxy that repeats requests.",
  examples: ["{ kind: ofd-duplicate-delivery, at: 10s, for: 30s }"],
  start: (context) => orderOfd(context, { mode: "duplicate-delivery" }),
  begins: ({ does }) => `${does("handles", "handle")} every registration twice.`,
});
