// What each line of a JavaScript or TypeScript file declares and uses, from its syntax tree.
import type { AnyNode, Node, Pattern, Token } from "acorn";
import { parse } from "../../sim/node/loader/acorn.ts";
import { withoutTypes, isTypeScript } from "../../sim/node/loader/typescript.ts";
import { namesOf } from "../../sim/node/loader/scan.ts";
import type { Block, FileText } from "./hunks.ts";

export interface Binding {
  readonly name: string;
  /** From 0. */
  readonly line: number;
}

/** The facts of some lines. */
export interface CodeFacts {
  /** Without comments and types. */
  readonly tokens: string[];
  /** The variables that they declare. An async function declares `await`. */
  readonly declares: Binding[];
  readonly uses: Binding[];
  /** The names that other files can reach: exports, properties and methods. */
  readonly offers: string[];
  /** The names of that kind which they import or read. */
  readonly asks: string[];
}

interface Scope {
  readonly parent: Scope | undefined;
  readonly bindings: Map<string, Binding>;
}

const OPENS_SCOPE = /Function|^(?:BlockStatement|CatchClause|For\w*Statement)$/;
const known = new WeakMap<FileText, readonly (CodeFacts | undefined)[] | undefined>();

export function isCode(path: string): boolean {
  return /\.[cm]?[jt]sx?$/.test(path);
}

/** @param block  Default: the whole file. @returns `undefined` for a file that is no code, or does not parse. */
export function readFacts(file: FileText | undefined, block?: Block): CodeFacts | undefined {
  if (file === undefined || !isCode(file.path)) return undefined;
  if (!known.has(file)) known.set(file, analyse(file, "module") ?? analyse(file, "script"));
  const lines = known.get(file)?.slice(block?.start, block && block.start + block.lines.length);
  return (
    lines && {
      tokens: lines.flatMap((line) => line?.tokens ?? []),
      declares: lines.flatMap((line) => line?.declares ?? []),
      uses: lines.flatMap((line) => line?.uses ?? []),
      offers: lines.flatMap((line) => line?.offers ?? []),
      asks: lines.flatMap((line) => line?.asks ?? []),
    }
  );
}

function analyse({ path, lines }: FileText, sourceType: "module" | "script"): CodeFacts[] | undefined {
  try {
    const code = isTypeScript(path)
      ? withoutTypes(path, lines.join(""), { isModule: true, keepsImports: false })
      : lines.join("");
    const reader = new FactReader();
    const onToken = (token: Token): void => void reader.at(token).tokens.push(code.slice(token.start, token.end));
    const options = { ecmaVersion: "latest", sourceType, locations: true, allowReturnOutsideFunction: true } as const;
    return reader.read(parse(code, { ...options, onToken }));
  } catch {
    return undefined;
  }
}

class FactReader {
  readonly #lines: CodeFacts[] = [];
  readonly #references: { readonly name: string; readonly node: Node; readonly scope: Scope }[] = [];

  at(node: Pick<Node, "loc">): CodeFacts {
    return (this.#lines[findLine(node)] ??= { tokens: [], declares: [], uses: [], offers: [], asks: [] });
  }

  read(program: AnyNode): CodeFacts[] {
    this.#visit(program, { parent: undefined, bindings: new Map() });
    for (const { name, node, scope } of this.#references) {
      let owner: Scope | undefined = scope;
      while (owner !== undefined && !owner.bindings.has(name)) owner = owner.parent;
      const binding = owner?.bindings.get(name);
      if (binding !== undefined) this.at(node).uses.push(binding);
    }
    return this.#lines;
  }

  #visit(node: AnyNode, outer: Scope): void {
    const scope = OPENS_SCOPE.test(node.type) ? { parent: outer, bindings: new Map<string, Binding>() } : outer;
    if (node.type === "Identifier") this.#references.push({ name: node.name, node, scope });
    if (node.type === "AwaitExpression") this.#references.push({ name: "await", node, scope });
    if ("id" in node) this.#declarePattern(node.id, outer);
    if ("params" in node) for (const parameter of node.params) this.#declarePattern(parameter, scope);
    if ("async" in node && node.async) this.#declare("await", node, scope);
    if (node.type === "CatchClause") this.#declarePattern(node.param, scope);
    if (node.type === "ImportDeclaration") for (const { local } of node.specifiers) this.#declarePattern(local, scope);
    this.#noteSharedNames(node);
    for (const [key, value] of Object.entries(node)) {
      const isLabel = (key === "key" || key === "property") && !("computed" in node && node.computed);
      for (const child of isLabel ? [] : ([value].flat() as (Partial<Node> | null)[]))
        if (typeof child?.type === "string") this.#visit(child as AnyNode, scope);
    }
  }

  #noteSharedNames(node: AnyNode): void {
    const note = (list: "offers" | "asks", name: AnyNode | null | undefined): void => {
      if (name?.type === "Identifier" || name?.type === "PrivateIdentifier") this.at(name)[list].push(name.name);
    };
    if (node.type === "ImportSpecifier") note("asks", node.imported);
    if (node.type === "MemberExpression") note("asks", node.property);
    if (node.type === "ExportSpecifier") note("offers", node.exported);
    if (node.type === "MethodDefinition" || node.type === "PropertyDefinition") note("offers", node.key);
    if (node.type === "AssignmentExpression" && "property" in node.left) note("offers", node.left.property);
    if ("properties" in node)
      for (const entry of node.properties)
        if ("key" in entry) note(node.type === "ObjectPattern" ? "asks" : "offers", entry.key);
    if (node.type !== "ExportNamedDeclaration") return;
    const { declaration, source, specifiers } = node;
    if (source) for (const { local } of specifiers) note("asks", local);
    for (const part of declaration?.type === "VariableDeclaration" ? declaration.declarations : [declaration])
      note("offers", part?.id);
  }

  #declarePattern(pattern: Pattern | null | undefined, scope: Scope): void {
    // Each name of a long destructuring has a line of its own.
    if (pattern?.type === "ObjectPattern")
      for (const entry of pattern.properties) this.#declarePattern("value" in entry ? entry.value : entry, scope);
    else if (pattern) for (const name of namesOf(pattern)) this.#declare(name, pattern, scope);
  }

  #declare(name: string, node: Node, scope: Scope): void {
    const binding = { name, line: findLine(node) };
    scope.bindings.set(name, binding);
    this.at(node).declares.push(binding);
  }
}

function findLine({ loc }: Pick<Node, "loc">): number {
  return (loc?.start.line ?? 1) - 1;
}
