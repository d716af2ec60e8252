import { defineFault } from "../define-fault.ts";
import { affectDisks } from "./disks.ts";
import { durationSchema } from "../units.ts";

const positive = durationSchema({ min: 1 });

export const diskSlow = defineFault({
  kind: "disk-slow",
  live: true,
  family: "disks",
  harm: "delays",
  about: "Delays disk operations.",
  touches: "A delayed disk operation.",
  examples: ["{ kind: disk-slow, node: leader, syncBy: 400ms, at: 10s, for: 10s }"],
  fields: {
    syncBy: positive.optional().describe("Additional time of each sync of a file or directory."),
    opBy: positive.optional().describe("Additional time of all other operations."),
  },
  check: ({ syncBy, opBy }, context) => {
    if (syncBy !== undefined || opBy !== undefined) return;
    context.addIssue({ code: "custom", message: "syncBy, opBy or both", path: [] });
  },
  start: (context) => {
    const { syncBy, opBy } = context.spec;
    return affectDisks(context, {
      ...(syncBy === undefined ? {} : { slowSyncBy: syncBy }),
      ...(opBy === undefined ? {} : { slowOpBy: opBy }),
    });
  },
  begins: ({ who }) => `The disk of ${who} becomes slow.`,
  ends: ({ who }) => `The disk of ${who} is as fast as before.`,
  draws: { fields: ({ ms }) => ({ syncBy: ms(1, 300) }) },
});
