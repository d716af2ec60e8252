import { statSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Jiti, TransformOptions } from "jiti";
import { IMPORT, META } from "./es-rewrite.ts";

export function isTypeScript(path: string): boolean {
  return /\.[cm]?tsx?$/.test(path);
}

/** The parts of a syntax tree that are changed here, as Babel has them. */
interface Place {
  readonly loc: unknown;
  readonly start: number;
  readonly end: number;
}
interface Visited<Node> {
  readonly node: Node;
  replaceWith(node: object): void;
}
interface File {
  readonly ast: { readonly program: { sourceType: string } };
  readonly path: { traverse(visitor: object): void };
}

let jiti: Jiti | undefined;

/**
 * Takes the types out of a file, and leaves everything else where it was.
 *
 * @param isModule  Keeps its imports and exports; else it becomes CommonJS, as compilers make of it in a package without `"type": "module"`.
 * @throws {SyntaxError}
 */
export function withoutTypes(path: string, source: string, isModule: boolean): string {
  jiti ??= (createRequire(import.meta.url)("jiti") as typeof import("jiti")).createJiti(import.meta.url, {
    fsCache: false,
  });
  const options: TransformOptions = {
    source,
    filename: path,
    ts: true,
    jsx: path.endsWith("x"),
    retainLines: true,
    interopDefault: true,
    babel: {
      plugins: [() => ownImports(isModule)],
      // Unchanged code is printed as it was, with blanks in place of types.
      parserOpts: { tokens: true, createParenthesizedExpressions: true },
      generatorOpts: { experimental_preserveFormat: true },
    },
  };
  const text = jiti.transform(options);
  const failure = /^exports\.__JITI_ERROR__ = (.*)$/s.exec(text)?.[1];
  if (failure === undefined) return text;
  const { line, column, message } = JSON.parse(failure) as { line: number; column: number; message: string };
  throw new SyntaxError(`${path}:${String(line)}:${String(column + 1)}: ${message}`);
}

/** Puts functions of ours where a file says `import(…)` and `import.meta`, before others see them. */
function ownImports(isModule: boolean): object {
  const named = (name: string, { loc, start, end }: Place): object => ({ type: "Identifier", name, loc, start, end });
  return {
    name: "faultline-imports",
    pre({ ast, path }: File): void {
      path.traverse({
        MetaProperty(found: Visited<Place & { readonly meta: { readonly name: string } }>): void {
          if (found.node.meta.name === "import") found.replaceWith(named(META, found.node));
        },
        CallExpression({ node }: Visited<{ callee: Place & { readonly type: string } }>): void {
          if (node.callee.type === "Import") Object.assign(node, { callee: named(IMPORT, node.callee) });
        },
      });
      // Imports and exports of a module must not become CommonJS.
      if (isModule) ast.program.sourceType = "script";
    },
  };
}

/** The TypeScript file behind a path that says what a compiler would have made of it, or leaves the ending out. */
export function typeScriptFile(path: string): string | undefined {
  const [, stem = path, kind] = /^(.*)\.([cm]?)jsx?$/.exec(path) ?? [];
  const endings = kind === undefined ? [".ts", ".tsx", ".mts", ".cts"] : [`.${kind}ts`, `.${kind}tsx`];
  const paths = endings.map((ending) => stem + ending);
  const inside = endings.map((ending) => join(path, `index${ending}`));
  return [...paths, ...inside].find((one) => statSync(one, { throwIfNoEntry: false })?.isFile() === true);
}
