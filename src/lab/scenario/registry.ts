import { ScenarioError, valueAt } from "./problems.ts";

/** Code that a scenario may name: what it is, structurally, is known to those who run it. */
export interface NamedCode {
  readonly name: string;
}

export type CodeKind = "program" | "workload" | "checker" | "probe" | "pack";

const registered: Readonly<Record<CodeKind, Map<string, NamedCode>>> = {
  program: new Map(),
  workload: new Map(),
  checker: new Map(),
  probe: new Map(),
  pack: new Map(),
};

/**
 * Makes code known under its name, for scenario files of this process.
 *
 * @throws {ScenarioError} `SCENARIO_DUPLICATE_NAME` when another object already has the name.
 */
export function registerCode(kind: CodeKind, code: NamedCode, name = code.name): void {
  const known = registered[kind].get(name);
  if (known !== undefined && known !== code) {
    throw new ScenarioError([
      {
        code: "SCENARIO_DUPLICATE_NAME",
        path: [],
        message: `Two different ${kind}s have the name "${name}".`,
        expected: "unique names",
      },
    ]);
  }
  registered[kind].set(name, code);
}

/** Like {@link registerCode}, in place of earlier code of that name. */
export function replaceCode(kind: CodeKind, code: NamedCode): void {
  registered[kind].set(code.name, code);
}

/** The first of `name`, `name#2`, … that no other code has. */
export function freeName(kind: CodeKind, code: NamedCode): string {
  let name = code.name;
  for (let n = 2; ![undefined, code].includes(registered[kind].get(name)); n++) name = `${code.name}#${String(n)}`;
  return name;
}

export function registeredCode(kind: CodeKind): ReadonlyMap<string, NamedCode> {
  return registered[kind];
}

/**
 * Key under which scenario data carries code whose name the registry has given to other code. A symbol survives a
 * spread and stays out of JSON. Entries of `nodes` and `workload` carry their own, so they can move to another scenario.
 */
const CARRIED = Symbol("code");

type Carried = readonly (readonly [CodeKind, NamedCode])[];

/** Binds code to scenario data by its name: through the registry if the name is free, else in the data itself. */
export function bindCode<Data extends object>(data: Data, kind: CodeKind, code: NamedCode): Data {
  if (!registered[kind].has(code.name)) registered[kind].set(code.name, code);
  if (registered[kind].get(code.name) === code) return data;
  return { ...data, [CARRIED]: [...carriedBy(data), [kind, code]] };
}

/** Returns `data` with all code that a scenario as written carries. */
export function withCarried<Data extends object>(data: Data, scenario: unknown): Data {
  const carried = allCarried(scenario);
  return carried.length === 0 ? data : { ...data, [CARRIED]: carried };
}

/** Code that a scenario carries, by name. */
export function carriedCode(scenario: unknown, kind: CodeKind): ReadonlyMap<string, NamedCode> {
  return new Map(allCarried(scenario).flatMap(([one, code]) => (one === kind ? [[code.name, code]] : [])));
}

/** A project's code as a scenario sees it: its own, then the registry's. */
export function codeOf(scenario: object, kind: CodeKind): ReadonlyMap<string, NamedCode> {
  return new Map([...registered[kind], ...carriedCode(scenario, kind)]);
}

function allCarried(scenario: unknown): Carried {
  const entries = ["nodes", "workload"].flatMap((key) => valueAt(scenario, [key]));
  return [scenario, ...entries].flatMap(carriedBy);
}

function carriedBy(data: unknown): Carried {
  return (data as { readonly [CARRIED]?: Carried } | null | undefined)?.[CARRIED] ?? [];
}
