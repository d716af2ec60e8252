import { createRequire } from "node:module";
import { join } from "node:path";
import type { Jiti, TransformOptions } from "jiti";
import { sandbox } from "../patches/sandbox.ts";
import { translateCached } from "./code-cache.ts";
import { keepMethodLines } from "./decorator-lines.ts";
import { IMPORT, META } from "./es-rewrite.ts";
import { isFile } from "./stat-path.ts";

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
  remove(): void;
  getFunctionParent(): object | null;
}
interface File {
  readonly ast: { readonly program: StatementList & { sourceType: string } };
  readonly path: { traverse(visitor: object): void };
}

function createJiti(): Jiti {
  const jiti = createRequire(import.meta.url)("jiti") as typeof import("jiti");
  return jiti.createJiti(import.meta.url, { fsCache: false });
}

export interface Translation {
  /** Keeps imports and exports. Otherwise they become CommonJS, as in a package without `"type": "module"`. */
  readonly isModule: boolean;
  /** Loads a module even if no value of it is used, unless it is imported with `import type`. */
  readonly keepsImports: boolean;
}

/** Ends a CommonJS translation that cannot run, because the file has `import.meta` or an `await` outside functions. */
const MODULE_MARK = "\n// Only an ES module can have this syntax.";

/** Strips the types from a file, and preserves all positions. @throws {SyntaxError} */
export function withoutTypes(path: string, source: string, how: Translation): string {
  return translateCached([path, source, JSON.stringify(how)], () => stripTypes(path, source, how));
}

/** @param text  A CommonJS result of {@link withoutTypes}. It may well parse, since `await (x)` is also a call. */
export function needsModule(text: string): boolean {
  return text.endsWith(MODULE_MARK);
}

/**
 * Lets `import * as express` give the exports themselves, where Babel makes a copy that cannot be called. A namespace whose
 * `default` is read keeps that copy, which tsx gives it too. All positions stay.
 *
 * @param text  A result of {@link withoutTypes}.
 */
export function unwrapNamespaces(text: string): string {
  return text.replace(
    /(\bvar\s+(\w+)\s*=\s*)(_interopRequireWildcard)/g,
    (whole, head: string, name: string, wrapper: string) =>
      new RegExp(`\\b${name}[\\s)?]*\\.\\s*default\\b`).test(text) ? whole : head + " ".repeat(wrapper.length),
  );
}

function stripTypes(path: string, source: string, { isModule, keepsImports }: Translation): string {
  let mark = "";
  const options: TransformOptions = {
    source,
    filename: path,
    ts: true,
    jsx: path.endsWith("x"),
    retainLines: true,
    interopDefault: true,
    babel: {
      plugins: [
        () => findModuleSyntax(() => (mark = isModule ? "" : MODULE_MARK)),
        ...(keepsImports ? [keepImports] : []),
        () => ownImports(isModule),
        decoratedFields,
        keepMethodLines,
        ...(isModule ? [] : [() => endStatements(source)]),
      ],
      // Unchanged code is printed as it was, with blanks in place of types.
      parserOpts: { tokens: true, createParenthesizedExpressions: true },
      generatorOpts: { experimental_preserveFormat: true },
    },
  };
  const text = sandbox.cached(createJiti).transform(options);
  const failure = /^exports\.__JITI_ERROR__ = (.*)$/s.exec(text)?.[1];
  if (failure === undefined) return text + mark;
  const { line, column, message } = JSON.parse(failure) as { line: number; column: number; message: string };
  // On Windows, the message begins with the drive.
  const reason = message.replace(/^\w:[\\/]: /, "");
  throw new SyntaxError(`${path}:${line}:${column + 1}: ${reason}`);
}

/** Babel plugin that finds the syntax which CommonJS has no translation for. */
function findModuleSyntax(onFound: () => void): object {
  type Waiting = Visited<{ readonly type: string; readonly await?: boolean; readonly kind?: string }>;
  return {
    name: "faultline-module-syntax",
    pre({ path }: File): void {
      path.traverse({
        MetaProperty({ node }: Visited<{ readonly meta: { readonly name: string } }>): void {
          if (node.meta.name === "import") onFound();
        },
        "AwaitExpression|ForOfStatement|VariableDeclaration"(found: Waiting): void {
          const { type, await: isForAwait, kind } = found.node;
          const waits = type === "AwaitExpression" || isForAwait === true || kind === "await using";
          if (waits && found.getFunctionParent() === null) onFound();
        },
      });
    },
  };
}

/** Babel plugin that puts `import "name"` behind each import, because Babel removes one whose names are not used as values. */
function keepImports(): object {
  interface Import {
    readonly type: string;
    readonly importKind?: string;
    readonly source?: { readonly value: string };
    readonly specifiers?: readonly object[];
    readonly attributes?: readonly object[];
  }
  const withBareImport = (statement: Import): Import[] => {
    const { type, importKind, source, specifiers = [], attributes = [] } = statement;
    if (type !== "ImportDeclaration" || importKind === "type" || specifiers.length === 0 || attributes.length > 0)
      return [statement];
    const name = { type: "StringLiteral", value: source?.value ?? "" };
    return [statement, { type, source: name, specifiers: [] }];
  };
  return {
    name: "faultline-keep-imports",
    pre({ ast }: File): void {
      ast.program.body = ast.program.body.flatMap(withBareImport);
    },
  };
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

interface StatementList {
  body: readonly (Partial<Position> & { readonly type: string })[];
}

/**
 * Babel plugin for code without semicolons. In CommonJS a call of an import becomes `(0, _lib.log)(…)`, which would continue the
 * line before it.
 */
function endStatements(source: string): object {
  const separate = (statements: StatementList["body"]): StatementList["body"] =>
    statements.flatMap((statement, index) => {
      const end = statements[index - 1]?.end;
      const isOpen = end !== undefined && source[end - 1] !== ";" && statement.type === "ExpressionStatement";
      return isOpen ? [{ type: "EmptyStatement" }, statement] : [statement];
    });
  return {
    name: "faultline-end-statements",
    pre({ ast, path }: File): void {
      ast.program.body = separate(ast.program.body);
      path.traverse({
        "BlockStatement|StaticBlock|TSModuleBlock"({ node }: Visited<StatementList>): void {
          node.body = separate(node.body);
        },
        SwitchCase({ node }: Visited<{ consequent: StatementList["body"] }>): void {
          node.consequent = separate(node.consequent);
        },
      });
    },
  };
}

interface Field {
  readonly decorators?: readonly object[] | null;
  readonly static: boolean;
  readonly value: object | null;
}

/**
 * Babel plugin for fields with decorators, as entities have them. Babel would replace their values with a call that throws. As in
 * TypeScript, such a field only carries its decorators, and a plain one beside it sets the value.
 */
function decoratedFields(): object {
  const decorated = new Set<Field>();
  return {
    name: "faultline-decorated-fields",
    pre({ path }: File): void {
      path.traverse({
        ClassBody({ node }: Visited<{ body: readonly Field[] }>): void {
          node.body = node.body.flatMap((field) => {
            if (field.decorators?.[0] === undefined || field.static || !("value" in field)) return [field];
            // Babel refuses a value for `name!` and `declare name`, even its own.
            const carrier = { ...field, value: null, definite: false, declare: false };
            decorated.add(carrier);
            return field.value === null ? [carrier] : [carrier, { ...field, decorators: null }];
          });
        },
      });
    },
    post({ path }: File): void {
      if (decorated.size === 0) return;
      path.traverse({
        ClassProperty(found: Visited<Field>): void {
          if (decorated.has(found.node)) found.remove();
        },
        // Without reflect-metadata, jiti decorates with `(t) => t`, which makes the prototype the descriptor of the field.
        LogicalExpression({
          node: { right },
        }: Visited<{ readonly right: Position & { readonly type: string } }>): void {
          if (right.type === "ArrowFunctionExpression" && !right.loc)
            Object.assign(right, { body: { type: "NullLiteral" } });
        },
      });
    },
  };
}

/** Finds the TypeScript source for a path with a JavaScript extension, or without an extension. */
export function typeScriptFile(path: string): string | undefined {
  const [, stem = path, kind] = /^(.*)\.([cm]?)jsx?$/.exec(path) ?? [];
  const endings = kind === undefined ? [".ts", ".tsx", ".mts", ".cts"] : [`.${kind}ts`, `.${kind}tsx`];
  const paths = endings.map((ending) => stem + ending);
  const inside = endings.map((ending) => join(path, `index${ending}`));
  return [...paths, ...inside].find(isFile);
}
