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
import { Edits, namesOf, scan, type Scan } from "./scan.ts";

export interface ModuleRequest {
  readonly specifier: string;
  /** Of its attributes, `type`. */
  readonly type: string | undefined;
}

/** An export of another module: by its name, or all of them as an object. */
export interface ForeignName {
  /** Its place among the requests. */
  readonly request: number;
  /** `undefined` for the namespace. */
  readonly name: string | undefined;
}

export interface OwnName {
  readonly place: number;
  /** A function, which exists before anything has run. */
  readonly isFunction: boolean;
  /** Made for an `export default` without a name. */
  readonly isUnnamed: boolean;
}

/** Imports and exports of one module. Its code calls them by their places here. */
export interface ModuleShape {
  readonly requests: readonly ModuleRequest[];
  readonly imports: readonly ForeignName[];
  readonly variables: readonly OwnName[];
  /** By exported name: the place of a variable, or an export that is passed on. */
  readonly exports: ReadonlyMap<string, number | ForeignName>;
  /** Requests whose every export is passed on. */
  readonly stars: readonly number[];
  /** It waits at its top level. */
  readonly isAsync: boolean;
  /** It has an import, an export, `import.meta` or waits at its top level: no script does. */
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

/** Puts functions of ours where a file says `import(…)` and `import.meta`. */
export function replaceImports(edits: Edits, { loads, metas }: Scan): void {
  for (const start of loads) edits.over(start, start + "import".length, IMPORT);
  for (const start of metas) edits.over(start, start + "import.meta".length, META);
}

/** The beginning of code in a text that is given to `Function` or `eval`, up to an `import(…)` in it. */
const GENERATED = /(\b(?:Function|eval)\s*\([^;]{0,200}?["'`](?:\s*return\s+)?)import(?=\s*\()/g;

/** Does the same in code that a file has as a text: compilers to CommonJS leave no other way to import an ES module. */
export function replaceGeneratedImports(text: string): string {
  return text.replace(GENERATED, (_all, before: string) => before + IMPORT);
}

/**
 * Turns an ES module into the body of a generator function with the same meaning:
 *
 * - Its first step binds imports and exports: functions exist then, and other variables throw until they are declared, as in a module.
 * - An import is a variable, set whenever the exporter tells that its own has changed (`sync`).
 * - A module that waits at its top level is an async generator.
 *
 * Lines stay as they are, and so do columns but behind an exported variable or an assignment to one: errors name the right place without a map.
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
  /** Exported name and local one, of `export { … }`: what is exported may be declared further down. */
  readonly #lists: (readonly [exported: string, local: string])[] = [];

  constructor(text: string) {
    this.#text = text;
    this.#scan = scan(text, "module");
    this.#edits = new Edits(text);
  }

  rewrite(): Rewritten {
    const { program, metas, isAsync, writes } = this.#scan;
    const declarations = program.body.map((node) => this.#withoutModuleSyntax(node));
    const functions = new Set(
      declarations.flatMap((node) => (node?.type === "FunctionDeclaration" ? [node.id.name] : [])),
    );
    for (const [exported, local] of this.#lists)
      this.#exports.set(exported, this.#imports.get(local) ?? this.#export(local, functions.has(local)));
    const placesOf = (names: readonly string[]): number[] =>
      names.flatMap((name) => this.#variables.get(name)?.place ?? []);
    for (const { start, end, names, body } of writes()) {
      const calls = placesOf(names).map((place) => `${LINK}.sync(${String(place)}`);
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
      const calls = placesOf(declaredBy(node)).map((place) => `;${LINK}.sync(${String(place)});`);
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
    const setters = imports.map((name, place) => `case ${String(place)}: ${name} = $fvalue; break;`);
    const readers = [...this.#variables.keys()].map((name, place) => `case ${String(place)}: return ${name};`);
    return [
      "(function (process, console, globalThis, global) {",
      `return ${isAsync ? "async " : ""}function* (${LINK}, ${META}, ${IMPORT}) { "use strict";`,
      imports.length === 0 ? "" : `let ${imports.join(", ")};`,
      `${LINK}.bind(($fplace, $fvalue) => { switch ($fplace) { ${setters.join(" ")} } },`,
      `($fplace) => { switch ($fplace) { ${readers.join(" ")} } });`,
      "yield; ",
    ].join(" ");
  }

  /** Takes what a statement imports and exports, and leaves what it declares. */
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
    const place = this.#requests.findIndex((one) => one.specifier === specifier && one.type === type);
    return place >= 0 ? place : this.#requests.push({ specifier, type }) - 1;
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
    const place = this.#export(name, isFunction, !isNamed);
    this.#exports.set("default", place);
    // Not to where the declaration begins: it may stand in parentheses.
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
    this.#edits.insert(end, `;${LINK}.sync(${String(place)});`);
    return undefined;
  }

  /** Where what a sticky pattern finds at `start` ends. */
  #match(pattern: RegExp, start: number): number {
    pattern.lastIndex = start;
    pattern.test(this.#text);
    return pattern.lastIndex;
  }

  /** @returns the place of a variable that is exported. */
  #export(name: string, isFunction: boolean, isUnnamed = false): number {
    const known = this.#variables.get(name);
    if (known !== undefined) return known.place;
    const place = this.#variables.size;
    this.#variables.set(name, { place, isFunction, isUnnamed });
    return place;
  }
}

function declaredBy(node: Declaration): string[] {
  return node.type === "VariableDeclaration" ? node.declarations.flatMap(({ id }) => namesOf(id)) : [node.id.name];
}

function nameOf(node: Identifier | Literal): string {
  return node.type === "Identifier" ? node.name : String(node.value);
}
