import { define, findRival, noteDefiningFile, type CodeKind, type Definition, type NamedCode } from "./definitions.ts";
import { valueAt } from "./problems.ts";

/**
 * Key under which scenario data carries code whose name other code has already. A symbol survives a spread and stays out
 * of JSON. Entries of `nodes` and `workload` carry their own, so they can move to another scenario.
 */
const CARRIED = Symbol("code");

/** Key under which data that a code file exported carries the real path of that file, whose definitions it names. */
const CODE_FILE = Symbol("code file");

export function withCodeFile<Data>(data: Data, file: string): Data {
  return { ...data, [CODE_FILE]: file };
}

export function findCodeFile(data: unknown): string | undefined {
  return (data as { readonly [CODE_FILE]?: string } | null | undefined)?.[CODE_FILE];
}

/** Binds code to scenario data by its name: as a definition if the name is free, else in the data itself. */
export function bindCode<Data extends object>(data: Data, kind: CodeKind, code: NamedCode): Data {
  const definition = { kind, name: code.name, code };
  const rival = findRival(kind, code.name);
  if (rival === undefined) define(definition);
  else noteDefiningFile(code);
  return (rival ?? code) === code ? data : { ...data, [CARRIED]: [...carriedBy(data), definition] };
}

/** All code that a scenario as written carries. */
export function listCarried(scenario: unknown): readonly Definition[] {
  const entries = ["nodes", "workload"].flatMap((key) => valueAt(scenario, [key]));
  return [scenario, ...entries].flatMap(carriedBy);
}

function carriedBy(data: unknown): readonly Definition[] {
  return (data as { readonly [CARRIED]?: readonly Definition[] } | null | undefined)?.[CARRIED] ?? [];
}
