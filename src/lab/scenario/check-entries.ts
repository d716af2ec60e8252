import { DURATION_TEXT } from "../../sim/faults/units.ts";
import { formatDuration } from "../../text/units.ts";
import { show } from "./explain.ts";
import { LEADS_SUBJECT, LEADS_TO } from "./leads-schema.ts";
import type { ScenarioInput } from "./model.ts";
import { AT_MOST_ONCE, ONCE_SUBJECT } from "./once-schema.ts";
import { KEEPS_COMING, RHYTHM_SUBJECT } from "./rhythm-schema.ts";
import { valueAt, type Path, type Problem } from "./problems.ts";
import { isStateRuleKind, parseRuleText, STATE_RULES } from "./state-rule-schema.ts";
import { checkName } from "./unknown-name.ts";
import { isListRule, LIST_RULES } from "./list-rules.ts";

/** Checkers, each with the bound that `checks` may set. */
type KnownChecks = ReadonlyMap<string, BoundKind>;

/** The rules about a call or a line, each with an example. */
const SUBJECTS = new Map([
  [AT_MOST_ONCE, ONCE_SUBJECT],
  [KEEPS_COMING, RHYTHM_SUBJECT],
  [LEADS_TO, LEADS_SUBJECT],
]);

/** Finds invalid names in `checks`, and invalid options of known rules. */
export function checkEntries(checks: ScenarioInput["checks"] = "all", known: KnownChecks): Problem[] {
  if (checks === "all") return [];
  return checks.flatMap((check, i) => {
    if (typeof check !== "string")
      return Object.entries(check).flatMap(([name, options = {}]) =>
        checkEntry(name, options, ["checks", i, name], known),
      );
    if (SUBJECTS.has(check)) return checkEntry(check, {}, ["checks", i], known);
    return parseRuleText(check) === undefined
      ? checkName("check", check, ["all", ...namesOf(known)], ["checks", i])
      : [];
  });
}

/** Rules that judge every run. `allowErrors` is their setting. */
const ALWAYS_ON = ["no-uncaught-exception"];

/** Finds names in `skipChecks` that are no built-in rule, or that `checks` asks for. */
export function checkSkipped({ checks = "all", skipChecks = [] }: ScenarioInput, rules: readonly string[]): Problem[] {
  const listed = [checks].flat().flatMap((entry) => (typeof entry === "string" ? entry : Object.keys(entry)));
  return skipChecks.flatMap((name, i): Problem[] => {
    const path = ["skipChecks", i];
    if (ALWAYS_ON.includes(name))
      return [
        {
          code: "SCENARIO_CONTRADICTION",
          path,
          message: `"${name}" cannot be skipped.`,
          expected: "the key allowErrors",
        },
      ];
    if (name === "all" || !listed.includes(name)) return checkName("check", name, rules, path);
    const message = `"${name}" is both in checks and in skipChecks.`;
    return [{ code: "SCENARIO_CONTRADICTION", path, message, expected: "the rule in only one of the two lists" }];
  });
}

function checkEntry(name: string, options: object | string, path: Path, known: KnownChecks): Problem[] {
  // The schema has checked the level of `isolation`.
  if (typeof options === "string" || (name === "isolation" && "level" in options)) return [];
  if (isStateRuleKind(name) || (SUBJECTS.has(name) && ("call" in options || "line" in options))) return [];
  const subject = SUBJECTS.get(name);
  if (subject !== undefined && !known.has(name))
    return [
      {
        code: "SCENARIO_RULE",
        path,
        message: `"${name}" does not name the call or printed line to count.`,
        expected: subject,
      },
    ];
  if (isListRule(name) && !known.has(name))
    return "bound" in options ? checkOptions(name, "none", { bound: options.bound }, path) : [];
  const bound = name === "all" ? "none" : known.get(name);
  return bound === undefined
    ? checkName("check", name, namesOf(known), path)
    : checkOptions(name, bound, options, path);
}

/** Of what is wrong with the arguments of a rule that does not exist, only that it does not: `at-most-on`. */
export function withUnknownChecks(problems: readonly Problem[], known: KnownChecks): Problem[] {
  const told = new Set<string>();
  return problems.flatMap((problem) => {
    const [part, i, name] = problem.path;
    if (part !== "checks" || i === undefined || typeof name !== "string" || name === "all") return [problem];
    const unknown = checkName("check", name, namesOf(known), [part, i, name]);
    if (unknown.length === 0) return [problem];
    const place = `${String(i)} ${name}`;
    if (told.has(place)) return [];
    told.add(place);
    return unknown;
  });
}

function namesOf(known: KnownChecks): string[] {
  return [...known.keys(), ...Object.keys(STATE_RULES), ...SUBJECTS.keys(), ...Object.keys(LIST_RULES)];
}

/** Bound that `checks` accepts for a rule: a duration, a count, or either if the rule does not say. */
export type BoundKind = "duration" | "count" | "any" | "none";

/** Finds invalid options in one entry of `checks`: `{ leader-exists: { bound: 8s } }`. */
export function checkOptions(name: string, bound: BoundKind, options: object, path: Path): Problem[] {
  return Object.entries(options).flatMap(([option, value]): Problem[] => {
    const place = [...path, option];
    if (bound === "none") {
      const message = `"${name}" has no option ${option}.`;
      return [
        { code: "SCENARIO_UNKNOWN_KEY", path: place, message, expected: "its name without options", got: show(option) },
      ];
    }
    const isNumber = typeof value === "number";
    const what = `The ${option} of "${name}"`;
    if (bound === "duration" && isNumber) {
      const message = `${what} has no unit.`;
      const near = `${String(value)}s`;
      return [
        { code: "SCENARIO_DURATION", path: place, message, expected: DURATION_TEXT, got: show(value), nearest: near },
      ];
    }
    if (bound === "count" && !isNumber)
      return [
        {
          code: "SCENARIO_TYPE",
          path: place,
          message: `${what} is not a duration.`,
          expected: "a number",
          got: show(value),
        },
      ];
    return [];
  });
}

/** A scenario made in code, whose bounds may be numbers of µs, as scenario files have it: durations with their unit. */
export function withBoundsInText(raw: unknown, kindOf: (checker: string) => BoundKind | undefined): unknown {
  const checks = valueAt(raw, ["checks"]);
  if (!Array.isArray(checks)) return raw;
  const written = checks.map((entry: unknown) => {
    if (typeof entry !== "object" || entry === null) return entry;
    return Object.fromEntries(
      Object.entries(entry).map(([name, options]: [string, unknown]) => {
        const bound = valueAt(options, ["bound"]);
        const isMicros = kindOf(name) === "duration" && typeof bound === "number" && Number.isSafeInteger(bound);
        return [name, isMicros ? { ...(options as object), bound: formatDuration(bound) } : options];
      }),
    );
  });
  return { ...(raw as object), checks: written };
}
