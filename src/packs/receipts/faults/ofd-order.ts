import type { FaultContext } from "../../../sim/faults/fault.ts";
import { orderNodes } from "../../../sim/faults/services.ts";
import type { FaultNarration } from "../../../sim/faults/words.ts";

export const ofdFault = {
  family: "services",
  touches: "A registration that arrived at the OFD in this mode.",
  on: { program: "ofd" },
  ends: ({ does }: FaultNarration) => `${does("works", "work")} as before.`,
} as const;

/** Puts the OFDs of a fault into a mode, and back at its end. */
export function orderOfd<Spec>(
  context: FaultContext<Spec>,
  mode: { readonly mode: string; readonly byMs?: number },
): () => void {
  return orderNodes(context, {
    order: { type: "ofd.mode", ...mode },
    normal: { type: "ofd.mode", mode: "success" },
    point: "ofd.attempt",
    // The command may have been sent but not received yet, because the process is paused.
    isTouch: (record) => record.fields["mode"] === mode.mode,
  });
}
