import { FaultActivity } from "../../../trace/fault-activity.ts";
import { LastLines } from "../../../trace/process-ends.ts";
import type { Micros } from "../../../trace/record.ts";
import type { RunFacts } from "../facts.ts";
import { defineView } from "../views/views.ts";

export const FAULTS = defineView(() => new FaultActivity());
export const OUTPUT = defineView(() => new LastLines());

/** Time after a fault's end in which an error may still be its effect: time-outs fire late. */
export const AFTERMATH: Micros = 30_000_000;

/** True if `allowErrors` permits an error with this text. */
export function isAllowed({ allowErrors = false }: RunFacts, text: string): boolean {
  return typeof allowErrors === "boolean" ? allowErrors : allowErrors.some((one) => text.includes(one));
}
