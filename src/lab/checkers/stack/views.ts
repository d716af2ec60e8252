import { LastLines } from "../../../trace/process-ends.ts";
import type { RunFacts } from "../facts.ts";
import { defineView } from "../views/views.ts";

export const OUTPUT = defineView(() => new LastLines());

/** False if the run can have no fault, so that no failure needs a cause. */
export function mayHaveFaults({ faults, mayAddFaults = false }: RunFacts): boolean {
  return faults.length > 0 || mayAddFaults;
}

/** True if `allowErrors` permits an error with this text. */
export function isAllowed({ allowErrors = false }: RunFacts, text: string): boolean {
  return typeof allowErrors === "boolean" ? allowErrors : allowErrors.some((one) => text.includes(one));
}
