import { defineFault } from "../define-fault.ts";
import { affectDisks, STOPS_PROGRAMS } from "./disks.ts";

export const diskReadOnly = defineFault({
  kind: "disk-read-only",
  family: "disks",
  about:
    "Makes the disks reject every change and sync, like a file system remounted read-only after an error (EROFS). Reads continue, and unsynced data stays unsynced.",
  touches: "A failed disk operation.",
  examples: ["{ kind: disk-read-only, node: n2, at: 10s, for: 5s }"],
  mayLeaveDown: true,
  start: (context) => affectDisks(context, { readOnly: true }),
  begins: ({ who }) => `The disk of ${who} takes no more changes.`,
  ends: ({ who }) => `The disk of ${who} takes changes again.`,
  draws: { onlyNamed: STOPS_PROGRAMS },
});
