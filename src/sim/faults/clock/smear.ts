import { defineFault } from "../define-fault.ts";
import { durationSchema } from "../units.ts";
import { WALL_READ, watchReads } from "./wall-clocks.ts";

const HOUR = 3_600_000_000;

export const smear = defineFault({
  kind: "smear",
  live: true,
  family: "clocks",
  about:
    "Moves wall clocks gradually to an offset, like a time service that smears a leap second. The offset then remains until the fault ends.",
  touches: WALL_READ,
  examples: ["{ kind: smear, nodes: [all], by: -1s, over: 20s, at: 5s, for: 40s }"],
  fields: {
    by: durationSchema({ min: -HOUR }).describe("Gained time, or lost time if negative."),
    over: durationSchema({ min: 1_000 }).describe("Duration of the smear; longer than the gained or lost time."),
  },
  check: (spec, context) => {
    const message = "a time longer than the gained or lost time";
    if (Math.abs(spec.by) >= spec.over) context.addIssue({ code: "custom", message, path: ["over"] });
  },
  start: ({ cluster, nodes, spec, touch, after }) =>
    nodes.flatMap((id) => {
      const { clock } = cluster.node(id);
      const smearing = clock.smear(cluster.kernel.now, spec.by, spec.over);
      after(spec.over, smearing.settle);
      return [watchReads(clock, touch), smearing.end];
    }),
  begins: ({ who, shift }) => `The wall clock of ${who} moves slowly by ${shift("by")}.`,
  draws: { fields: ({ ms }) => ({ by: ms(-1_000, 1_000), over: ms(1_001, 20_000) }), breaksPromises: true },
});
