import { defineFault } from "../define-fault.ts";
import { offsetWalls, WALL_READ } from "./wall-clocks.ts";
import { SECOND } from "../../../text/units.ts";

export const leapSecond = defineFault({
  kind: "leap-second",
  live: true,
  family: "clocks",
  about: "Sets wall clocks back by one second, so that this second happens twice.",
  touches: WALL_READ,
  examples: ["{ kind: leap-second, nodes: [all], at: 10s }"],
  start: (context) => offsetWalls(context, -1 * SECOND),
  begins: ({ who }) => `A leap second: the wall clock of ${who} repeats one second.`,
  ends: () => "",
  draws: {
    effect: ({ fc, onNode }) => fc.oneof(onNode(), fc.constant({ nodes: ["all"] })),
    isMoment: true,
    breaksPromises: true,
  },
});
