import { sandbox } from "../patches/sandbox.ts";
import { compileCached } from "./code-cache.ts";
import { Edits, scan } from "./scan.ts";
import { replaceGeneratedImports, replaceImports } from "./es-rewrite.ts";
import { mayHaveGrowingClasses, prepareGrowingClasses } from "./growing-classes.ts";
import type { Scope } from "./own-globals.ts";
import { mayHavePowers, raise, replacePowers } from "./powers.ts";

/** The CommonJS module wrapper. */
export type CommonBody = (
  this: unknown,
  exports: unknown,
  require: unknown,
  module: unknown,
  filename: string,
  dirname: string,
) => unknown;
type Load = (specifier: unknown, options?: unknown) => Promise<unknown>;
type Factory = (
  process: unknown,
  console: unknown,
  globalThis: unknown,
  global: unknown,
  load: Load,
  power: unknown,
  probe: unknown,
) => CommonBody;

const BEFORE =
  "(function (process, console, globalThis, global, $fload, $fpow, $fsee) { return function (exports, require, module, __filename, __dirname) { ";
const AFTER = "\n} })";

const createCodeCache = (): Map<string, { readonly text: string; readonly factory: Factory }> => new Map();

/** Compiles a CommonJS file once; each simulated process instantiates it. @throws {SyntaxError} */
export function commonBody(filename: string, text: string): (scope: Scope, load: Load, probe?: object) => CommonBody {
  const compiled = sandbox.cached(createCodeCache);
  let code = compiled.get(filename);
  // Loader hooks may return another text for the same file.
  if (code?.text !== text) {
    const { script } = compileCached({
      format: "commonjs",
      filename,
      text,
      rewrite: () => {
        const rewritten = replaceGeneratedImports(withRedirections(filename, text)).replace(/^#!/, "//");
        // Most files stay as they are, and need no copy in the cache.
        return rewritten === text ? undefined : rewritten;
      },
      wrap: (rewritten = text) => ({ before: BEFORE, rest: rewritten + AFTER }),
    });
    code = { text, factory: script.runInThisContext() as Factory };
    compiled.set(filename, code);
  }
  const { factory } = code;
  return ({ process, console, globals }, load, probe) =>
    factory(process, console, globals, globals, load, raise, probe);
}

/** Redirects `**`, and `import(…)` to this loader. The native one would share the module between simulated processes. */
function withRedirections(filename: string, text: string): string {
  const mayGrow = mayHaveGrowingClasses(filename, text);
  if (!/\bimport\s*(?:\(|\/[/*])/.test(text) && !mayHavePowers(text) && !mayGrow) return text;
  try {
    const found = scan(text, "script");
    const edits = new Edits(text);
    replacePowers(edits, text, found.powers);
    replaceImports(edits, found);
    if (mayGrow) prepareGrowingClasses(edits, text, found.program);
    return edits.done();
  } catch {
    // The parser rejected the file. Node.js then compiles it, or reports the syntax error.
    return text;
  }
}
