import { z } from "zod";
import { durationSchema } from "../../sim/faults/units.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration } from "../../text/units.ts";
import { stateValuesSchema, whoSchema, type StateValues } from "./state-words.ts";
import { parseMoment } from "./targets.ts";

/** A rule about states as it is written: `{ lock: held }`, `{ role: leader, within: 5s, after: cut.stop }`. */
export interface StateRuleInput {
  readonly of?: string | readonly string[];
  readonly node?: string;
  readonly "some-of"?: string | readonly string[];
  readonly "all-of"?: string | readonly string[];
  readonly within?: string;
  readonly after?: string;
  readonly fresh?: StateValues;
  readonly lasting?: string;
  readonly per?: string;
  readonly survives?: "kill" | "crash";
  readonly state?: Readonly<Record<string, StateValues>>;
  /** Every other key is a state's. */
  readonly [state: string]: StateValues | Readonly<Record<string, StateValues>> | undefined;
}

/** A rule about the values of one state: its name, or `{ state: term, of: [n1, n2] }`. */
export type ValueRuleInput =
  | string
  | {
      readonly state: string;
      readonly of?: string | readonly string[];
      /** For `nodes-converge` and `survives-restart`. */ readonly within?: string;
      /** Only for `nodes-converge`. */ readonly among?: Readonly<Record<string, StateValues>>;
    };

/** Start of a rule's time limit: start or end of a fault, the end of `all` faults, or a state that a node enters. */
export type WrittenBeginning =
  | { readonly fault: string; readonly phase: "start" | "stop" }
  | { readonly key: string; readonly value: string };

/** A rule about states, checked, its times in µs. */
export interface WrittenStateRule {
  readonly kind: StateRuleKind;
  /** Name of the verdict, which is also a valid entry of `checks`: `at-most-one lock=held`. */
  readonly name: string;
  readonly wanted: Readonly<Record<string, readonly string[]>>;
  readonly who?: { readonly word: "of" | "node" | "some-of" | "all-of"; readonly targets: readonly string[] };
  readonly within?: Micros;
  readonly after?: WrittenBeginning;
  readonly fresh?: true;
  readonly lasting?: Micros;
  readonly per?: string;
  readonly survives?: "kill" | "crash";
  readonly among?: { readonly key: string; readonly values: readonly string[] };
}

const BEGINNING =
  '"<fault>.start", "<fault>.stop", "all.stop" for the end of all faults, or a state, such as "job=taken"';

const beginning = z.string({ error: BEGINNING }).transform((text, context): WrittenBeginning => {
  const equals = text.indexOf("=");
  if (equals > 0) return { key: text.slice(0, equals), value: text.slice(equals + 1) };
  const moment = parseMoment(text);
  if (moment !== undefined && text !== "all.start") return moment;
  context.addIssue({ code: "custom", message: BEGINNING });
  return z.NEVER;
});

const A_STATE = "a state, such as { lock: held }";

/** Words allowed beside states, in the order of a rule's name. */
const WORDS = {
  of: whoSchema.describe("The nodes that the rule compares; default all nodes."),
  node: z.string({ error: "a node" }).describe("The one node to check; default every node that records the state."),
  "some-of": whoSchema.describe("At least one of these nodes is in the state."),
  "all-of": whoSchema.describe("All of these nodes are in the state at the same moment."),
  within: durationSchema({ min: 1 }).describe("Time limit for reaching the state."),
  after: beginning.describe(`Event that starts the time limit: ${BEGINNING}.`),
  fresh: stateValuesSchema.describe(
    "With `after`: a state that was reached before the event does not count, and must be printed or recorded again.",
  ),
  lasting: durationSchema({ min: 1 }).describe("Tolerates violations that are shorter than this."),
  per: stateValuesSchema.describe(
    "Another state, such as term. No two nodes enter the state with the same value of that one, however long apart.",
  ),
  survives: z
    .enum(["kill", "crash"])
    .describe("Keeps the state after its process has ended (kill), or also after a power loss (crash)."),
  state: z
    .record(z.string(), stateValuesSchema)
    .describe("States whose names would be mistaken for one of these options."),
};
type Word = keyof typeof WORDS;
/** Keys that are no states. */
export const STATE_RULE_WORDS = Object.keys(WORDS);
const WHO = ["of", "node", "some-of", "all-of"] as const satisfies readonly Word[];

/** The rules about states: what each asks for, and the words it takes. */
export const STATE_RULES = {
  "at-most-one": {
    about: "At no time are two nodes in this state.",
    words: ["of", "per", "lasting", "survives", "state"],
  },
  always: {
    about:
      "Every node that records this state is in it at all times. With `node`, `some-of` or `all-of`, only those nodes count.",
    words: ["node", "some-of", "all-of", "survives", "state"],
  },
  eventually: {
    about:
      "Whenever no node is in this state, some node enters it within the time limit. With `after`, the time limit starts at each such event instead.",
    words: ["within", "after", "fresh", "node", "some-of", "all-of", "survives", "state"],
  },
  never: {
    about: "No node is ever in this state. With `node`, `some-of` or `all-of`, only those nodes count.",
    words: ["node", "some-of", "all-of", "lasting", "survives", "state"],
  },
  "never-decreases": {
    about: "The number in this state never falls at a node, not even across a restart.",
    words: ["of"],
  },
  "nodes-agree": {
    about: "Each key of this state, such as `entry>7`, only ever has one value, at whichever node.",
    words: ["of"],
  },
  "nodes-converge": {
    about:
      "Within the time limit after the faults and the writes have ended, all nodes have the same value of this state, whichever it is.",
    words: ["of", "within"],
  },
  "survives-restart": {
    about:
      "After a restart, the first value of this state is the one that the node had before. With `within`, it may come back during that time.",
    words: ["of", "within"],
  },
} as const satisfies Readonly<Record<string, { readonly about: string; readonly words: readonly Word[] }>>;
export type StateRuleKind = keyof typeof STATE_RULES;

export function isStateRuleKind(name: string): name is StateRuleKind {
  return Object.hasOwn(STATE_RULES, name);
}

const VALUE_RULES = ["never-decreases", "nodes-agree", "nodes-converge", "survives-restart"] as const;
export type ValueRuleKind = (typeof VALUE_RULES)[number];

/** True for a rule that names one state and judges its values, such as `never-decreases: term`. */
export function isValueRule(kind: string): kind is ValueRuleKind {
  return VALUE_RULES.some((one) => one === kind);
}

/** Default `within` of `nodes-converge`. */
const CONVERGENCE: Micros = 10_000_000;

const NO_WINDOW = "no time window, because the rule applies during the whole run; for a window, use expect";
const OF = "no such key; of lists the nodes of which at most one may be in the state";
/** Where to say what a rule does not take. */
const INSTEAD: Readonly<Partial<Record<Word, string>>> = {
  of: "no such key; node, some-of and all-of select nodes",
  node: OF,
  "some-of": OF,
  "all-of": OF,
  within: NO_WINDOW,
  after: NO_WINDOW,
  lasting: "no such key; for states that must last, use expect",
};

/** Schema of a rule's arguments. */
export function stateRuleSchema(kind: StateRuleKind): z.ZodType<WrittenStateRule, StateRuleInput> {
  if (isValueRule(kind)) return valueRuleSchema(kind);
  const taken: readonly string[] = STATE_RULES[kind].words;
  const fields = Object.entries(WORDS).map(([word, schema]: [string, z.ZodType]) => {
    // Programs may have a state of this name.
    if (!taken.includes(word) && word !== "fresh" && word !== "per")
      return [word, z.never({ error: INSTEAD[word as Word] ?? "nothing here" }).optional()];
    return [word, word === "within" ? schema : schema.optional()];
  });
  const schema = z
    .object(Object.fromEntries(fields) as Record<string, z.ZodType>, { error: A_STATE })
    .catchall(stateValuesSchema)
    .transform((written, context) => readRule(kind, written as Written, context))
    .describe(STATE_RULES[kind].about);
  return schema as unknown as z.ZodType<WrittenStateRule, StateRuleInput>;
}

const A_NAME = "the name of a state, such as term, or { state: term, of: [n1, n2] }";
const nameSchema = z.string({ error: A_NAME }).regex(/^[\w.-]+(>[\w.-]+)?$/, { error: A_NAME });

const AMONG = "one state with its values, such as { role: [primary, backup] }";
const amongSchema = z
  .record(z.string(), stateValuesSchema, { error: AMONG })
  .refine((states) => Object.keys(states).length === 1, { error: AMONG })
  .describe(
    "Compares only the nodes that are in this state. For `version>2`, `role` means `role>2` where a node has that.",
  );

function valueRuleSchema(kind: StateRuleKind): z.ZodType<WrittenStateRule, StateRuleInput> {
  const hasLimit = kind === "nodes-converge";
  const fields = { state: nameSchema.describe("The name of the state."), of: WORDS.of.optional() };
  const within = WORDS.within
    .optional()
    .describe(`Time limit for reaching one value; default ${formatDuration(CONVERGENCE)}.`);
  const ofRestart = kind === "survives-restart" && {
    within: WORDS.within.optional().describe("Time after the start in which the value may come back."),
  };
  const whole = z.strictObject(
    hasLimit ? { ...fields, within, among: amongSchema.optional() } : { ...fields, ...ofRestart },
  );
  const schema = z
    .union([nameSchema, whole], { error: A_NAME })
    .transform((written): WrittenStateRule => {
      const given: { state: string } & {
        of?: Written["of"] | undefined;
        within?: Micros | undefined;
        among?: z.output<typeof amongSchema> | undefined;
      } = typeof written === "string" ? { state: written } : written;
      const who = given.of === undefined ? {} : { who: { word: "of" as const, targets: [given.of].flat() } };
      const [among] = Object.entries(given.among ?? {});
      const rule = {
        kind,
        wanted: { [given.state]: [] },
        ...who,
        ...(hasLimit && { within: CONVERGENCE }),
        ...(given.within !== undefined && { within: given.within }),
        ...(among && { among: { key: among[0], values: [among[1]].flat() } }),
      };
      return { ...rule, name: nameOf(rule) };
    })
    .describe(STATE_RULES[kind].about);
  return schema as unknown as z.ZodType<WrittenStateRule, StateRuleInput>;
}

/** Arguments of a rule once each of them is right. */
type Written = { readonly [Key in Word]?: z.output<(typeof WORDS)[Key]> };

function readRule(kind: StateRuleKind, written: Written, context: z.RefinementCtx): WrittenStateRule {
  const { of, node, "some-of": some, "all-of": all, within, after, lasting, survives, state = {}, ...named } = written;
  const { per: other, ...withoutPer } = named;
  const hasStates = Object.keys({ ...withoutPer, ...state }).length > 0;
  const per = kind === "at-most-one" && typeof other === "string" && hasStates ? other : undefined;
  const rest = per === undefined ? named : withoutPer;
  const { fresh, ...others } = rest;
  const isWord =
    kind === "eventually" &&
    (fresh === "true" || fresh === "false") &&
    Object.keys({ ...others, ...state }).length > 0 &&
    after !== undefined;
  const values = { ...((isWord ? others : rest) as typeof state), ...state };
  const wanted = Object.fromEntries(Object.entries(values).map(([key, value]) => [key, [value].flat()]));
  const given = WHO.filter((word) => written[word] !== undefined);
  const [word] = given;
  const complain = (message: string): void => context.addIssue({ code: "custom", message });
  if (Object.keys(wanted).length === 0) complain(A_STATE);
  if (given.length > 1) complain(`one of ${given.join(" and ")}`);
  if (per !== undefined && lasting !== undefined)
    complain("per or lasting, not both; per compares nodes at any two times");
  const who = word === undefined ? {} : { who: { word, targets: [of ?? node ?? some ?? all ?? []].flat() } };
  const rule = {
    kind,
    wanted,
    ...who,
    ...(within === undefined ? {} : { within }),
    ...(after === undefined ? {} : { after }),
    ...(isWord && fresh === "true" ? { fresh: true as const } : {}),
    ...(lasting === undefined ? {} : { lasting }),
    ...(per === undefined ? {} : { per }),
    ...(survives === undefined ? {} : { survives }),
  };
  return { ...rule, name: nameOf(rule) };
}

function nameOf({
  kind,
  wanted,
  who,
  within,
  after,
  fresh,
  lasting,
  per,
  survives,
  among,
}: Omit<WrittenStateRule, "name">): string {
  const begins = after === undefined || !("key" in after) ? after : `${after.key}=${after.value}`;
  return [
    kind,
    ...Object.entries(wanted).map(([key, values]) => (isValueRule(kind) ? key : `${key}=${values.join("|")}`)),
    among === undefined ? "" : `among=${among.key}:${among.values.join("|")}`,
    per === undefined ? "" : `per=${per}`,
    who === undefined ? "" : `${who.word}=${who.targets.join("|")}`,
    within === undefined ? "" : `within=${formatDuration(within)}`,
    begins === undefined ? "" : `after=${typeof begins === "string" ? begins : `${begins.fault}.${begins.phase}`}`,
    fresh === undefined ? "" : "fresh=true",
    lasting === undefined ? "" : `lasting=${formatDuration(lasting)}`,
    survives === undefined ? "" : `survives=${survives}`,
  ]
    .filter((part) => part !== "")
    .join(" ");
}

/** Reads a rule in one text, as its name is: `at-most-one lock=held`. `undefined` for what begins otherwise. */
export function parseRuleText(
  text: string,
): { readonly kind: StateRuleKind; readonly input: StateRuleInput } | undefined {
  const [kind = "", ...parts] = text.trim().split(/\s+/);
  if (!isStateRuleKind(kind)) return undefined;
  // Without a state, such a name may be that of a project's own rule.
  if (isValueRule(kind) && parts.length === 0) return undefined;
  const entries = parts.map((part) => {
    const equals = part.indexOf("=");
    if (isValueRule(kind) && equals < 0) return ["state", part];
    const value = part.slice(equals + 1);
    const [, among, values = ""] = /^among=([^:]+):(.*)$/.exec(part) ?? [];
    if (isValueRule(kind) && among !== undefined) return ["among", { [among]: values.split("|") }];
    return equals < 1 ? [part, ""] : [part.slice(0, equals), value.includes("|") ? value.split("|") : value];
  });
  return { kind, input: Object.fromEntries(entries) as StateRuleInput };
}
