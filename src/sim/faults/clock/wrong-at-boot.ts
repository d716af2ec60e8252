import { defineFault } from "../define-fault.ts";
import { durationSchema, YEAR } from "../units.ts";
import { offsetWall, WALL_READ, watchBoots } from "./wall-clocks.ts";

export const wrongAtBoot = defineFault({
  kind: "wrong-at-boot",
  live: true,
  family: "clocks",
  about:
    "Gives a machine's wall clock a wrong time at each boot, as if its battery were empty, until a time service corrects it. Restarting only the process has no such effect. The end of the fault also corrects the clock.",
  touches: WALL_READ,
  examples: [
    "{ kind: wrong-at-boot, node: n2, offset: -1h, corrected: 10s, at: 1s }",
    "{ kind: crash, node: n2, at: 10s, for: 2s }",
  ],
  fields: {
    offset: durationSchema({ min: -YEAR }).describe("Offset of the clocks after a boot; negative for slow ones."),
    corrected: durationSchema({ min: 1 })
      .optional()
      .describe("Time until the correction after a boot; default: the fault's end."),
  },
  start: (context) => {
    const { cluster, nodes, spec, startRecord, after } = context;
    return nodes.map((id) => {
      const { clock } = cluster.node(id);
      let correct: (() => void) | undefined;
      const endWatch = watchBoots(clock, () => {
        const before = cluster.trace.cause;
        cluster.trace.cause = startRecord;
        correct?.();
        const own = (correct = offsetWall(context, clock, spec.offset));
        cluster.trace.cause = before;
        if (spec.corrected !== undefined) after(spec.corrected, own);
      });
      return () => {
        endWatch();
        correct?.();
      };
    });
  },
  begins: ({ who, shift }) => `From now on the wall clock of ${who} is off by ${shift("offset")} after a boot.`,
  draws: {
    effect: ({ fc, ms, onNode }) =>
      fc.oneof(
        onNode({ offset: ms(-5_000, 5_000) }),
        onNode({ offset: ms(-5_000, 5_000), corrected: ms(100, 10_000) }),
      ),
    breaksPromises: true,
  },
});
