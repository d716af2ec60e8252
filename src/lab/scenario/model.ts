import { z } from "zod";
import { callPatternSchema } from "../../sim/faults/trigger.ts";
import { limitsSchema } from "./limits-schema.ts";
import { faultSchema, createFaultSchema, type FaultKinds } from "../../sim/faults/registry.ts";
import { durationSchema, shareSchema } from "../../sim/faults/units.ts";
import { checkSchema } from "./check-schema.ts";
import { exploreSchema } from "./explore-schema.ts";
import { choicesSchema, drawnKindsSchema, planSchema } from "./plan-schema.ts";
import { scriptSchema } from "./script-schema.ts";
import { sometimesSchema } from "./sometimes-schema.ts";
import { stateValuesSchema, whoSchema } from "./state-words.ts";
import { latencySchema } from "./units-schema.ts";
import { plainSchema, type PlainConfig } from "./config-schema.ts";
import { nodeGroupSchema } from "./node-schema.ts";
import { createFinalSchema, createWorkloadSchema } from "./client-schema.ts";
import type { ProjectCode } from "./definitions.ts";
import { EPOCH_MS } from "../../text/units.ts";
import { promisesSchema } from "./promises-schema.ts";
import { incidentsSchema, marginSchema } from "./suite-schema.ts";

/** Name of a scenario, which is its file's name too. */
export const SCENARIO_NAME = /^[a-z0-9][a-z0-9-]{0,63}$/;

export type { PlainConfig };

const siteSchema = z.union([z.string(), z.array(z.string()).min(1)]);

const siteLinkSchema = z.strictObject({
  between: z
    .tuple([siteSchema, siteSchema])
    .describe("The two sites. Each is a node, a group, the prefix of a workload's clients, or a list of those."),
  latency: latencySchema.describe("Latency of messages between the two sites, in each direction."),
});

const networkSchema = z.strictObject({
  latency: latencySchema.prefault({ logNormal: { median: "2ms", p99: "12ms" } }).describe("Latency of messages."),
  links: z
    .array(siteLinkSchema)
    .optional()
    .describe(
      "Links with a latency of their own, such as `{ between: [[n1, n2], n3], latency: { constant: 40ms } }`. The last entry for a link counts.",
    ),
  dns: latencySchema.optional().describe("Duration of a DNS look-up; default as `latency`."),
  loss: shareSchema().prefault("0%").describe("Share of lost messages."),
  duplicate: shareSchema().prefault("0%").describe("Share of messages that arrive twice."),
  reorder: shareSchema().prefault("0%").describe("Share of messages that later ones overtake."),
  reorderBy: durationSchema().prefault("10ms").describe("Delay of overtaken messages."),
});

const diskSchema = z.strictObject({
  sync: latencySchema.prefault({ logNormal: { median: "1ms", p99: "6ms" } }).describe("Duration of an fsync."),
  op: latencySchema.prefault({ constant: "20us" }).describe("Duration of all other operations."),
  loseUnsynced: z.boolean().default(true).describe("Lose unsynced data at a power loss."),
  model: z
    .enum(["ext4", "posix"])
    .default("ext4")
    .describe("States that a power loss can leave: those of ext4 with its defaults, or all that POSIX permits."),
  capacity: z.int().min(1).optional().describe("Size of a disk in bytes; default unlimited."),
});

const DATE = 'a date from 1970 to 2199, such as "2026-03-29" or "2026-03-29T01:59:00+01:00"';
/** Clocks count integer µs, which are exact until the year 2255. */
const dateSchema = z
  .string({ error: DATE })
  .refine(
    (text) =>
      z.iso
        .date()
        .or(z.iso.datetime({ offset: true }))
        .safeParse(text).success,
    { error: DATE, abort: true },
  )
  .refine((text) => Date.parse(text) >= 0 && Date.parse(text) < Date.UTC(2_200, 0), { error: DATE });

const expectSchema = z.strictObject({
  node: z
    .string({ error: 'a node, such as n1, or the target of a fault, such as "cut.leader"' })
    .optional()
    .describe("The node that must reach the state: its name, or a target of a fault, such as `cut.leader`."),
  "some-of": whoSchema.optional().describe("At least one of these nodes must reach the state."),
  "all-of": whoSchema.optional().describe("All of these nodes must be in the state at the same moment."),
  state: z
    .record(z.string(), stateValuesSchema)
    .optional()
    .describe(
      "States and their values, which must be true at the same moment. In both, `{cut.leader}` stands for the name of that node.",
    ),
  succeed: shareSchema()
    .optional()
    .describe("Instead of a state: share of the operations started in the window that succeed."),
  metric: z
    .string({ error: "the name of a metric, such as downtime" })
    .optional()
    .describe("Instead of a state: a [metric](metrics.md) of the whole run, such as `downtime`, `lost` or `failover`."),
  max: z
    .union([z.number(), z.string()], { error: "a count such as 20, or a duration such as 2s" })
    .optional()
    .describe("The highest value that `metric` may have: a count or a duration."),
  within: durationSchema({ min: 1 }).optional().describe("Time limit after the event named by `after`."),
  after: z
    .string({ error: '"<fault>.start" or "<fault>.stop"' })
    .optional()
    .describe("Start of the window: `<fault>.start` or `<fault>.stop`."),
  by: durationSchema({ min: 1 }).optional().describe("Absolute end of the window, in simulated time."),
  lasting: durationSchema({ min: 1 }).optional().describe("The state must last at least this long."),
  never: z.boolean().default(false).describe("Expect that the event does not happen in the window."),
});

const protectedCallSchema = z.strictObject({
  call: callPatternSchema.describe("Pattern for the calls: [FROM ->] TO OPERATION."),
  by: z
    .enum(["lock", "fence", "breaker", "none"])
    .describe("The component that must permit each of them. With none, the rules about a service's calls ignore them."),
});

const foundSchema = z.strictObject({
  seed: z
    .string({ error: "a seed" })
    .regex(/^[0-9A-Za-z][0-9A-Za-z._-]{0,63}$/, { error: 'a seed in quotes, such as "7"' })
    .describe("The seed at which it fails."),
  fingerprint: z.string().min(1).describe("A short name for the way in which it fails."),
  version: z.string().min(1).describe("The version that last reproduced it."),
  rule: z
    .string()
    .optional()
    .describe("The rule that the finding is about, if several fail in its run. Reports begin with it."),
  faultsBefore: z.int().min(0).optional().describe("The number of faults in the run that was shrunk."),
  unfinished: z
    .boolean()
    .optional()
    .describe("True if shrinking ended before it knew which faults are needed. `faultline shrink` goes on from there."),
  needs: z
    .array(z.string())
    .optional()
    .describe(
      "Ids of the faults without which the failure disappeared at `seed`. The shrinker did not establish that for the others.",
    ),
  runsWithout: z
    .record(z.string(), z.int().min(1))
    .optional()
    .describe(
      "For each fault that the shrinker left out, the number of those runs. The failure vanished in all of them.",
    ),
  generated: z
    .array(z.string())
    .optional()
    .describe(
      "The ids of the faults that a search chose. After those, the time limit of a rule about states begins at TCP's next attempt.",
    ),
  crash: z
    .string()
    .optional()
    .describe("The error or assertion of a crash, without its numbers. `confirm` tells it from other crashes by that."),
  recurs: z
    .string()
    .optional()
    .describe("On how many new seeds it failed in that way when it was kept, such as `5 of 20`."),
  newSeeds: z
    .int()
    .min(0)
    .max(100_000)
    .optional()
    .describe("The number of seeds that `corpus` runs besides `seed`; default 0."),
  exercises: z
    .string()
    .optional()
    .describe("The rule that a kept case tests. Once it is fixed, `corpus` fails if that rule has nothing to check."),
  losesLock: z
    .boolean()
    .optional()
    .describe(
      "Whether a holder lost its lock or fence in the failure. If so, `corpus` fails a fixed case in which none is lost.",
    ),
  scenario: z
    .string()
    .optional()
    .describe("The file in which it was found, relative to this one. `shrink --keep` writes a case that extends it."),
  failures: z
    .array(z.string())
    .optional()
    .describe("The [ids of its failures](../guides/ci.md). While the case is open, `explore` calls them known."),
  starts: z
    .array(z.string())
    .optional()
    .describe("The faults that still started when the case was marked as fixed. It is inconclusive once one does not."),
  fixedBy: z.string().optional().describe("The change that fixed the failure. With this key, the scenario must pass."),
});

function faultsField(one: typeof faultSchema) {
  return z.array(one).default([]).describe("Faults with their times.");
}

function workloadField(packKeys: z.ZodRawShape) {
  return z.array(createWorkloadSchema(packKeys)).default([]).describe("The clients, and the requests that they send.");
}

function finallyField(packKeys: z.ZodRawShape) {
  return z
    .array(createFinalSchema(packKeys))
    .default([])
    .describe("Checks that run in order, after all workloads and faults.");
}

function planField(plan: typeof planSchema) {
  return plan
    .optional()
    .describe("Adds random faults, which are generated from the seed before the run; `plan: {}` uses all defaults.");
}

/** The one model of both spellings, with the faults that act on any program. */
export const scenarioSchema = z
  .strictObject({
    $schema: z.string().optional().describe("Path of the JSON Schema, for editors."),
    name: z
      .string({ error: "a name" })
      .regex(SCENARIO_NAME, { error: "lower-case letters, digits and dashes" })
      .describe("Name of the scenario and of its reports. Default: the name of its file."),
    extends: z
      .string()
      .refine(() => false, {
        error: "extends only in a YAML or JSON file; in code, import the other scenario and spread it",
      })
      .optional()
      .describe("A scenario file that this one [builds on](#build-on-another-scenario). `nodes` is then optional."),
    about: z.string().default("").describe("A sentence or two that say what the scenario tests."),
    source: z.string().optional().describe("Origin of the scenario: an incident, an issue, a paper."),
    use: z
      .array(z.string().min(1), { error: "a list of files, such as [./faults.ts]" })
      .min(1)
      .optional()
      .describe("Code files with your own faults, programs, workloads or rules, relative to this file."),
    compose: z
      .union([z.string().min(1), z.array(z.string().min(1)).min(1)], {
        error: "a file, such as ./compose.yaml, or a list of files",
      })
      .refine(() => false, { error: "compose only in a scenario that is loaded from a file" })
      .optional()
      .describe(
        "A [Compose file](images.md), or one with its overrides. Each service becomes a node, and `nodes` is then optional. An entry of `nodes` with the name of a service adds keys to it.",
      ),
    nodes: z.array(nodeGroupSchema).min(1).describe("The cluster, in groups of equal nodes."),
    workload: workloadField({}),
    finally: finallyField({}),
    snapshot: z
      .boolean()
      .optional()
      .describe(
        "Runs set-up nodes and first migrations once, and starts every run from the databases and files that they left; default false. See [the guide to speed](../guides/scenarios.md).",
      ),
    network: networkSchema.prefault({}).describe("Default behaviour of all links."),
    disk: diskSchema.prefault({}).describe("Default behaviour of all disks."),
    faults: faultsField(faultSchema),
    incidents: incidentsSchema
      .optional()
      .describe("Makes the scenario a [suite](incidents.md): `faultline run` runs one test for each incident."),
    promises: promisesSchema
      .optional()
      .describe(
        "Judges the data by [the cluster's promises](what-a-pass-means.md). `true` declares a promise, and `false` denies it. Programs that keep their own data are judged without this key too.",
      ),
    margin: marginSchema
      .optional()
      .describe(
        "How much each metric may exceed its [accepted result](../guides/ci.md): a duration, a count, or a share such as 25%.",
      ),
    matrix: z
      .record(z.string(), choicesSchema, { error: "paths with their values, such as { faults.cut.for: [1s, 5s] }" })
      .refine((matrix) => Object.keys(matrix).length > 0, { error: "at least one path with its values" })
      .optional()
      .describe(
        "Lists of values for settings. `faultline sweep` [compares all combinations](../guides/timeouts.md) on the same seeds.",
      ),
    script: scriptSchema.optional(),
    plan: planField(planSchema),
    explore: exploreSchema
      .optional()
      .describe(
        "Limits the faults that `faultline explore` tries. With this key, the search also keeps the faults that you wrote.",
      ),
    checks: z
      .union([z.literal("all"), z.array(checkSchema)], { error: '"all", or a list of checkers' })
      .default("all")
      .describe("The rules that must pass: all, or a list."),
    skipChecks: z
      .array(z.string(), { error: "a list of names of rules" })
      .optional()
      .describe("Built-in rules that are left out of `checks: all`."),
    protectedCalls: z
      .array(protectedCallSchema, { error: "a list, such as [{ call: ledger POST /invoices, by: fence }]" })
      .optional()
      .describe("States what protects a kind of call, or exempts it. Default: learned from the run without faults."),
    allowErrors: z
      .union([z.boolean(), z.array(z.string().min(1)).min(1)], { error: "true, or a list of texts" })
      .default(false)
      .describe(
        "Uncaught errors and failed exits that do not fail the run: true for all, or a list of texts that their messages contain.",
      ),
    strict: z
      .boolean()
      .optional()
      .describe("If true, any warning leaves the run inconclusive, as the flag `--strict` does."),
    judgeAll: z
      .boolean()
      .optional()
      .describe(
        "If true, a run that has broken one rule still makes the long runs that its other rules need. A table or a search sets it if it has accepted failures, and so does `--update`.",
      ),
    expect: z.array(expectSchema).default([]).describe("Expected events with their time limits."),
    sometimes: z
      .array(sometimesSchema)
      .default([])
      .describe("Events that must happen with at least one seed of a sweep, which reports missing ones."),
    duration: durationSchema({ min: 1 })
      .optional()
      .describe(
        "Simulated time after which the run ends. Optional with `finally`, or with workloads that end by themselves: the run then ends after them.",
      ),
    date: dateSchema
      .optional()
      .describe(
        `Date and time at which the clocks start; default ${new Date(EPOCH_MS).toISOString().replace(".000", "")}.`,
      ),
    limits: limitsSchema.optional(),
    kernelRevision: z
      .literal([1, 2, 3, 4], { error: "1, 2, 3 or 4" })
      .optional()
      .describe("Has no effect. [Findings of earlier releases](../guides/ci.md) state it."),
    found: foundSchema.optional().describe("Records the failure that this scenario was shrunk from."),
    drawn: z
      .record(z.string(), plainSchema)
      .optional()
      .describe("Records the values that the seed chose for `plan.vary`. It has no effect on a run."),
  })
  .meta({
    title: "Faultline scenario",
    description: "A cluster, what its clients do, what breaks, and what must hold.",
  });

/** Keys that packs add to entries of `workload` and `finally`. */
export interface PackKeys {
  readonly workload: z.ZodRawShape;
  readonly finally: z.ZodRawShape;
}

export type PackKeyNames = Readonly<Record<keyof PackKeys, readonly string[]>>;

const NO_KEYS: PackKeys = { workload: {}, finally: {} };

const parsers = new WeakMap<FaultKinds, Map<string, typeof scenarioSchema>>();

/** {@link scenarioSchema} with these kinds of faults. Keys of packs take any value. */
export function findScenarioSchema(
  kinds: FaultKinds,
  keys: PackKeyNames = { workload: [], finally: [] },
): typeof scenarioSchema {
  const open = (names: readonly string[]): z.ZodRawShape =>
    Object.fromEntries(names.map((key) => [key, z.unknown().optional()]));
  const name = `${keys.workload.join()} ${keys.finally.join()}`;
  const known = parsers.get(kinds) ?? new Map<string, typeof scenarioSchema>();
  const schema =
    known.get(name) ?? scenarioSchemaOf(kinds, { workload: open(keys.workload), finally: open(keys.finally) });
  parsers.set(kinds, known.set(name, schema));
  return schema;
}

/** {@link scenarioSchema} with these kinds of faults and these keys of packs. */
export function scenarioSchemaOf({ all: kinds }: FaultKinds, keys = NO_KEYS): typeof scenarioSchema {
  return scenarioSchema
    .extend({
      workload: workloadField(keys.workload),
      finally: finallyField(keys.finally),
      faults: faultsField(createFaultSchema(kinds)),
      plan: planField(planSchema.extend({ kinds: drawnKindsSchema(kinds) })),
    })
    .meta(scenarioSchema.meta() ?? {});
}

/** Everything that one scenario can name. `catalog` creates it, and declares the parts that come from packs. */
export interface Catalog {
  readonly faultKinds: FaultKinds;
  readonly code: ProjectCode;
}

/** A scenario as written: durations in text. Plain JSON. */
export type ScenarioInput = z.input<typeof scenarioSchema>;
/** A scenario with every default and every time in integer µs. */
export type Scenario = ParsedScenario & ResolvedParts;
export type ParsedScenario = Omit<z.output<typeof scenarioSchema>, "duration">;

/** The parts of a scenario that loading works out. `nodes.ts` declares one more. */
export interface ResolvedParts {
  /** End of the run; for an open-ended one, its limit. */
  duration: number;
  /** True if the scenario has no `duration`, and ends after its workloads and `finally`. */
  isOpenEnded: boolean;
  /** The meaning of its names. Runs read nothing else of the project's or the packs' code. */
  catalog: Catalog;
}

export type ExpectSpec = Scenario["expect"][number];
export type FaultInput = z.input<typeof faultSchema>;

/** One setting of a variant, as reports show it. */
export interface ShownSetting {
  readonly name: string;
  readonly value: string;
}

/** Says which combination of a matrix a scenario is. */
export interface VariantFacts {
  /** As `--variant` takes it: `electionTimeout=300ms`. */
  readonly name: string;
  /** The name of the scenario with the matrix. */
  readonly of: string;
  /** The description of that scenario, if it has one. */
  readonly about?: string;
  readonly settings: readonly ShownSetting[];
}

/** A scenario that was checked: what runs (`scenario`) and what is stored and read back (`input`). */
export interface LoadedScenario {
  readonly scenario: Scenario;
  readonly input: ScenarioInput;
  readonly source?: {
    readonly path: string;
    readonly sha256: string;
    /** Rules asked for in place of the file's own, as `--checks` writes them. */
    readonly checks?: string;
    /** Set if `--strict` made it strict. */
    readonly strict?: true;
    /** Of a variant of the file's matrix: its name, as `--variant` takes it. */
    readonly variant?: string;
  };
  /** @internal The key `matrix`, which `input` lacks. */
  readonly matrix?: NonNullable<ScenarioInput["matrix"]> | undefined;
  /** @internal Set for a variant of a matrix. */
  readonly variant?: VariantFacts;
  /** Warnings for people about unusual but valid input. */
  readonly warnings: readonly string[];
}
