import { defineFault } from "../define-fault.ts";
import { durationSchema, YEAR } from "../units.ts";
import { offsetWalls, WALL_READ } from "./wall-clocks.ts";

export const strobe = defineFault({
  kind: "strobe",
  live: true,
  family: "clocks",
  about: "Steps wall clocks to an offset and back repeatedly, starting with the offset.",
  touches: WALL_READ,
  examples: ["{ kind: strobe, node: leader, offset: +2s, every: 100ms, at: 5s, for: 10s }"],
  fields: {
    offset: durationSchema({ min: -YEAR }).describe("The offset to which the clocks jump; negative sets them back."),
    every: durationSchema({ min: 1_000 }).describe("Time between two steps, from 1ms."),
  },
  start: (fault) => {
    const { spec, after } = fault;
    let moveBack: (() => void) | undefined;
    const turn = (): void => {
      if (moveBack === undefined) moveBack = offsetWalls(fault, spec.offset);
      else {
        moveBack();
        moveBack = undefined;
      }
      after(spec.every, turn);
    };
    turn();
    return () => moveBack?.();
  },
  begins: ({ who, shift }) => `The wall clock of ${who} jumps by ${shift("offset")} and back, again and again.`,
  draws: { fields: ({ ms }) => ({ offset: ms(-5_000, 5_000), every: ms(4, 2_000) }), breaksPromises: true },
});
