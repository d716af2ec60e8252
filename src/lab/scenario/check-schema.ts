import { z } from "zod";
import { ISOLATION_LEVELS, type IsolationLevel } from "../../history/isolation-levels.ts";
import { durationSchema } from "../../sim/faults/units.ts";
import type { Micros } from "../../trace/record.ts";
import type { OnceRule } from "../../trace/calls/once-rule.ts";
import { AT_MOST_ONCE, ONCE_ABOUT, onceFields, readOnceRule, type OnceRuleInput } from "./once-schema.ts";
import type { RhythmRule } from "../../trace/calls/rhythm-rule.ts";
import { KEEPS_COMING, rhythmSchema, type RhythmRuleInput } from "./rhythm-schema.ts";
import {
  isStateRuleKind,
  parseRuleText,
  STATE_RULES,
  stateRuleSchema,
  type StateRuleInput,
  type StateRuleKind,
  type ValueRuleInput,
  type ValueRuleKind,
  type WrittenStateRule,
} from "./state-rule-schema.ts";
import type { LeadsRule } from "../../trace/calls/leads-rule.ts";
import { LEADS_TO, leadsSchema, type LeadsRuleInput } from "./leads-schema.ts";
import { LIST_RULES, listRuleFields, type ListRuleName, type ListRuleOptions } from "./list-rules.ts";

const BOUND_FORM = "a duration with a unit, such as 10s, or a count";
const BOUND_ABOUT = "Time limit or count above which the rule fails.";

const optionsSchema = z.strictObject({
  bound: z
    .union([durationSchema(), z.int().min(0)], { error: BOUND_FORM })
    .optional()
    .describe(BOUND_ABOUT),
});

type Options = z.input<typeof optionsSchema>;

export interface LevelOptions {
  readonly level?: IsolationLevel | undefined;
}

/** Rules by their names, each with its options; those about states with their arguments. */
type EntryInput = {
  readonly [Kind in StateRuleKind]?: Kind extends ValueRuleKind ? ValueRuleInput : StateRuleInput;
} & {
  readonly [checker: string]:
    | ValueRuleInput
    | Options
    | OnceRuleInput
    | RhythmRuleInput
    | LeadsRuleInput
    | ListRuleOptions
    | LevelOptions
    | StateRuleInput
    | undefined;
};
type Entry = Readonly<
  Record<
    string,
    | ({ readonly bound?: Micros | undefined } & ListRuleOptions & LevelOptions)
    | WrittenStateRule
    | OnceRule
    | RhythmRule
    | LeadsRule
  >
>;

/** Without its own keys, the name means a project's rule that is called so. */
const onceSchema = z
  .strictObject({
    bound: z
      .union([durationSchema().transform((duration) => ({ duration })), z.int().min(0)], { error: BOUND_FORM })
      .optional()
      .describe(BOUND_ABOUT),
    ...onceFields,
  })
  .transform(({ bound, ...own }, context) => {
    if (Object.keys(own).length === 0)
      return bound === undefined ? {} : { bound: typeof bound === "number" ? bound : bound.duration };
    if (bound === undefined) return readOnceRule(own, context);
    if (typeof bound === "number" && bound > 0) return { ...readOnceRule(own, context), effectsMax: bound };
    const message = "the number of effects that one key may have, which is 1 or more";
    context.addIssue({ code: "custom", message, path: ["bound"] });
    return z.NEVER;
  })
  .describe(ONCE_ABOUT);

const listRuleSchema = (name: ListRuleName): z.ZodType =>
  optionsSchema.extend(listRuleFields).optional().describe(LIST_RULES[name].rule);

const levelSchema = z
  .enum(ISOLATION_LEVELS)
  .describe("The isolation level that the transactions must have; default serializable.");
const isolationSchema = z
  .union([levelSchema.transform((level) => ({ level })), optionsSchema.extend({ level: levelSchema.optional() })])
  .describe("The transactions of `list-append` show no anomaly that this level forbids.");

const kinds = Object.keys(STATE_RULES) as StateRuleKind[];
const entrySchema = z
  .object(Object.fromEntries(kinds.map((kind) => [kind, stateRuleSchema(kind).optional()])))
  .extend({ [AT_MOST_ONCE]: onceSchema.optional(), [KEEPS_COMING]: rhythmSchema.optional() })
  .extend({ [LEADS_TO]: leadsSchema.optional() })
  .extend({ serializable: listRuleSchema("serializable"), atomic: listRuleSchema("atomic") })
  .extend({ isolation: isolationSchema.optional() })
  .catchall(optionsSchema);

/** `at-most-one lock=held` is `{ at-most-one: { lock: held } }`; any other text is a checker's name. */
const textSchema = z
  .string({ error: 'the name of a checker, { name: { bound: "10s" } }' })
  .meta({ offers: "check" })
  .transform((text, context): string | Entry => {
    const rule = parseRuleText(text);
    if (rule === undefined) return text;
    const parsed = stateRuleSchema(rule.kind).safeParse(rule.input);
    if (parsed.success) return { [rule.kind]: parsed.data };
    for (const { path, message } of parsed.error.issues)
      context.addIssue({ code: "custom", message: path.length === 0 ? message : `${path.join(".")}: ${message}` });
    return z.NEVER;
  });

export const checkSchema = z.union([textSchema, entrySchema]) as unknown as z.ZodType<
  string | Entry,
  string | EntryInput
>;

/** The rules about states that an entry of `checks` holds, checked. */
export function stateRulesOf(entry: string | Entry): WrittenStateRule[] {
  return typeof entry === "string" ? [] : Object.values(entry).filter((options) => "kind" in options);
}

export function onceRulesOf(entry: string | Entry): OnceRule[] {
  return typeof entry === "string" ? [] : Object.values(entry).filter((options) => "by" in options);
}

export function rhythmRulesOf(entry: string | Entry): RhythmRule[] {
  return typeof entry === "string" ? [] : Object.values(entry).filter((options) => "every" in options);
}

export function leadsRulesOf(entry: string | Entry): LeadsRule[] {
  return typeof entry === "string" ? [] : Object.values(entry).filter((options) => "endings" in options);
}

/** Names of the verdicts that an entry of `checks` asks for, as it is written. */
export function verdictsOf(entry: unknown): string[] {
  const parsed = checkSchema.safeParse(entry);
  if (!parsed.success) return [];
  if (typeof parsed.data === "string") return [parsed.data];
  return Object.entries(parsed.data).map(([name, options]) => ("name" in options ? options.name : name));
}

/** True if an entry is a single rule that the scenario writes itself: about states or about calls. */
export function isStateRule(entry: string | EntryInput): boolean {
  if (typeof entry === "string") return parseRuleText(entry) !== undefined;
  return Object.keys(entry).every(
    (name) => isStateRuleKind(name) || [AT_MOST_ONCE, KEEPS_COMING, LEADS_TO].includes(name),
  );
}
