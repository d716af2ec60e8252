import { z } from "zod";
import { defineFault } from "../define-fault.ts";
import { affectDisks } from "./disks.ts";

export const diskLoseUnsynced = defineFault({
  kind: "disk-lose-unsynced",
  family: "disks",
  about:
    "During this fault, a power loss keeps unsynced data up to a random point and deletes the rest. The data stays lost after the fault.",
  touches: "A file or name that lost data at a power loss.",
  examples: [
    "{ kind: disk-lose-unsynced, nodes: [all], at: 10s, for: 1s }",
    "{ kind: crash, nodes: [all], at: 10500ms, for: 2s }",
  ],
  fields: {
    orderFree: z
      .boolean()
      .default(false)
      .describe("Let any part of the unsynced data survive, as under the model `posix`."),
  },
  start: (context) => affectDisks(context, { loseUnsynced: true, orderFree: context.spec.orderFree }),
  disturbs: "nobody",
  begins: ({ who }) => `From now on a power loss of ${who} loses what was not synced.`,
  ends: () => "",
  draws: { fields: ({ fc }) => ({ orderFree: fc.boolean() }), risks: "nothing" },
});
