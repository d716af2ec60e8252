import { defineFault } from "../define-fault.ts";
import { affectDisks } from "./disks.ts";

export const diskTornWrite = defineFault({
  kind: "disk-torn-write",
  family: "disks",
  about:
    "During this fault, a power loss cuts off the last unsynced write that survives in a file, at a random sector or byte. A write within one sector is cut only if it is an append. The damage stays after the fault.",
  touches: "A file or name that lost data at a power loss.",
  examples: [
    "{ kind: disk-torn-write, node: n2, at: 10s, for: 1s }",
    "{ kind: crash, node: n2, at: 10500ms, for: 2s }",
  ],
  mayLeaveDown: true,
  start: (context) => affectDisks(context, { tornWrites: true }),
  disturbs: "nobody",
  begins: ({ who }) => `From now on a power loss of ${who} tears the last write.`,
  ends: () => "",
  draws: { risks: "nothing" },
});
