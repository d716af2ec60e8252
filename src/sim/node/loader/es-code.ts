import { sandbox } from "../patches/sandbox.ts";
import { compileCached } from "./code-cache.ts";
import type { Scope } from "./own-globals.ts";
import { rewriteModule, type ModuleShape } from "./es-rewrite.ts";
import { raise } from "./powers.ts";

/** Sets an imported binding, or reads an exported one, by its index in the {@link ModuleShape}. */
export type SetImport = (index: number, value: unknown) => void;
export type ReadExport = (index: number) => unknown;

/** Functions called by a module's code. */
export interface ModuleLink {
  /** Called once, after functions are hoisted and before any code runs. */
  bind(set: SetImport, read: ReadExport): void;
  /** Publishes a new value of an exported binding. @returns `value`, so that the call can wrap an assignment. */
  sync(index: number, value?: unknown): unknown;
}

/** The first step instantiates the module; the second evaluates it. */
export type ModuleRun = Generator<undefined, void> | AsyncGenerator<undefined, void>;
type Body = (
  link: ModuleLink,
  meta: object | undefined,
  load: (specifier: unknown, options?: unknown) => Promise<unknown>,
) => ModuleRun;
type Factory = (
  process: unknown,
  console: unknown,
  globalThis: unknown,
  global: unknown,
  power: unknown,
  probe: unknown,
) => Body;

/** A compiled ES module, which each simulated process instantiates. */
export interface EsCode extends ModuleShape {
  body(scope: Scope, probe?: object): Body;
}

const createCodeCache = (): Map<string, EsCode & { readonly source: string }> => new Map();

/** @param url  Name of the file in stacks. @throws {SyntaxError} for invalid ES modules. */
export function esCode(url: string, text: string): EsCode {
  const compiled = sandbox.cached(createCodeCache);
  let code = compiled.get(url);
  // Nodes may have written different files under one name.
  if (code?.source !== text) {
    const { script, rewritten } = compileCached({
      format: "module",
      filename: url,
      text,
      rewrite: () => rewriteModule(text),
      wrap: ({ before, text: body }) => ({ before, rest: `${body}\n} })` }),
    });
    const factory = script.runInThisContext() as Factory;
    code = {
      ...rewritten,
      source: text,
      body: ({ process, console, globals }, probe) => factory(process, console, globals, globals, raise, probe),
    };
    compiled.set(url, code);
  }
  return code;
}
