import { z } from "zod";
import { ENGINE_FAULTS } from "../../sim/faults/registry.ts";
import { windowSchema } from "./explore-schema.ts";

/** Limits for the simultaneous damage of random faults. */
export const BUDGETS = ["minority-down", "quorum-returns", "none"] as const;
export type BudgetName = (typeof BUDGETS)[number];

/** Targets that mean one node; beside them a plan takes names. */
export const SINGLE_ROLES = ["leader", "any-follower", "random(1)"] as const;

const FAULTS_MAX = 50;
const CHOICES_MAX = 1_000;
const COUNT_TEXT = 'a number of faults, such as 3, or a range, such as "1..5"';
const COUNT = /^\s*(\d{1,3})\s*\.\.\s*(\d{1,3})\s*$/;

export interface CountRange {
  readonly min: number;
  readonly max: number;
}

/** `3`, or a range such as `1..5` from `least` on. */
function countSchema(least: 0 | 1) {
  return z
    .union([z.int().min(0).max(FAULTS_MAX), z.string().meta({ pattern: COUNT.source })], {
      error: COUNT_TEXT,
    })
    .transform((value, context): CountRange => {
      const match = typeof value === "string" ? COUNT.exec(value) : [value, value, value];
      const range = { min: Number(match?.[1]), max: Number(match?.[2]) };
      if (value === 0) return range;
      if (match !== null && range.min >= least && range.min <= range.max && range.max <= FAULTS_MAX) return range;
      context.addIssue({
        code: "custom",
        message: `${COUNT_TEXT}, between ${String(least)} and ${String(FAULTS_MAX)}`,
        params: { code: "SCENARIO_PLAN" },
      });
      return z.NEVER;
    });
}

const CHOICES_TEXT = 'a list of values, or a range of integers, such as "3..7"';
export const choicesSchema = z.union(
  [
    z.string().refine((text) => integersOf(text) !== undefined, { error: CHOICES_TEXT }),
    z.array(z.json()).min(1).max(CHOICES_MAX),
  ],
  { error: CHOICES_TEXT },
);

/** Which kinds a plan draws, out of those that are known. */
export function drawnKindsSchema(known: readonly { readonly kind: string }[]) {
  return z
    .array(z.enum(known.map(({ kind }) => kind)))
    .min(1)
    .optional()
    .describe("Kinds of generated faults; default all built-in kinds that a correct program survives.");
}

/** The storms of a scenario. Its written faults remain. */
export const planSchema = z.strictObject({
  kinds: drawnKindsSchema(ENGINE_FAULTS.all),
  targets: z
    .array(
      z.string({ error: "a node, or a role of one node" }).regex(/^(random\(1\)|\w[\w.-]{0,255})$/, {
        error: "a node, such as n1, or a role of one node, such as leader",
      }),
    )
    .min(1)
    .optional()
    .describe(
      `Targets for the faults, each a single node: a name, or one of ${SINGLE_ROLES.join(", ")}. By default, faults hit any node, any link and whole sides of the cluster.`,
    ),
  count: countSchema(1)
    .optional()
    .describe(
      "Number of faults, such as 3 or 1..5, or 0 for a plan that only has `vary`. Those that exceed `budget`, or find no node, are then dropped. By default each storm draws its density.",
    ),
  incidents: countSchema(0)
    .optional()
    .describe(
      "Number of incidents to add; default none. An incident is a leadership transfer, a replaced member, a lost disk, two leaders lost in a row, a restarted lock server, or a power loss of every node.",
    ),
  window: windowSchema
    .optional()
    .describe(
      "Time in which the faults happen. By default they start at 2s, or while clients are active. They leave the last third of the run, at most 20s, for recovery. If neither `duration` nor a workload states an end, the storm chooses it.",
    ),
  stragglers: z
    .boolean()
    .optional()
    .describe(
      "Lets a minority stay cut off after the other faults end, so that the majority must recover before it returns. Default: true unless window is set.",
    ),
  budget: z
    .enum(BUDGETS)
    .optional()
    .describe(
      "Limits the damage at any one time. minority-down keeps a majority of the nodes running. quorum-returns also keeps a majority connected for 10s in every 30s. none sets no limit. Default: quorum-returns for built-in programs. For your own, only members that write no file end one at a time.",
    ),
  vary: z
    .record(z.string(), choicesSchema)
    .optional()
    .describe(
      "Values of the scenario that vary by seed, each a path with a range or a list: `nodes[0].count: 3..7`, or `network.loss: [0%, 1%]`. A chosen object is merged into the settings at its path, and null removes a setting.",
    ),
});

/** A plan with every default, times in µs. */
export type PlanSpec = z.output<typeof planSchema>;

const RANGE = /^\s*(\d{1,6})\s*\.\.\s*(\d{1,6})\s*$/;

/** The integers of `3..7`; `undefined` for anything else, and for more than a scenario can mean. */
export function integersOf(text: string): readonly number[] | undefined {
  const match = RANGE.exec(text);
  if (match === null) return undefined;
  const first = Number(match[1]);
  const count = Number(match[2]) - first + 1;
  if (count < 1 || count > CHOICES_MAX) return undefined;
  return Array.from({ length: count }, (_, i) => first + i);
}
