import { Script } from "node:vm";
import { Edits, scan } from "./scan.ts";
import { replaceGeneratedImports, replaceImports } from "./es-rewrite.ts";
import type { Scope } from "./own-globals.ts";

/** A CommonJS file as a function of what it finds around it. */
export type CommonBody = (
  this: unknown,
  exports: unknown,
  require: unknown,
  module: unknown,
  filename: string,
  dirname: string,
) => unknown;
type Load = (specifier: unknown, options?: unknown) => Promise<unknown>;
type Factory = (process: unknown, console: unknown, globalThis: unknown, global: unknown, load: Load) => CommonBody;

const BEFORE =
  "(function (process, console, globalThis, global, $fload) { return function (exports, require, module, __filename, __dirname) { ";
const AFTER = "\n} })";

const compiled = new Map<string, { readonly text: string; readonly factory: Factory }>();

/** Code of a CommonJS file: compiled once, and made anew for each process. @throws {SyntaxError} */
export function commonBody(filename: string, text: string): (scope: Scope, load: Load) => CommonBody {
  let code = compiled.get(filename);
  // Loader hooks may return another text for the same file.
  if (code?.text !== text) {
    const source = BEFORE + replaceGeneratedImports(withImports(text)).replace(/^#!/, "//") + AFTER;
    const script = new Script(source, { filename, columnOffset: -BEFORE.length });
    code = { text, factory: script.runInThisContext() as Factory };
    compiled.set(filename, code);
  }
  const { factory } = code;
  return ({ process, console, globals }, load) => factory(process, console, globals, globals, load);
}

/** Gives `import(…)` a function of ours: the runtime's own would load a module for the whole process. */
function withImports(text: string): string {
  if (!/\bimport\s*(?:\(|\/[/*])/.test(text)) return text;
  try {
    const found = scan(text, "script");
    const edits = new Edits(text);
    replaceImports(edits, found);
    return edits.done();
  } catch {
    // No script, or one that only this runtime understands: it says what is wrong.
    return text;
  }
}
