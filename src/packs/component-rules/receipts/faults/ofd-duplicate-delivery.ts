import { defineFault } from "../../../../sim/faults/define-fault.ts";
import { describeRegistrations, ofdFault, orderOfd } from "./ofd-order.ts";

export const ofdDuplicateDelivery = defineFault({
  ...ofdFault,
  kind: "ofd-duplicate-delivery",
  live: true,
  about: "Makes an OFD receive every registration twice at once, as if a proxy repeated the request.",
  examples: ["{ kind: ofd-duplicate-delivery, at: 10s, for: 30s }"],
  start: (context) => orderOfd(context, { mode: "duplicate-delivery" }),
  begins: (fault) => `${fault.does("handles", "handle")} ${describeRegistrations(fault)} twice.`,
});
