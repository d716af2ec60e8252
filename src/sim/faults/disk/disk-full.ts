import { defineFault } from "../define-fault.ts";
import { affectDisks, STOPS_PROGRAMS } from "./disks.ts";

export const diskFull = defineFault({
  kind: "disk-full",
  family: "disks",
  about:
    "Fills the disks (ENOSPC): the files of a node cannot grow beyond their total size at its start. A write that fits in part is cut short, except on the port `Disk`, where it fails and changes nothing. Deleting data makes space.",
  touches: "A failed disk operation.",
  examples: ["{ kind: disk-full, node: leader, at: 10s, for: 60s }"],
  mayLeaveDown: true,
  start: (context) => affectDisks(context, { full: true }),
  begins: ({ who }) => `The disk of ${who} is full.`,
  ends: ({ who }) => `The disk of ${who} has room again.`,
  draws: { onlyNamed: STOPS_PROGRAMS },
});
