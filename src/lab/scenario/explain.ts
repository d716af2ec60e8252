import { inspect } from "node:util";
import type { z } from "zod";
import { nearestDuration } from "../../sim/faults/units.ts";
import { nearest } from "../../text/nearest.ts";
import { MASK, maskSecrets } from "../../text/secrets/masks.ts";
import { isSecretName, isSecretVariable } from "../../text/secrets/names.ts";
import { pathText, valueAt, type Path, type Problem } from "./problems.ts";
import { alternativesAt, fieldsAt } from "./schema-walk.ts";
import { listSimilar } from "./unknown-name.ts";

type Issue = z.core.$ZodIssue;

/** Our key for a key of Compose or Kubernetes that looks nothing like it. */
const KEYS_OF_OTHER_TOOLS: ReadonlyMap<string, string> = new Map([
  ["from", "links"],
  ["to", "links"],
  ["replicas", "count"],
  ["instances", "count"],
  ["scale", "count"],
  ["environment", "env"],
  ["depends_on", "after"],
  ["dependsOn", "after"],
  ["healthcheck", "ready"],
  ["readinessProbe", "ready"],
  ["working_dir", "cwd"],
  ["workingDir", "cwd"],
]);

export interface Explained {
  readonly input: unknown;
  readonly schema: z.ZodType;
  /** Words for a place. Default `"faults[0].at"`, and "the scenario" for the whole. */
  readonly nameOf?: (path: Path) => string;
}

/** Turns what zod found into problems a person can act on. */
export function explainIssues(issues: readonly Issue[], { input, schema, nameOf = placeOf }: Explained): Problem[] {
  return issues.flatMap((issue) => explainIssue(issue, [], { input, schema, nameOf }));
}

function explainIssue(issue: Issue, base: Path, explained: Required<Explained>): Problem[] {
  const { input, schema, nameOf } = explained;
  const path: Path = [...base, ...issue.path.map((part) => (typeof part === "symbol" ? String(part) : part))];
  const value = valueAt(input, path);
  const name = nameOf(path);
  const got = showAt(path, value);
  const near = (known: readonly string[]): string | undefined =>
    typeof value === "string" ? nearest(value, known) : undefined;
  switch (issue.code) {
    case "unrecognized_keys": {
      const known = fieldsAt(schema, path, input);
      return issue.keys.map((key): Problem => {
        if (known.includes(key)) {
          const others = Object.keys(value as object).filter((other) => !issue.keys.includes(other));
          const message = `${name} cannot have "${key}" beside ${others.map((other) => `"${other}"`).join(" and ")}.`;
          return { code: "SCENARIO_UNKNOWN_KEY", path: [...path, key], message, expected: "only one of them" };
        }
        const message = `${name} has an unknown key "${key}".`;
        const ours = known.find((own) => KEYS_OF_OTHER_TOOLS.get(key) === own);
        const facts = {
          expected: oneOf(listSimilar(known, ours)),
          got: `"${key}"`,
          nearest: ours ?? nearest(key, known),
        };
        return { code: "SCENARIO_UNKNOWN_KEY", path: [...path, key], message, ...facts };
      });
    }
    case "invalid_union": {
      if (issue.errors.length > 0) return explainUnion(issue, path, explained);
      const options = discriminatorOptions(issue);
      const expected = oneOf(listSimilar(options, value));
      if (value === undefined) return [missing(path, expected, nameOf)];
      const message = `${name} is not a known ${String(path.at(-1))}.`;
      return [{ code: "SCENARIO_UNKNOWN_KIND", path, message, expected, got, nearest: near(options) }];
    }
    case "invalid_value": {
      const options = issue.values.map(String);
      const expected = oneOf(options);
      if (value === undefined) return [missing(path, expected, nameOf)];
      if (typeof value === "string" && options.includes(value))
        return [{ code: "SCENARIO_VALUE", path, message: `${name} must be written without quotes.`, expected, got }];
      const message = `${name} is not one of the known values.`;
      return [{ code: "SCENARIO_VALUE", path, message, expected, got, nearest: near(options) }];
    }
    case "invalid_type": {
      const expected = issue.message.startsWith("Invalid input") ? withArticle(issue.expected) : issue.message;
      if (value === undefined) return [missing(path, expected, nameOf)];
      const code = codeOfUnit(expected);
      if (code !== undefined && typeof value === "number") {
        const written = code === "SCENARIO_DURATION" ? `${String(value)}ms` : undefined;
        return [{ code, path, message: `${name} has no unit.`, expected, got, nearest: written }];
      }
      // `90%` or "90" where 90 belongs.
      const number = expected === "a number" && typeof value === "string" ? /^\d+/.exec(value) : null;
      const wanted = number === null ? expected : `${expected}, such as ${number[0]}`;
      return [{ code: "SCENARIO_TYPE", path, message: `${name} has the wrong type.`, expected: wanted, got }];
    }
    case "custom": {
      const given: unknown = issue.params?.["code"];
      const code = typeof given === "string" ? given : "SCENARIO_VALUE";
      const written = code === "SCENARIO_DURATION" && typeof value === "string" ? nearestDuration(value) : undefined;
      return [{ code, path, message: `${name} is invalid.`, expected: issue.message, got, nearest: written }];
    }
    case "invalid_format": {
      const isPlain = issue.message.startsWith("Invalid");
      const expected = isPlain ? `text that matches ${issue.pattern ?? issue.format}` : issue.message;
      return [{ code: "SCENARIO_VALUE", path, message: `${name} is invalid.`, expected, got }];
    }
    case "too_small": {
      const expected = `at least ${String(issue.minimum)}`;
      return [{ code: "SCENARIO_RANGE", path, message: `${name} is too small.`, expected, got }];
    }
    case "too_big": {
      const expected = `at most ${String(issue.maximum)}`;
      return [{ code: "SCENARIO_RANGE", path, message: `${name} is too large.`, expected, got }];
    }
    default:
      return [{ code: "SCENARIO_VALUE", path, message: `${name}: ${issue.message}.`, got }];
  }
}

/** Code of the complaint about a bare number where a unit belongs. */
function codeOfUnit(expected: string): string | undefined {
  if (expected.startsWith("a duration")) return "SCENARIO_DURATION";
  if (expected.startsWith("a rate")) return "SCENARIO_RATE";
  return expected.startsWith("a share") ? "SCENARIO_SHARE" : undefined;
}

/** Of several ways in which a value could have been right, explains the one its writer most likely meant. */
function explainUnion(
  issue: Extract<Issue, { code: "invalid_union" }>,
  path: Path,
  explained: Required<Explained>,
): Problem[] {
  const { input, schema, nameOf } = explained;
  const value = valueAt(input, path);
  const alternatives = (): string => {
    if (!issue.message.startsWith("Invalid input")) return issue.message;
    const shapes = alternativesAt(schema, path, input);
    const told = (issue.errors as Issue[][]).map((branch, i) => shapes[i] ?? expectedOf(branch[0]));
    return [...new Set(told)].join(", or ");
  };
  if (value === undefined) return [missing(path, alternatives(), nameOf)];
  const branches = (issue.errors as Issue[][]).filter(
    (branch) => !branch.some((found) => found.path.length === 0 && found.code === "invalid_type"),
  );
  const best = branches.toSorted((a, b) => score(b) - score(a) || a.length - b.length)[0];
  if (best === undefined || (typeof value !== "object" && !issue.message.startsWith("Invalid input"))) {
    const message = `${nameOf(path)} is invalid.`;
    return [{ code: "SCENARIO_TYPE", path, message, expected: alternatives(), got: showAt(path, value) }];
  }
  // If no branch knows any of its keys, it has a typo, and lacks no key of one branch or another.
  const keys = typeof value === "object" && value !== null ? Object.keys(value) : [];
  const known = keys.length === 0 ? [] : fieldsAt(schema, path, input);
  const isTypo = keys.length > 0 && keys.every((key) => !known.includes(key) && nearest(key, known) !== undefined);
  const shown = isTypo ? best.filter(({ code }) => code === "unrecognized_keys") : [];
  return (shown.length > 0 ? shown : best).flatMap((found) => explainIssue(found, path, explained));
}

/** Deeper findings mean that more of the branch matched; keys it does not know mean that it was another branch. */
function score(branch: readonly Issue[]): number {
  const depth = Math.max(...branch.map((issue) => issue.path.length));
  const strangers = branch.reduce(
    (sum, issue) => sum + (issue.code === "unrecognized_keys" && issue.path.length === 0 ? issue.keys.length : 0),
    0,
  );
  return depth - 3 * strangers;
}

function expectedOf(issue: Issue | undefined): string {
  if (issue === undefined) return "another value";
  if (issue.code === "invalid_type" && issue.message.startsWith("Invalid input")) return withArticle(issue.expected);
  if (issue.code === "invalid_value") return oneOf(issue.values.map(String));
  return issue.message;
}

function discriminatorOptions(issue: Issue): string[] {
  const options = (issue as { options?: readonly unknown[] }).options ?? [];
  return options.map(String);
}

function missing(path: Path, expected: string, nameOf: (path: Path) => string): Problem {
  const owner = path.slice(0, -1);
  const message = `${nameOf(owner)} is missing the required key "${String(path.at(-1))}".`;
  return { code: "SCENARIO_MISSING_KEY", path: owner, message, expected };
}

function placeOf(path: Path): string {
  return path.length === 0 ? "the scenario" : `"${pathText(path)}"`;
}

export function oneOf(names: readonly string[]): string {
  if (names.length === 0) return "nothing here";
  if (names.length === 1) return names[0] as string;
  return `one of ${names.join(", ")}`;
}

/** A message does not repeat a secret. */
function showAt(path: Path, value: unknown): string {
  const name = String(path.at(-1));
  const isSecret = path.includes("env") ? isSecretVariable(name) : isSecretName(name);
  return isSecret && value !== undefined && value !== null && value !== "" ? MASK : maskSecrets(show(value));
}

export function show(value: unknown): string {
  if (value === undefined) return "nothing";
  const text = jsonOf(value) ?? inspect(value, { depth: 1, breakLength: Infinity });
  return text.length > 80 ? `${text.slice(0, 77)}…` : text;
}

/** `undefined` for values that only code can write: a function, a symbol, a bigint, or an object that holds itself. */
function jsonOf(value: unknown): string | undefined {
  try {
    return JSON.stringify(value);
  } catch {
    return undefined;
  }
}

function withArticle(noun: string): string {
  if (noun === "boolean") return "true or false";
  return `${/^[aeiou]/.test(noun) ? "an" : "a"} ${noun}`;
}
