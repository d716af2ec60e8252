import { nearest } from "../../trace/nearest.ts";
import type { Path, Problem } from "./problems.ts";

/** A name that nothing has: with the names that would do, and the nearest of them. */
export function unknownName(
  code: string,
  path: Path,
  message: string,
  got: string,
  names: readonly string[],
  others: readonly string[],
): Problem {
  const shown = names.length > 12 ? [...names.slice(0, 12), "…"] : names;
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
  const expected = names.length === 0 ? "a registered name" : `one of ${names.join(", ")}`;
  const code = `SCENARIO_UNKNOWN_${kind.toUpperCase()}`;
  return [{ code, path, message, expected, got: `"${got}"`, nearest: nearest(got, names) }];
}
