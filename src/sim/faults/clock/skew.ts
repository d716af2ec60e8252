import { defineFault } from "../define-fault.ts";
import { durationSchema, YEAR } from "../units.ts";
import { offsetWalls, WALL_READ } from "./wall-clocks.ts";

export const skew = defineFault({
  kind: "skew",
  live: true,
  family: "clocks",
  about: "Adds an offset to wall clocks.",
  touches: WALL_READ,
  examples: ["{ kind: skew, node: n3, offset: +250ms, at: 5s, for: 30s }"],
  fields: {
    offset: durationSchema({ min: -YEAR }).describe("Offset of the clocks; negative for slow ones."),
  },
  start: (fault) => offsetWalls(fault, fault.spec.offset),
  begins: ({ who, shift }) => `The wall clock of ${who} is off by ${shift("offset")}.`,
  draws: { fields: ({ ms }) => ({ offset: ms(-5_000, 5_000) }), breaksPromises: true },
});
