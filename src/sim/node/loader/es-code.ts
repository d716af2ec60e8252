import { Script } from "node:vm";
import type { Scope } from "./own-globals.ts";
import { rewriteModule, type ModuleShape } from "./es-rewrite.ts";

/** Sets the variable of an import, or reads that of an export, by its place in the {@link ModuleShape}. */
export type SetImport = (place: number, value: unknown) => void;
export type ReadExport = (place: number) => unknown;

/** Functions called by a module's code. */
export interface ModuleLink {
  /** Called once, when functions exist and before anything has run. */
  bind(set: SetImport, read: ReadExport): void;
  /** An exported variable has another value. @returns `value`, so that an assignment can stand in the call. */
  sync(place: number, value?: unknown): unknown;
}

/** Runs to the place where functions exist, and with the next step to the end. */
export type ModuleRun = Generator<undefined, void> | AsyncGenerator<undefined, void>;
type Body = (
  link: ModuleLink,
  meta: object | undefined,
  load: (specifier: unknown, options?: unknown) => Promise<unknown>,
) => ModuleRun;
type Factory = (process: unknown, console: unknown, globalThis: unknown, global: unknown) => Body;

/** An ES module as code that is compiled once, and made anew for each process. */
export interface EsCode extends ModuleShape {
  body(scope: Scope): Body;
}

const compiled = new Map<string, EsCode>();

/** @param url  Name of the file in stacks. @throws {SyntaxError} for invalid ES modules. */
export function esCode(url: string, text: string): EsCode {
  let code = compiled.get(url);
  if (code === undefined) {
    const { before, text: rewritten, ...shape } = rewriteModule(text);
    const script = new Script(`${before}${rewritten}\n} })`, { filename: url, columnOffset: -before.length });
    const factory = script.runInThisContext() as Factory;
    code = { ...shape, body: ({ process, console, globals }) => factory(process, console, globals, globals) };
    compiled.set(url, code);
  }
  return code;
}
