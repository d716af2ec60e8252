import { z } from "zod";
import { faultSchema, createFaultSchema, knownFaultKinds } from "../../sim/faults/registry.ts";
import { durationSchema, shareSchema } from "../../sim/faults/units.ts";
import { checkSchema } from "./check-schema.ts";
import { observeSchema } from "./observe-schema.ts";
import { drawnKindsSchema, planSchema } from "./plan-schema.ts";
import { sometimesSchema } from "./sometimes-schema.ts";
import { stateValuesSchema, whoSchema } from "./state-words.ts";
import { latencySchema, rateSchema } from "./units-schema.ts";

/** Name of a scenario, which is its file's name too. */
export const SCENARIO_NAME = /^[a-z0-9][a-z0-9-]{0,63}$/;
const NODE_NAME = /^[a-z][a-z0-9-]{0,31}$/;

const plainSchema: z.ZodType<PlainConfig> = z.lazy(() =>
  z.union([z.string(), z.number(), z.boolean(), z.null(), z.array(plainSchema), z.record(z.string(), plainSchema)]),
);

/** Values in the settings of a program or workload. */
export type PlainConfig =
  string | number | boolean | null | readonly PlainConfig[] | { readonly [key: string]: PlainConfig };

const programText: z.core.$ZodErrorMap = ({ input }) =>
  typeof input === "object" && input !== null
    ? "the name of a program; to pass a program itself, wrap the scenario in defineScenario({ … })"
    : "the name of a program";

const runFields = {
  run: z
    .string({ error: "a file, such as ./worker.js" })
    .min(1)
    .optional()
    .describe(
      "Instead of `program`: a Node.js file that these nodes run, like `node FILE`; relative to the scenario file.",
    ),
  env: z
    .record(z.string(), z.union([z.string(), z.number(), z.boolean()]).transform(String))
    .optional()
    .describe(
      "With `run`: environment variables; `{id}` is replaced by the node's name, `{peers}` by the other names, separated by commas.",
    ),
  args: z
    .array(z.union([z.string(), z.number()]).transform(String))
    .optional()
    .describe("With `run`: arguments of the file; `{id}` and `{peers}` as in `env`."),
  cwd: z
    .string()
    .min(1)
    .optional()
    .describe(
      "With `run`: working directory, relative to the scenario file; default the folder of the file's package.",
    ),
  observe: observeSchema
    .optional()
    .describe("With `run`: states recognised in printed lines, such as `lock=held: ^holds the lock`."),
};

const groupSchema = z.strictObject({
  program: z
    .string({ error: programText })
    .min(1)
    .optional()
    .meta({ description: "Name of the program these nodes run.", offers: "program" }),
  ...runFields,
  count: z.int().min(1).max(1_000).default(1).describe("Number of nodes."),
  prefix: z
    .string()
    .regex(NODE_NAME, { error: "a prefix, such as n, node or db-" })
    .default("n")
    .describe("Nodes are called prefix1 … prefix<count>."),
  config: z
    .record(z.string(), plainSchema)
    .default({})
    .describe("Settings of the program; a duration `x: 300ms` reaches it as `xMs: 300`."),
  clock: z
    .strictObject({
      offset: durationSchema({ min: -366 * 86_400_000_000 })
        .optional()
        .describe("Offset of the wall clock."),
      ppm: z.int().min(-100_000).max(100_000).optional().describe("Gain of the clock, parts per million."),
    })
    .optional()
    .describe("Clocks of these nodes from the start."),
});

/** `worker.js`; a file without an ending keeps its `./`, so that it is no program's name. */
function fileName(run: string): string {
  const short = run.replace(/^\.\//, "");
  return /[./]/.test(short) ? short : run;
}

/** A group with the name of what it runs: a program's, or its file's. */
const nodeGroupSchema = groupSchema
  .superRefine(({ program, run, ...others }, context) => {
    if ((program === undefined) === (run === undefined)) {
      const message = 'either program or run: the name of a program, or a file such as "./worker.js"';
      context.addIssue({ code: "custom", message, path: run === undefined ? [] : ["run"] });
    }
    for (const key of ["env", "args", "cwd", "observe"] as const)
      if (run === undefined && others[key] !== undefined)
        context.addIssue({
          code: "custom",
          message: "no such key without run",
          path: [key],
        });
  })
  .transform(({ program, ...group }) => ({ ...group, program: program ?? fileName(group.run as string) }));

const workloadSchema = z.strictObject({
  kind: z
    .string({ error: "the name of a workload" })
    .min(1)
    .meta({ description: "Name of the workload.", offers: "workload" }),
  clients: z.int().min(1).max(1_000).default(1).describe("Number of clients."),
  prefix: z
    .string()
    .regex(NODE_NAME, { error: "a prefix, such as c or client-" })
    .optional()
    .describe("Clients are called prefix1 …; default c."),
  rate: rateSchema.prefault("10/s").describe("Total rate of operations of all clients."),
  target: z.string().default("any").describe("Target of their requests: any, leader, all, or a node."),
  keys: z.int().min(1).max(1_000_000).optional().describe("Number of keys that the clients share; default 10."),
  from: durationSchema().prefault("0s").describe("Start of the clients."),
  until: durationSchema({ min: 1 })
    .optional()
    .describe("End of the clients; default two seconds before the end of the run."),
  config: z.record(z.string(), plainSchema).default({}).describe("Settings of the workload, as those of a program."),
});

const networkSchema = z.strictObject({
  latency: latencySchema.prefault({ logNormal: { median: "2ms", p99: "12ms" } }).describe("Latency of messages."),
  loss: shareSchema().prefault("0%").describe("Share of lost messages."),
  duplicate: shareSchema().prefault("0%").describe("Share of messages that arrive twice."),
  reorder: shareSchema().prefault("0%").describe("Share of messages that later ones overtake."),
  reorderBy: durationSchema().prefault("10ms").describe("Delay of overtaken messages."),
});

const diskSchema = z.strictObject({
  sync: latencySchema.prefault({ logNormal: { median: "1ms", p99: "6ms" } }).describe("Duration of an fsync."),
  op: latencySchema.prefault({ constant: "20us" }).describe("Duration of all other operations."),
  loseUnsynced: z.boolean().default(true).describe("Lose unsynced data at a power loss."),
  capacity: z.int().min(1).optional().describe("Bytes a disk holds; without it, any number."),
});

const expectSchema = z.strictObject({
  node: z
    .string({ error: 'a node, such as n1, or the target of a fault, such as "cut.leader"' })
    .optional()
    .describe("One node: its name, or `<fault>.<role>`."),
  "some-of": whoSchema.optional().describe("At least one of these; `not cut.leader` is every other node."),
  "all-of": whoSchema.optional().describe("All of these at one moment."),
  state: z
    .record(z.string(), stateValuesSchema)
    .optional()
    .describe("Keys and values that hold at the same moment; `{cut.leader}` stands for the node's name, also in keys."),
  succeed: shareSchema()
    .optional()
    .describe("Instead of a state: share of the operations started in the window that succeed."),
  within: durationSchema({ min: 1 }).optional().describe("Time limit after the event named by `after`."),
  after: z
    .string({ error: '"<fault>.start" or "<fault>.stop"' })
    .optional()
    .describe("Start of the window: `<fault>.start` or `<fault>.stop`."),
  by: durationSchema({ min: 1 }).optional().describe("Absolute end of the window, in virtual time."),
  lasting: durationSchema({ min: 1 }).optional().describe("Minimum duration."),
  never: z.boolean().default(false).describe("Expect that the event does not happen in the window."),
});

const foundSchema = z.strictObject({
  seed: z
    .string({ error: "a seed" })
    .regex(/^[0-9A-Za-z][0-9A-Za-z._-]{0,63}$/, { error: 'a seed in quotes, such as "7"' })
    .describe("The seed at which it fails."),
  fingerprint: z.string().min(1).describe("Fingerprint of its failure."),
  version: z.string().min(1).describe("The version that last reproduced it."),
  fixedBy: z.string().optional().describe("Reason why it passes now."),
});

function faultsField(one: typeof faultSchema) {
  return z.array(one).default([]).describe("Faults with their times.");
}

function planField(plan: typeof planSchema) {
  return plan.optional().describe("Random faults, drawn from the seed before the run; `plan: {}` uses all defaults.");
}

/** The one model of both spellings, with the faults that act on any program. */
export const scenarioSchema = z
  .strictObject({
    $schema: z.string().optional().describe("Path of the JSON Schema, for editors."),
    name: z
      .string({ error: "a name" })
      .regex(SCENARIO_NAME, { error: "lower-case letters, digits and dashes" })
      .describe("Name of the scenario, and of its file."),
    about: z.string().default("").describe("One or two sentences for people."),
    source: z.string().optional().describe("Origin of the scenario: an incident, an issue, a paper."),
    use: z
      .array(z.string().min(1), { error: "a list of files, such as [./faults.ts]" })
      .min(1)
      .optional()
      .describe(
        "Code files that define fault kinds, programs, workloads or checkers of the scenario; relative to this file.",
      ),
    nodes: z.array(nodeGroupSchema).min(1).describe("The cluster, in groups of equal nodes."),
    workload: z.array(workloadSchema).default([]).describe("Operations of clients."),
    network: networkSchema.prefault({}).describe("Default behaviour of all links."),
    disk: diskSchema.prefault({}).describe("Default behaviour of all disks."),
    faults: faultsField(faultSchema),
    plan: planField(planSchema),
    checks: z
      .union([z.literal("all"), z.array(checkSchema)], { error: '"all", or a list of checkers' })
      .default("all")
      .describe("Rules to judge: all, or a list."),
    allowErrors: z
      .union([z.boolean(), z.array(z.string().min(1)).min(1)], { error: "true, or a list of texts" })
      .default(false)
      .describe(
        "Permitted uncaught errors of programs: true for all, or texts that their messages contain. Others fail the run.",
      ),
    expect: z.array(expectSchema).default([]).describe("Expected events with their time limits."),
    sometimes: z
      .array(sometimesSchema)
      .default([])
      .describe("Events that must happen with at least one seed of a sweep, which reports missing ones."),
    duration: durationSchema({ min: 1 }).describe("Virtual time after which the run ends."),
    found: foundSchema.optional().describe("Origin of a shrunk failure; without effect on runs."),
    drawn: z
      .record(z.string(), plainSchema)
      .optional()
      .describe("Values that the seed selected for a plan with `vary`; without effect on runs."),
  })
  .meta({
    title: "Faultline scenario",
    description: "A cluster, what its clients do, what breaks, and what must hold.",
  });

let current: { readonly kinds: readonly unknown[]; readonly schema: typeof scenarioSchema } = {
  // `scenarioSchema` lacks the kinds of packs, whether they were added before this module loaded or after.
  kinds: [] as ReturnType<typeof knownFaultKinds>,
  schema: scenarioSchema,
};

/** {@link scenarioSchema} with every kind of fault that this process knows now. */
export function currentScenarioSchema(): typeof scenarioSchema {
  const kinds = knownFaultKinds();
  if (kinds.length === current.kinds.length && kinds.every((kind, i) => kind === current.kinds[i]))
    return current.schema;
  current = { kinds, schema: scenarioSchemaOf(kinds) };
  return current.schema;
}

/** {@link scenarioSchema} with these kinds of faults. */
export function scenarioSchemaOf(kinds: ReturnType<typeof knownFaultKinds>): typeof scenarioSchema {
  return scenarioSchema
    .extend({
      faults: faultsField(createFaultSchema(kinds)),
      plan: planField(planSchema.extend({ kinds: drawnKindsSchema(kinds) })),
    })
    .meta(scenarioSchema.meta() ?? {});
}

/** A scenario as written: durations in text. Plain JSON. */
export type ScenarioInput = z.input<typeof scenarioSchema>;
/** A scenario with every default and every time in integer µs. */
export type Scenario = z.output<typeof scenarioSchema>;
export type ExpectSpec = Scenario["expect"][number];
export type FaultInput = z.input<typeof faultSchema>;

/** A scenario that was checked: what runs (`scenario`) and what is stored and read back (`input`). */
export interface LoadedScenario {
  readonly scenario: Scenario;
  readonly input: ScenarioInput;
  readonly source?: {
    readonly path: string;
    readonly sha256: string;
    /** Rules asked for in place of the file's own, as `--checks` writes them. */
    readonly checks?: string;
  };
  /** Warnings for people about unusual but valid input. */
  readonly warnings: readonly string[];
}
