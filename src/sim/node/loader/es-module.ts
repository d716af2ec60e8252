import type { EsCode, ModuleLink, ModuleRun, ReadExport, SetImport } from "./es-code.ts";
import { UNNAMED, type ForeignName } from "./es-rewrite.ts";
import { Cell, ForeignModule, type Importable, makeNamespace, type Nowhere, show } from "./foreign-module.ts";
import type { Scope } from "./own-globals.ts";
import { isTypeScript } from "./typescript.ts";

/** Replacements for `import.meta` and `import(…)` in a module's code. */
export interface ModuleContext {
  readonly scope: Scope;
  readonly meta: object;
  readonly load: (specifier: unknown, options?: unknown) => Promise<unknown>;
}

/** An ES module of one process: its variables, and those of others that it imports. */
export class EsModule implements Importable, ModuleLink {
  readonly url: string;
  readonly code: EsCode;
  /** Its dependencies, in the order in which they run before it. */
  readonly requests: (EsModule | ForeignModule)[] = [];
  /** Of a module that waits: settles when its functions exist. Only from then on its code begins at once when it is told to. */
  readonly ready: Promise<unknown> | undefined;
  readonly #cells: readonly Cell[];
  readonly #run: ModuleRun;
  #set: SetImport = () => undefined;
  #read: ReadExport = () => undefined;
  #namespace: object | undefined;
  readonly #namespaceCell = new Cell();
  /** Exports of other modules under names of this one. */
  readonly #passed = new Map<string, Cell | Nowhere>();

  constructor(url: string, code: EsCode, { scope, meta, load }: ModuleContext) {
    this.url = url;
    this.code = code;
    this.#cells = code.variables.map(() => new Cell());
    this.#run = code.body(scope)(this, meta, load);
    // To the place where its functions exist.
    const first = this.#run.next();
    this.ready = code.isAsync ? (first as Promise<unknown>) : undefined;
    for (const { place, isFunction } of code.variables) if (isFunction) this.sync(place);
  }

  /** {@link ModuleLink} */
  bind(set: SetImport, read: ReadExport): void {
    this.#set = set;
    this.#read = read;
  }

  /** {@link ModuleLink} */
  sync(place: number, value?: unknown): unknown {
    const cell = this.#cells[place] as Cell;
    try {
      cell.set(this.#named(place, this.#read(place)));
    } catch {
      // Another variable of this name was assigned, before this one is declared.
    }
    return value;
  }

  /** @throws {SyntaxError} for an import that leads nowhere. */
  connect(): void {
    for (const [place, { request, name }] of this.code.imports.entries()) {
      const from = this.requests[request] as Importable;
      if (name === undefined) {
        this.#set(place, from.namespace);
        continue;
      }
      const cell = from.cell(name);
      if (typeof cell !== "string") {
        cell.follow((value) => {
          this.#set(place, value);
        });
      } else if (!isTypeScript(this.url)) throw this.#noExport(request, name, cell);
      // Else the name of a type, which is passed on.
    }
  }

  /** Runs its code. @returns a promise for a module that waits. */
  execute(): Promise<unknown> | undefined {
    for (const { request, name } of isTypeScript(this.url) ? [] : this.code.imports) {
      const from = this.requests[request];
      if (name !== undefined && from instanceof ForeignModule && from.isLoaded && !Object.hasOwn(from.namespace, name))
        throw this.#noExport(request, name, "missing");
    }
    const done = this.#run.next();
    if (this.code.isAsync) return (done as Promise<unknown>).then(() => this.#syncAll());
    this.#syncAll();
    return undefined;
  }

  get namespace(): object {
    if (this.#namespace !== undefined) return this.#namespace;
    const namespace = makeNamespace();
    // Before its names are looked up: a module may export its own namespace.
    this.#namespace = namespace;
    this.#fill(namespace);
    for (const one of this.#unknown()) {
      one.whenLoaded(() => {
        this.#fill(namespace);
      });
    }
    return namespace;
  }

  get namespaceCell(): Cell {
    this.#namespaceCell.set(this.namespace);
    return this.#namespaceCell;
  }

  cell(name: string): Cell | Nowhere {
    const own = this.code.exports.get(name);
    if (typeof own === "number") return this.#cells[own] as Cell;
    const known = this.#passed.get(name);
    if (known !== undefined) return known;
    // For who comes back here on the way: modules may pass on each other's exports.
    this.#passed.set(name, "missing");
    const found = own === undefined ? this.#passedOn(name) : this.#foreign(own);
    if (found === "missing") this.#passed.delete(name);
    else this.#passed.set(name, found);
    return found;
  }

  *names(seen = new Set<Importable>()): Iterable<string> {
    if (seen.has(this)) return;
    seen.add(this);
    yield* this.code.exports.keys();
    for (const star of this.code.stars)
      for (const name of (this.requests[star] as Importable).names(seen)) if (name !== "default") yield name;
  }

  /** Shows every export, in the order of their names. */
  #fill(namespace: object): void {
    for (const name of [...new Set(this.names())].sort()) {
      const cell = this.cell(name);
      Reflect.deleteProperty(namespace, name);
      if (typeof cell !== "string") show(namespace, name, cell);
    }
  }

  /** CommonJS files whose every export is passed on, and which have not run. */
  *#unknown(seen = new Set<EsModule>()): Iterable<ForeignModule> {
    if (seen.has(this)) return;
    seen.add(this);
    for (const star of this.code.stars) {
      const from = this.requests[star];
      if (from instanceof EsModule) yield* from.#unknown(seen);
      else if (from?.isLoaded === false) yield from;
    }
  }

  #foreign({ request, name }: ForeignName): Cell | Nowhere {
    const from = this.requests[request] as Importable;
    return name === undefined ? from.namespaceCell : from.cell(name);
  }

  /** Finds a name among those of modules whose every export is passed on. */
  #passedOn(name: string): Cell | Nowhere {
    if (name === "default") return "missing";
    const from = this.code.stars.map((star) => this.requests[star] as EsModule | ForeignModule);
    const isKnown = (one: Importable): boolean => !(one instanceof ForeignModule) || one.isLoaded;
    let found: Cell | undefined;
    for (const one of from.filter(isKnown)) {
      const cell = one.cell(name);
      if (cell === "ambiguous" || (found !== undefined && cell !== "missing" && cell !== found)) return "ambiguous";
      if (cell !== "missing") found = cell;
    }
    // Exports of a CommonJS file are known after it has run.
    return found ?? from.find((one) => !isKnown(one))?.cell(name) ?? "missing";
  }

  #syncAll(): void {
    for (const place of this.#cells.keys()) this.sync(place);
  }

  /** Names an anonymous `export default`. */
  #named(place: number, value: unknown): unknown {
    if (this.code.variables[place]?.isUnnamed === true && typeof value === "function" && value.name === UNNAMED)
      Object.defineProperty(value, "name", { value: "default", configurable: true });
    return value;
  }

  #noExport(request: number, name: string, why: Nowhere): SyntaxError {
    const { specifier = "" } = this.code.requests[request] ?? {};
    const module = `The requested module '${specifier}'`;
    if (why === "ambiguous") return new SyntaxError(`${module} contains conflicting star exports for name '${name}'`);
    if (!(this.requests[request] instanceof ForeignModule) || specifier.startsWith("node:"))
      return new SyntaxError(`${module} does not provide an export named '${name}'`);
    return new SyntaxError(
      `Named export '${name}' not found. ${module} is a CommonJS module, which exports no such name.`,
    );
  }
}
