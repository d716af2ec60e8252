import { editDistance, nearest } from "../../text/nearest.ts";
import type { Path, Problem } from "./problems.ts";

const NAMES_SHOWN = 12;

/** After a typo, a long list of names would bury the suggestion that follows it. */
export function listSimilar(names: readonly string[], got: unknown): readonly string[] {
  if (names.length <= NAMES_SHOWN || typeof got !== "string" || nearest(got, names) === undefined) return names;
  const measure = (name: string): number => editDistance(got.toLowerCase(), name.toLowerCase());
  return [...names.toSorted((a, b) => measure(a) - measure(b)).slice(0, NAMES_SHOWN), "…"];
}

/** A name that nothing has: with the names that would do, and the nearest of them. */
export function unknownName(
  code: string,
  path: Path,
  message: string,
  got: string,
  names: readonly string[],
  others: readonly string[],
): Problem {
  const shown = names.length > NAMES_SHOWN ? [...names.slice(0, NAMES_SHOWN), "…"] : names;
  const list = [...shown, ...others].join(", ");
  const expected = list === "" ? "none, because the scenario defines none" : `one of ${list}`;
  return { code, path, message, expected, got: `"${got}"`, nearest: nearest(got, [...names, ...others]) };
}

const NOUNS = { program: "program", workload: "workload", probe: "probe in code", check: "checker" };

/** Checks that code of this kind is registered under a name. */
export function checkName(kind: keyof typeof NOUNS, got: string, known: Iterable<string>, path: Path): Problem[] {
  const names = [...known];
  if (names.includes(got)) return [];
  const message = `Unknown ${NOUNS[kind]} "${got}".`;
  const expected = names.length === 0 ? "a registered name" : `one of ${listSimilar(names, got).join(", ")}`;
  const code = `SCENARIO_UNKNOWN_${kind.toUpperCase()}`;
  return [{ code, path, message, expected, got: `"${got}"`, nearest: nearest(got, names) }];
}
