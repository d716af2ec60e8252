import { z } from "zod";
import { isNamedVariable, type Observe, observedState, observeProblems } from "../../sim/node/loader/observe.ts";
import type { KnownStates } from "./state-words.ts";

const PATTERN = "a pattern, a list of them, { json: FIELD }, { variable: PATH } or { expression: CODE }";

const packageSchema = z
  .string()
  .optional()
  .describe("Package whose closures and private fields the path leads through.");

const patternSchema = z.union(
  [
    z.string(),
    z.array(z.string()).min(1),
    z.strictObject({ json: z.string().min(1).describe("Field of a line of JSON that holds the value: user.role.") }),
    z.strictObject({
      variable: z.string().min(1).describe("Variable of a Node.js program, or a field below one: state.term."),
      package: packageSchema,
    }),
    z.strictObject({
      expression: z.string().min(1).describe("Computed from variables and clocks: performance.now() < leadsUntil."),
      package: packageSchema,
    }),
  ],
  { error: PATTERN },
);

/** `observe` of nodes: states by name, each with how it is read off a variable, or off the lines that a program prints. */
export const observeSchema = z.record(z.string(), patternSchema).superRefine((observe, context) => {
  for (const { name, expected: message } of observeProblems(observe))
    context.addIssue({ code: "custom", path: [name], message, params: { code: "SCENARIO_OBSERVE" } });
});

/** States that patterns can give, for those who name one. */
export function observedStates(observe: Observe): KnownStates {
  const known = new Map<string, readonly string[] | "any">();
  for (const [name, pattern] of Object.entries(observe)) {
    const { key, value } = observedState(name);
    const family = key.replace(/>.*$/, ">");
    const values = value === undefined ? valuesIn(key, pattern) : [value];
    const before = known.get(family) ?? [];
    known.set(family, before === "any" || values === "any" ? "any" : [...before, ...values]);
  }
  return Object.fromEntries(known);
}

/** `(leader|follower)` gives these two, any other group any text. */
function valuesIn(key: string, pattern: Observe[string]): readonly string[] | "any" {
  if (isNamedVariable(pattern) || (typeof pattern === "object" && "json" in pattern)) return "any";
  const values = [pattern].flat().map((one) => {
    const source = typeof one === "string" ? one : one.source;
    const [family = key] = key.split(">");
    const isNamed = source.includes(`(?<${family}>`);
    // The first group may fill a placeholder.
    if (!isNamed && key.includes("{")) return undefined;
    const own = isNamed ? source.split(`(?<${family}>`)[1] : /(?<!\\)\((?:\?<\w+>|(?!\?))(.*)/s.exec(source)?.[1];
    return /^([\w -]+(?:\|[\w -]+)*)\)(?![?*{])/.exec(own ?? "")?.[1]?.split("|");
  });
  return values.includes(undefined) ? "any" : values.flatMap((one) => one ?? []);
}
