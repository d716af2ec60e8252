import { z } from "zod";
import { durationSchema } from "../../sim/faults/units.ts";
import { SEARCH_FAMILIES } from "../../sim/faults/actions.ts";

export const windowSchema = z.tuple([durationSchema(), durationSchema({ min: 1 })], {
  error: 'two times, such as ["2s", "40s"]',
});

/** Limits of the faults that `faultline explore` generates. */
export const exploreSchema = z.strictObject({
  without: z
    .array(z.enum(SEARCH_FAMILIES))
    .refine((off) => SEARCH_FAMILIES.some((family) => family !== "mixed" && !off.includes(family)), {
      error: "a list that leaves at least one family other than mixed",
    })
    .default([])
    .describe("Families of faults that the search does not try."),
  spare: z.array(z.string()).default([]).describe("Nodes and groups that no generated fault acts on."),
  allow: z
    .array(z.enum(["data-loss", "client-resets", "corruption"]))
    .default([])
    .describe(
      "Permits more severe faults. data-loss also kills stores that lose data when they restart, and flushes or splits the Redis of a lock. client-resets also resets the connections of client scripts. corruption also damages the synced files of one member of a cluster.",
    ),
  settle: durationSchema()
    .optional()
    .describe("Extra time for recovery. It is added to each `wait` of `finally`, and to a run without `duration`."),
  tail: windowSchema
    .optional()
    .describe(
      "Ends the load before its `until`, once the faults are over: the first time after a write was acknowledged again. If none is for the second time without any fault, the later faults are left out too. Storms set it.",
    ),
  baseline: durationSchema()
    .optional()
    .describe(
      "Length of the run without faults from which rules learn. The search sets it where it changes the length of a run.",
    ),
  writeBack: z
    .boolean()
    .optional()
    .describe(
      "Writes all disks back when the first operation succeeds, so that a power loss spares the files of the first boot. The search of a cluster sets it.",
    ),
  window: windowSchema
    .optional()
    .describe("Time in which faults start; `finally` waits for its end. Default: while clients are active."),
});

export type ExploreSpec = z.output<typeof exploreSchema>;
