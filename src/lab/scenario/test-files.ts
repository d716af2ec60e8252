// Loads a test file for the programs and rules that it defines, without its test runner. Suites run, tests and hooks do not.
import { findRival, define, type CodeKind, type NamedCode } from "./definitions.ts";
import type { GivenModules } from "./load-module.ts";

const RUNNERS = ["vitest", "node:test", "@jest/globals", "faultline/vitest", "faultline/jest", "faultline/node-test"];
/** The globals of Jest, and of vitest with `globals: true`. */
const GLOBALS = ["describe", "suite", "test", "it", "expect", "vi", "jest"].concat(
  ["before", "after"].flatMap((when) => [`${when}All`, `${when}Each`]),
);
/** Functions whose results get their names only from a scenario, which a test may create in its body. */
const FACTORIES: Readonly<Record<string, CodeKind>> = {
  defineProgram: "program",
  defineChecker: "checker",
  defineInvariant: "checker",
};

const IMPORTS_SIM_TEST = /["']faultline\/(?:vitest|jest|node-test)["']/;
const IMPORTS_TEST = /\bimport\b[^"']*\b(?:test|it|describe)\b[^"']*["'](?:vitest|node:test|@jest\/globals)["']/;

export function isTestFile(path: string, text: string): boolean {
  return /\.(?:test|spec)\.\w+$/.test(path) || IMPORTS_SIM_TEST.test(text) || IMPORTS_TEST.test(text);
}

/** Calls `load` with stand-ins for the test runners, and then defines the code that the file has created. */
export async function loadTestFile<Result>(
  given: GivenModules,
  load: (modules: GivenModules) => Promise<Result>,
): Promise<Result> {
  const created: { readonly kind: CodeKind; readonly code: NamedCode }[] = [];
  const faultline = { ...(given["faultline"] as Record<string, unknown>) };
  for (const [name, kind] of Object.entries(FACTORIES)) {
    const create = faultline[name] as (...args: unknown[]) => NamedCode;
    faultline[name] = (...args: unknown[]): NamedCode => {
      const code = create(...args);
      created.push({ kind, code });
      return code;
    };
  }
  const runner = new Proxy({}, { get: (_, name) => findMember(name) });
  const replaced = { faultline, ...Object.fromEntries(RUNNERS.map((name) => [name, runner])) };
  const modules = Object.defineProperties(
    {},
    { ...Object.getOwnPropertyDescriptors(given), ...Object.getOwnPropertyDescriptors(replaced) },
  );
  const globals = GLOBALS.map((name) => ({ name, before: Object.getOwnPropertyDescriptor(globalThis, name) }));
  for (const name of GLOBALS) Reflect.set(globalThis, name, findMember(name));
  try {
    const result = await load(modules);
    for (const { kind, code } of created)
      if (findRival(kind, code.name) === undefined) define({ kind, name: code.name, code });
    return result;
  } finally {
    for (const { name, before } of globals)
      if (before === undefined) Reflect.deleteProperty(globalThis, name);
      else Object.defineProperty(globalThis, name, before);
  }
}

function findMember(name: string | symbol): unknown {
  if (name === "then") return undefined;
  if (name === "describe" || name === "suite") return createSuite([[]]);
  return name === "expect" || name === "assert" ? refusedAssertion : ignored;
}

/** Accepts any call and has any member, as in `test.each(rows)(name, body)`. */
const ignored: unknown = new Proxy(() => undefined, { get: (_, name) => findMember(name), apply: () => ignored });

/** An assertion in a program or a rule must not pass in silence. Only `expect.extend` and the like are ignored. */
const refusedAssertion: unknown = new Proxy(() => undefined, {
  get: (_, name) => (name === "extend" || name === "addSnapshotSerializer" ? ignored : refusedAssertion),
  apply() {
    throw new Error("The assertions of a test runner work only in its tests. Use node:assert in programs and rules.");
  },
});

/** `describe` with all its modifiers. @param rows  The arguments of each call of its body. */
function createSuite(rows: readonly (readonly unknown[])[]): unknown {
  const suite: unknown = new Proxy(() => undefined, {
    get(_, name) {
      if (name === "each") return (table: readonly unknown[]) => createSuite(table.map((row) => [row].flat()));
      if (name === "for") return (table: readonly unknown[]) => createSuite(table.map((row) => [row]));
      return suite;
    },
    apply(_target, _self, args: unknown[]) {
      const body = args.find((arg) => typeof arg === "function") as ((...row: unknown[]) => unknown) | undefined;
      for (const row of rows) body?.(...row);
      return suite;
    },
  });
  return suite;
}
