import type {
  Declaration,
  ExportDefaultDeclaration,
  ExportNamedDeclaration,
  Identifier,
  ImportAttribute,
  ImportDeclaration,
  Literal,
  ModuleDeclaration,
  Statement,
} from "acorn";
import { POWER } from "../patches/portable-math.ts";
import { replacePowers } from "./powers.ts";
import { Edits, namesOf, scan, type Scan } from "./scan.ts";

export interface ModuleRequest {
  readonly specifier: string;
  /** The import attribute `type`. */
  readonly type: string | undefined;
}

/** Reference to an export of another module, or to its namespace. */
export interface ForeignName {
  /** Index in the requests. */
  readonly request: number;
  /** `undefined` for the namespace. */
  readonly name: string | undefined;
}

export interface OwnName {
  readonly index: number;
  /** True for a hoisted function. */
  readonly isFunction: boolean;
  /** True for an anonymous `export default`. */
  readonly isUnnamed: boolean;
}

/** Imports and exports of one module. Its rewritten code refers to them by index. */
export interface ModuleShape {
  readonly requests: readonly ModuleRequest[];
  readonly imports: readonly ForeignName[];
  readonly variables: readonly OwnName[];
  /** By exported name: the index of a variable, or a re-export. */
  readonly exports: ReadonlyMap<string, number | ForeignName>;
  /** Requests of `export *` declarations. */
  readonly stars: readonly number[];
  /** True if it has top-level await. */
  readonly isAsync: boolean;
  /** True if it has module syntax: an import, an export, `import.meta` or top-level await. */
  readonly isModule: boolean;
}

interface Rewritten extends ModuleShape {
  /** Code before the text, on its first line. */
  readonly before: string;
  readonly text: string;
}

/** Names in rewritten code. The replacement for `import` has the same length. */
const LINK = "$flink";
export const IMPORT = "$fload";
export const META = "$fmeta";
/** Name of an anonymous `export default`. */
export const UNNAMED = "$default";

/** Redirects `import(…)` and `import.meta` to this loader. */
export function replaceImports(edits: Edits, { loads, metas }: Scan): void {
  for (const start of loads) edits.over(start, start + "import".length, IMPORT);
  for (const start of metas) edits.over(start, start + "import.meta".length, META);
}

/** Matches `import(…)` in a string that is passed to `Function` or `eval`. */
const GENERATED = /(\b(?:Function|eval)\s*\([^;]{0,200}?["'`](?:\s*return\s+)?)import(?=\s*\()/g;

/** Redirects `import(…)` in generated code, by which compiled CommonJS imports ES modules. */
export function replaceGeneratedImports(text: string): string {
  return text.replace(GENERATED, (_all, before: string) => before + IMPORT);
}

/**
 * Turns an ES module into the body of a generator function with the same meaning:
 *
 * - Its first step binds imports and exports: functions exist then, and other variables throw until they are declared, as in a module.
 * - An import is a variable, set whenever the exporter publishes a change (`sync`).
 * - A module that waits at its top level is an async generator.
 *
 * Lines stay as they are, and so do columns but behind `**`, an exported variable or an assignment to one: errors name the right place without a map.
 *
 * @throws {SyntaxError}
 */
export function rewriteModule(text: string): Rewritten {
  const module = new ModuleRewriter(text);
  return module.rewrite();
}

class ModuleRewriter {
  readonly #text: string;
  readonly #scan: Scan;
  readonly #edits: Edits;
  readonly #requests: ModuleRequest[] = [];
  readonly #imports = new Map<string, ForeignName>();
  readonly #exports = new Map<string, number | ForeignName>();
  readonly #stars: number[] = [];
  /** Variables that are exported, by their names in the code. */
  readonly #variables = new Map<string, OwnName>();
  /** Pairs of `export { … }`, resolved at the end because a variable may be declared later. */
  readonly #lists: (readonly [exported: string, local: string])[] = [];

  constructor(text: string) {
    this.#text = text;
    this.#scan = scan(text, "module");
    this.#edits = new Edits(text);
  }

  rewrite(): Rewritten {
    const { program, metas, powers, isAsync, writes } = this.#scan;
    replacePowers(this.#edits, this.#text, powers);
    const declarations = program.body.map((node) => this.#withoutModuleSyntax(node));
    const functions = new Set(
      declarations.flatMap((node) => (node?.type === "FunctionDeclaration" ? [node.id.name] : [])),
    );
    for (const [exported, local] of this.#lists)
      this.#exports.set(exported, this.#imports.get(local) ?? this.#export(local, functions.has(local)));
    const findIndexes = (names: readonly string[]): number[] =>
      names.flatMap((name) => this.#variables.get(name)?.index ?? []);
    for (const { start, end, names, body } of writes()) {
      const calls = findIndexes(names).map((index) => `${LINK}.sync(${index}`);
      if (calls.length === 0) continue;
      if (body === undefined) {
        this.#edits.insert(start, calls.map((call) => `${call}, `).join(""));
        this.#edits.insert(end, ")".repeat(calls.length));
      } else {
        this.#edits.insert(body.start, `{ ${calls.map((call) => `${call}); `).join("")}`);
        this.#edits.insert(body.end, "}");
      }
    }
    for (const node of declarations) {
      if (node === undefined || node.type === "FunctionDeclaration") continue;
      const calls = findIndexes(declaredBy(node)).map((index) => `;${LINK}.sync(${index});`);
      if (calls.length > 0) this.#edits.insert(node.end, calls.join(""));
    }
    replaceImports(this.#edits, this.#scan);
    const isModule = isAsync || metas.length > 0 || program.body.some((node) => /^(Import|Export)/.test(node.type));
    return {
      requests: this.#requests,
      imports: [...this.#imports.values()],
      variables: [...this.#variables.values()],
      exports: this.#exports,
      stars: this.#stars,
      isAsync,
      isModule,
      before: this.#before(isAsync),
      text: replaceGeneratedImports(this.#edits.done()).replace(/^#!/, "//"),
    };
  }

  #before(isAsync: boolean): string {
    const imports = [...this.#imports.keys()];
    const setters = imports.map((name, index) => `case ${index}: ${name} = $fvalue; break;`);
    const readers = [...this.#variables.keys()].map((name, index) => `case ${index}: return ${name};`);
    return [
      `(function (process, console, globalThis, global, ${POWER}, $fsee) {`,
      `return ${isAsync ? "async " : ""}function* (${LINK}, ${META}, ${IMPORT}) { "use strict";`,
      imports.length === 0 ? "" : `let ${imports.join(", ")};`,
      `${LINK}.bind(($fplace, $fvalue) => { switch ($fplace) { ${setters.join(" ")} } },`,
      `($fplace) => { switch ($fplace) { ${readers.join(" ")} } });`,
      "yield; ",
    ].join(" ");
  }

  /** Records the imports and exports of a statement, and leaves only its declaration. */
  #withoutModuleSyntax(node: Statement | ModuleDeclaration): Declaration | undefined {
    switch (node.type) {
      case "ImportDeclaration":
        this.#import(node);
        return undefined;
      case "ExportAllDeclaration": {
        const request = this.#request(node.source, node.attributes);
        if (node.exported == null) this.#stars.push(request);
        else this.#exports.set(nameOf(node.exported), { request, name: undefined });
        this.#edits.over(node.start, node.end, ";");
        return undefined;
      }
      case "ExportNamedDeclaration":
        return this.#exportNamed(node);
      case "ExportDefaultDeclaration":
        return this.#exportDefault(node);
      case "VariableDeclaration":
      case "ClassDeclaration":
      case "FunctionDeclaration":
        return node;
      default:
        return undefined;
    }
  }

  #request(source: Literal, attributes: readonly ImportAttribute[]): number {
    const specifier = String(source.value);
    const attribute = attributes.find(({ key }) => nameOf(key) === "type");
    const type = attribute === undefined ? undefined : String(attribute.value.value);
    const index = this.#requests.findIndex((one) => one.specifier === specifier && one.type === type);
    return index >= 0 ? index : this.#requests.push({ specifier, type }) - 1;
  }

  #import(node: ImportDeclaration): void {
    const request = this.#request(node.source, node.attributes);
    for (const one of node.specifiers) {
      const name =
        one.type === "ImportSpecifier"
          ? nameOf(one.imported)
          : one.type === "ImportDefaultSpecifier"
            ? "default"
            : undefined;
      this.#imports.set(one.local.name, { request, name });
    }
    this.#edits.over(node.start, node.end, ";");
  }

  #exportNamed(node: ExportNamedDeclaration): Declaration | undefined {
    const { declaration, source } = node;
    if (declaration != null) {
      const isFunction = declaration.type === "FunctionDeclaration";
      for (const name of declaredBy(declaration)) this.#exports.set(name, this.#export(name, isFunction));
      this.#edits.over(node.start, declaration.start, ";");
      return declaration;
    }
    const request = source == null ? undefined : this.#request(source, node.attributes);
    for (const { exported, local } of node.specifiers) {
      if (request === undefined) this.#lists.push([nameOf(exported), nameOf(local)]);
      else this.#exports.set(nameOf(exported), { request, name: nameOf(local) });
    }
    this.#edits.over(node.start, node.end, ";");
    return undefined;
  }

  #exportDefault({ start, end, declaration }: ExportDefaultDeclaration): Declaration | undefined {
    const isFunction = declaration.type === "FunctionDeclaration";
    const isNamed = (isFunction || declaration.type === "ClassDeclaration") && declaration.id !== null;
    const name = isNamed ? declaration.id.name : UNNAMED;
    const index = this.#export(name, isFunction, !isNamed);
    this.#exports.set("default", index);
    // The declaration's start cannot be used, because it may be in parentheses.
    const after = this.#match(/export(?:\s|\/\*[^]*?\*\/|\/\/.*)*default/y, start);
    if (isNamed) {
      this.#edits.over(start, after, ";");
      return declaration;
    }
    if (isFunction) {
      const given = ` ${UNNAMED}`;
      this.#edits.over(start, after, ";", given.length);
      // In front of its parameters.
      this.#edits.insert(this.#match(/(?:\/\*[^]*?\*\/|\/\/.*|[^(/])*/y, declaration.start), given);
      return undefined;
    }
    this.#edits.over(start, after, `let ${UNNAMED}=`);
    this.#edits.insert(end, `;${LINK}.sync(${index});`);
    return undefined;
  }

  /** End offset of a sticky pattern's match at `start`. */
  #match(pattern: RegExp, start: number): number {
    pattern.lastIndex = start;
    pattern.test(this.#text);
    return pattern.lastIndex;
  }

  /** @returns the index of an exported variable. */
  #export(name: string, isFunction: boolean, isUnnamed = false): number {
    const known = this.#variables.get(name);
    if (known !== undefined) return known.index;
    const index = this.#variables.size;
    this.#variables.set(name, { index, isFunction, isUnnamed });
    return index;
  }
}

function declaredBy(node: Declaration): string[] {
  return node.type === "VariableDeclaration" ? node.declarations.flatMap(({ id }) => namesOf(id)) : [node.id.name];
}

function nameOf(node: Identifier | Literal): string {
  return node.type === "Identifier" ? node.name : String(node.value);
}
