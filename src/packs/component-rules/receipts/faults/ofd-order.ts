import type { Arbitrary } from "fast-check";
import type { Drawing } from "../../../../sim/faults/drawing.ts";
import { shareSchema } from "../../../../sim/faults/units.ts";
import type { FaultContext } from "../../../../sim/faults/fault.ts";
import { orderNodes } from "../../../../sim/faults/service/services.ts";
import type { FaultNarration } from "../../../../sim/faults/words.ts";

export const ofdFault = {
  family: "services",
  touches: "A registration that arrived at the OFD in this mode.",
  on: { program: "ofd" },
  fields: { share: shareSchema().optional().describe("Share of the registrations. Default: all.") },
  ends: ({ does }: FaultNarration) => `${does("works", "work")} as before.`,
} as const;

/** Half of the drawn faults spare some registrations, so that successes and failures alternate at a breaker. */
export function drawShare({ fc, percent }: Drawing): Arbitrary<string> {
  return fc.oneof(fc.constant("100%"), percent(20, 80));
}

/** `every registration`, or `30% of the registrations`. */
export function describeRegistrations(fault: FaultNarration): string {
  return isForAll(fault) ? "every registration" : `${fault.field("share")} of the registrations`;
}

export function isForAll({ spec, field }: FaultNarration): boolean {
  return spec["share"] === undefined || field("share") === "100%";
}

/** Puts the OFDs of a fault into a mode, and back at its end. */
export function orderOfd<Spec extends { readonly share?: number | undefined }>(
  context: FaultContext<Spec>,
  mode: { readonly mode: string; readonly byMs?: number },
): () => void {
  const { share: sharePpm } = context.spec;
  return orderNodes(context, {
    order: { type: "ofd.mode", ...mode, ...(sharePpm === undefined ? {} : { sharePpm }) },
    normal: { type: "ofd.mode", mode: "success" },
    point: "ofd.attempt",
    // The command may have been sent but not received yet, because the process is paused.
    isTouch: (record) => record.fields["mode"] === mode.mode,
  });
}
