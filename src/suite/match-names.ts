import { ScenarioError } from "../lab/scenario/problems.ts";
import { nearest } from "../text/nearest.ts";

const MATCHES_SHOWN = 12;

/**
 * The tests whose name a pattern matches; all without one.
 *
 * @param pattern  A regular expression, which need not match the whole name.
 * @param listNames  Gives the names of a test, the full one first; `undefined` if any pattern matches it.
 * @throws {ScenarioError} `GREP` when it is none, or matches nothing: a run of no scenarios would pass.
 */
export function matchNames<Test>(
  tests: readonly Test[],
  pattern: string | undefined,
  listNames: (test: Test) => readonly string[] | undefined,
): readonly Test[] {
  if (pattern === undefined) return tests;
  const problem = { code: "GREP", file: "--grep" };
  let expression: RegExp;
  try {
    expression = new RegExp(pattern, "u");
  } catch (error) {
    throw new ScenarioError({ ...problem, message: (error as SyntaxError).message, expected: "a regular expression" });
  }
  const found = tests.filter(
    (test) => listNames(test)?.some((name) => name === pattern || expression.test(name)) ?? true,
  );
  if (found.length > 0) return found;
  const names = tests.flatMap((test) => listNames(test)?.[0] ?? []);
  const near = nearest(
    pattern,
    tests.flatMap((test) => listNames(test) ?? []),
  );
  throw new ScenarioError({
    ...problem,
    message: "No scenario name matches.",
    expected: `a pattern that matches one of ${names.slice(0, MATCHES_SHOWN).join(", ")}${names.length > MATCHES_SHOWN ? ", … (faultline list prints them all)" : ""}`,
    got: JSON.stringify(pattern),
    ...(near === undefined ? {} : { nearest: near }),
  });
}
