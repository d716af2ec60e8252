import { statSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Jiti, TransformOptions } from "jiti";
import { sandbox } from "../patches/sandbox.ts";
import { translateCached } from "./code-cache.ts";
import { IMPORT, META } from "./es-rewrite.ts";

export function isTypeScript(path: string): boolean {
  return /\.[cm]?tsx?$/.test(path);
}

/** The parts of a syntax tree that are changed here, as Babel has them. */
interface Position {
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

function createJiti(): Jiti {
  const jiti = createRequire(import.meta.url)("jiti") as typeof import("jiti");
  return jiti.createJiti(import.meta.url, { fsCache: false });
}

/**
 * Strips the types from a file, and preserves all positions.
 *
 * @param isModule  Keeps imports and exports. Otherwise they become CommonJS, as in a package without `"type":
 * "module"`.
 * @throws {SyntaxError}
 */
export function withoutTypes(path: string, source: string, isModule: boolean): string {
  return translateCached([path, source, String(isModule)], () => stripTypes(path, source, isModule));
}

function stripTypes(path: string, source: string, isModule: boolean): string {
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
  const text = sandbox.cached(createJiti).transform(options);
  const failure = /^exports\.__JITI_ERROR__ = (.*)$/s.exec(text)?.[1];
  if (failure === undefined) return text;
  const { line, column, message } = JSON.parse(failure) as { line: number; column: number; message: string };
  throw new SyntaxError(`${path}:${line}:${column + 1}: ${message}`);
}

/** Babel plugin that redirects `import(…)` and `import.meta` to this loader, before other plugins see them. */
function ownImports(isModule: boolean): object {
  const named = (name: string, { loc, start, end }: Position): object => ({
    type: "Identifier",
    name,
    loc,
    start,
    end,
  });
  return {
    name: "faultline-imports",
    pre({ ast, path }: File): void {
      path.traverse({
        MetaProperty(found: Visited<Position & { readonly meta: { readonly name: string } }>): void {
          if (found.node.meta.name === "import") found.replaceWith(named(META, found.node));
        },
        CallExpression({ node }: Visited<{ callee: Position & { readonly type: string } }>): void {
          if (node.callee.type === "Import") Object.assign(node, { callee: named(IMPORT, node.callee) });
        },
      });
      // Imports and exports of a module must not become CommonJS.
      if (isModule) ast.program.sourceType = "script";
    },
  };
}

/** Finds the TypeScript source for a path with a JavaScript extension, or without an extension. */
export function typeScriptFile(path: string): string | undefined {
  const [, stem = path, kind] = /^(.*)\.([cm]?)jsx?$/.exec(path) ?? [];
  const endings = kind === undefined ? [".ts", ".tsx", ".mts", ".cts"] : [`.${kind}ts`, `.${kind}tsx`];
  const paths = endings.map((ending) => stem + ending);
  const inside = endings.map((ending) => join(path, `index${ending}`));
  return [...paths, ...inside].find((one) => statSync(one, { throwIfNoEntry: false })?.isFile() === true);
}
