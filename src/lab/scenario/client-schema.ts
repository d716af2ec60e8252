// Entries of `workload` and `finally`. Packs add keys of their own to both.
import { z } from "zod";
import { durationSchema } from "../../sim/faults/units.ts";
import { plainSchema } from "./config-schema.ts";
import { PREFIX } from "./node-schema.ts";
import {
  afterSchema,
  checkNeedsRun,
  commandSchema,
  formatFileName,
  processFields,
  runSchema,
} from "./process-schema.ts";
import { rateSchema } from "./units-schema.ts";
import { formatDuration } from "../../text/units.ts";
import { WORKLOAD_DEFAULTS as USUAL } from "./workload-defaults.ts";

/** Keys that packs add to the type of a workload, by declaration merging. */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- Its members are declared elsewhere.
export interface PackWorkloadKeys {}
/** Keys that packs add to the type of an entry of `finally`, by declaration merging. */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- Its members are declared elsewhere.
export interface PackFinalKeys {}

/** Keys of an entry that belong to a pack, as written. The validation checks them against the pack's schema. */
type PackFields = Readonly<Record<string, unknown>>;

const UNTIL_TEXT = [
  "Time at which the clients stop, counted like `from`.",
  `By default that is ${formatDuration(USUAL.rest)} before \`duration\`, or at the end of a run shorter than ${formatDuration(USUAL.restingRunMin)}.`,
  `With \`finally\` or \`generator\`, or without \`duration\`, it is ${formatDuration(USUAL.until)}.`,
  `With \`client\` and no \`duration\`, it is ${formatDuration(USUAL.until)} after \`from\`, or ${formatDuration(USUAL.afterFaults)} after the last fault if that is later.`,
  `With \`client\` and a \`duration\`, the last third of the run is left for the final reads, at most ${formatDuration(USUAL.healingMax)}, unless a fault lasts into it.`,
  "A script runs until it exits, and a workload with `rounds` until it has done them.",
].join(" ");

const workloadFields = z.strictObject({
  kind: z
    .string({ error: "the name of a workload" })
    .min(1)
    .optional()
    .meta({ description: "Name of the workload.", offers: "workload" }),
  run: runSchema
    .optional()
    .describe("Instead of `kind`: a script that each client runs. The run fails if the script fails."),
  client: z
    .string({ error: "a file, such as ./client.js" })
    .min(1)
    .optional()
    .describe(
      "The module whose functions the clients call, for [a workload that brings its rule](workloads.md). It takes `env` and the other keys of `run`.",
    ),
  ...processFields,
  clients: z
    .int()
    .min(1)
    .max(1_000)
    .optional()
    .describe(
      `Number of client machines. Default 1. With \`client\`, it is ${USUAL.clientsPerNode} for each node, and at least ${USUAL.clientsMin}.`,
    ),
  count: z.int().min(1).max(1_000).optional().describe("Another name for `clients`."),
  prefix: z
    .string()
    .regex(PREFIX, { error: "a prefix, such as c or client-" })
    .optional()
    .describe(`The clients are prefix1 …; default ${USUAL.prefix}.`),
  after: afterSchema
    .optional()
    .describe(
      `Groups that must be ready before the clients start. With \`client\`, the default is the \`target\`, or else the first group, or the largest cluster if the nodes have images.`,
    ),
  rate: rateSchema
    .prefault(`${USUAL.operationsPerSecond}/s`)
    .describe(
      `Total rate of operations of all clients. With \`client\`, the default is ${USUAL.operationsPerSecond}/s for each client.`,
    ),
  target: z
    .string({ error: "one URL or name. To reach nodes of several groups, give them the same name in aliases" })
    .default("any")
    .describe(
      "Receiver of the requests: a URL, a node or a group; leader; any, for a random node each time; or all, to spread the clients over the nodes.",
    ),
  keys: z.int().min(1).max(1_000_000).optional().meta({
    description:
      "Number of keys that the clients share. Fewer keys mean more conflicts. The default depends on `kind`.",
    listsKeyDefaults: true,
  }),
  from: durationSchema()
    .prefault("0s")
    .describe(
      "Time at which the clients start, counted from the moment when the groups in `after` are ready and any `setup` has ended.",
    ),
  until: durationSchema({ min: 1 }).optional().describe(UNTIL_TEXT),
  probes: z
    .strictObject({
      from: durationSchema().describe("Time of the first probe, counted like the workload's `from`."),
      until: durationSchema().describe("Time at which the probes stop."),
    })
    .optional()
    .describe(
      "Adds [a write to each node every 250 ms](metrics.md), unless the load is as dense. Faultline sets this key in the runs that it makes.",
    ),
  audit: z
    .strictObject({
      from: durationSchema()
        .optional()
        .describe("Time of the auditor's first request, counted like the workload's `from`."),
      until: durationSchema().optional().describe("Time at which the auditor stops writing."),
      alone: z.boolean().optional().describe("The run judges only the promises."),
      watch: durationSchema().optional().describe("Time after the final reads at which it reads everything again."),
    })
    .optional()
    .describe(
      "With `promises`: limits [the auditor](what-a-pass-means.md) to a part of the load. The incidents of a cluster set this key themselves.",
    ),
  revision: z
    .literal([1, 2, 3], { error: "1, 2 or 3" })
    .optional()
    .describe("Has no effect. [Findings of earlier releases](../guides/ci.md) state it."),
  config: z.record(z.string(), plainSchema).default({}).describe("Settings of the workload."),
});

const finalFields = z.strictObject({
  run: runSchema
    .optional()
    .describe("A script that passes if it exits with code 0. If it fails, its last lines are shown."),
  exec: commandSchema
    .optional()
    .describe(
      "A command that runs on `node`, or on each member of that group, and passes if it exits with code 0. It takes `env`.",
    ),
  ...processFields,
  wait: durationSchema()
    .prefault("30s")
    .describe(
      "Time for the system to recover: the check runs at least this long after all workloads and faults have ended.",
    ),
  within: durationSchema({ min: 1 }).optional().describe("Repeats the entry until it passes or this time is over."),
  name: z.string().min(1).optional().describe("A name for this entry, to which a later entry can refer with `sameAs`."),
  sameAs: z.string().optional().describe("Name of an earlier entry that must give the same rows, in any order."),
});

/** Adds keys of packs to an object's schema. The static type stays that of the common keys. */
function extend<Schema extends z.ZodObject, Keys>(schema: Schema, packKeys: z.ZodRawShape) {
  return schema.extend(packKeys) as unknown as z.ZodType<
    z.output<Schema>,
    z.input<Schema> & { [Key in keyof Keys]: Keys[Key] }
  >;
}

function splitFields<Entry extends object>(entry: Entry, packKeys: z.ZodRawShape): Entry & { fields: PackFields } {
  const all = Object.entries(entry);
  const isOfPack = ([key]: [string, unknown]): boolean => Object.hasOwn(packKeys, key);
  const common = Object.fromEntries(all.filter((one) => !isOfPack(one))) as Entry;
  return { ...common, fields: Object.fromEntries(all.filter(isOfPack)) };
}

export function createWorkloadSchema(packKeys: z.ZodRawShape) {
  return extend<typeof workloadFields, PackWorkloadKeys>(workloadFields, packKeys)
    .superRefine((entry, context) => {
      if ((entry.kind === undefined) === (entry.run === undefined)) {
        const message = 'either kind or run: the name of a workload, or a script such as "./client.js"';
        context.addIssue({ code: "custom", message, path: entry.run === undefined ? [] : ["run"] });
      }
      if (entry.clients !== undefined && entry.count !== undefined)
        context.addIssue({ code: "custom", message: "either clients or count", path: ["count"] });
      if (entry.client === undefined) checkNeedsRun(entry, context);
    })
    .transform(({ kind, clients, count, ...entry }) => ({
      ...splitFields(entry, packKeys),
      kind: kind ?? formatFileName(entry.run as string),
      clients: clients ?? count ?? 1,
    }));
}

export function createFinalSchema(packKeys: z.ZodRawShape) {
  return extend<typeof finalFields, PackFinalKeys>(finalFields, packKeys)
    .superRefine((entry, context) => checkNeedsRun(entry.exec ? { ...entry, env: undefined } : entry, context))
    .transform((entry) => splitFields(entry, packKeys));
}
