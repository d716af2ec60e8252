import { defineFault } from "../define-fault.ts";
import { durationSchema, YEAR } from "../units.ts";
import { offsetWalls, WALL_READ } from "./wall-clocks.ts";

export const step = defineFault({
  kind: "step",
  live: true,
  family: "clocks",
  about: "Steps wall clocks once, like a correction by a time service.",
  touches: WALL_READ,
  examples: ["{ kind: step, node: leader, by: -2s, at: 10s }"],
  fields: { by: durationSchema({ min: -YEAR }).describe("Size of the step; negative for back.") },
  start: (fault) => offsetWalls(fault, fault.spec.by),
  begins: ({ who, shift }) => `The wall clock of ${who} steps by ${shift("by")}.`,
  ends: () => "",
  draws: { fields: ({ ms }) => ({ by: ms(-5_000, 5_000) }), isMoment: true, breaksPromises: true },
});

/** True for a step without an end. It is over once the clock has moved, and the end of the load does not undo it. */
export function isMoment(fault: { readonly kind: string; readonly for?: unknown; readonly until?: unknown }): boolean {
  return fault.kind === step.kind && (fault.for ?? fault.until) === undefined;
}
