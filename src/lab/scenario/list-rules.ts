// The rules `serializable` and `atomic`, which compare runs of a workload's list of requests, and the steps that show their findings.
import { z } from "zod";
import { callPatternSchema } from "../../sim/faults/trigger.ts";
import { durationSchema } from "../../sim/faults/units.ts";
import { formatMilliseconds } from "../../text/units.ts";

export const LIST_RULES = {
  serializable: {
    title: "Concurrent requests are serializable",
    rule: "Two requests that are sent at once leave the data and the effects of one of their two orders.",
  },
  atomic: {
    title: "Interrupted requests are atomic",
    rule: "A request that a fault interrupts, and that its client repeats, has happened as a whole or not at all.",
  },
} as const;
export type ListRuleName = keyof typeof LIST_RULES;

export function isListRule(name: string): name is ListRuleName {
  return Object.hasOwn(LIST_RULES, name);
}

export const LIST_DEFAULTS = {
  /** The limit of pairs grows with the list, and not with its square. */
  pairs: 120,
  pairsPerStep: 2,
  restMs: 1_000,
  patienceMs: 250,
  waitMs: 5,
};

const names = z.array(z.string().min(1), { error: "a list, such as [orders.updated_by, POST /views]" });

export const listRuleFields = {
  ignore: names.optional().describe("Tables, columns, keys and routes that are not compared. `*` is a wildcard."),
  bookkeeping: names
    .optional()
    .describe("The same, except that a key without its lifetime still counts. Findings have it."),
  recording: z
    .strictObject({
      name: z.string().min(1),
      writing: z.array(z.string()).optional(),
      leftOut: z.array(z.string()).optional(),
      patterns: z.record(z.string(), z.string()).optional(),
      tokenLifetimeMs: z.int().min(1).optional(),
    })
    .optional()
    .describe(
      "Written by `record`. Scenarios with the same `name` are searched as one. `writing` has the routes that wrote in the tests, `leftOut` those that no scenario has, and `patterns` the route of each path. Runs are kept shorter than `tokenLifetimeMs`.",
    ),
  pairs: z
    .int()
    .min(1)
    .optional()
    .describe(
      `Most pairs to try; default ${LIST_DEFAULTS.pairs}, and ${LIST_DEFAULTS.pairsPerStep} more for each step.`,
    ),
};

export type ListRuleOptions = z.output<z.ZodObject<typeof listRuleFields>>;

/** A duration that stays text. */
const durationText = durationSchema().in.superRefine((text, context) => {
  for (const { message } of durationSchema().safeParse(text).error?.issues ?? [])
    context.addIssue({ code: "custom", message, params: { code: "SCENARIO_DURATION" } });
});

const commonFields = {
  nth: z
    .int()
    .min(1)
    .optional()
    .describe("Number of the call among those that match since the request began; default 1."),
  rest: durationText
    .optional()
    .describe(
      `Time after each answer in which the service finishes its work. Default ${formatMilliseconds(LIST_DEFAULTS.restMs)}.`,
    ),
};

/** The zod fields that a step with `overlap` takes beside its two requests. */
export const overlapFields = {
  hold: callPatternSchema
    .optional()
    .describe(
      "The call of the first request before which the second one runs. Without it, both are sent at one moment.",
    ),
  after: callPatternSchema
    .optional()
    .describe("In place of `hold`: the call of the first request whose answer is held."),
  ...commonFields,
  patience: durationText
    .optional()
    .describe(
      `Time for which the second request may take, as for a lock. Default ${formatMilliseconds(LIST_DEFAULTS.patienceMs)}.`,
    ),
  wait: durationText
    .optional()
    .describe(`Time for which the call is still held after that. Default ${formatMilliseconds(LIST_DEFAULTS.waitMs)}.`),
  sameNode: z.boolean().optional().describe("Sends both requests to one node of the group."),
};

/** The zod fields that a step with `interrupt` takes beside its request. */
export const interruptFields = {
  before: callPatternSchema.optional().describe("The call of the request before which the fault is injected."),
  after: callPatternSchema.optional().describe("The call whose answer the fault prevents."),
  by: z.enum(["reset", "kill"]).describe("`reset` breaks the connection of that call, and `kill` ends its caller."),
  ...commonFields,
};

/** The rule that judges a step, if it is one of the two that compare runs. */
export function findStepRule(step: unknown): ListRuleName | undefined {
  if (typeof step !== "object" || step === null) return undefined;
  return "overlap" in step ? "serializable" : "interrupt" in step ? "atomic" : undefined;
}

/** The index of such a step among the `steps` of a workload; −1 if there is none. */
export function findComparedStep({ steps }: Readonly<Record<string, unknown>>): number {
  return Array.isArray(steps) ? steps.findIndex((step) => findStepRule(step) !== undefined) : -1;
}
