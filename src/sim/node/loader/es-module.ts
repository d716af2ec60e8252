import type { EsCode, ModuleLink, ModuleRun, ReadExport, SetImport } from "./es-code.ts";
import { UNNAMED, type ForeignName } from "./es-rewrite.ts";
import {
  Binding,
  ForeignModule,
  type Importable,
  makeNamespace,
  type Unresolved,
  defineBinding,
} from "./foreign-module.ts";
import type { Scope } from "./own-globals.ts";
import { isTypeScript } from "./typescript.ts";

/** Replacements for `import.meta` and `import(…)` in a module's code. */
export interface ModuleContext {
  readonly scope: Scope;
  readonly meta: object;
  readonly probe: object | undefined;
  /** Called when a module without top-level await has run. */
  readonly onRun: () => void;
  readonly load: (specifier: unknown, options?: unknown) => Promise<unknown>;
}

/** An instance of an ES module in one simulated process, with its live bindings. */
export class EsModule implements Importable, ModuleLink {
  readonly url: string;
  readonly code: EsCode;
  /** Its dependencies, in the order in which they run before it. */
  readonly requests: (EsModule | ForeignModule)[] = [];
  /** With top-level await: settles when the module is instantiated. Only then does evaluation start synchronously. */
  readonly ready: Promise<unknown> | undefined;
  readonly #bindings: readonly Binding[];
  readonly #run: ModuleRun;
  readonly #onRun: () => void;
  #set: SetImport = () => undefined;
  #read: ReadExport = () => undefined;
  #namespace: object | undefined;
  readonly #namespaceBinding = new Binding();
  /** Resolved re-exports. */
  readonly #reExports = new Map<string, Binding | Unresolved>();

  constructor(url: string, code: EsCode, { scope, meta, load, onRun, probe }: ModuleContext) {
    this.#onRun = onRun;
    this.url = url;
    this.code = code;
    this.#bindings = code.variables.map(() => new Binding());
    this.#run = code.body(scope, probe)(this, meta, load);
    // Instantiates the module, which hoists its functions.
    const first = this.#run.next();
    this.ready = code.isAsync ? (first as Promise<unknown>) : undefined;
    for (const { index: place, isFunction } of code.variables) if (isFunction) this.sync(place);
  }

  /** {@link ModuleLink} */
  bind(set: SetImport, read: ReadExport): void {
    this.#set = set;
    this.#read = read;
  }

  /** {@link ModuleLink} */
  sync(index: number, value?: unknown): unknown {
    const binding = this.#bindings[index] as Binding;
    try {
      binding.set(this.#named(index, this.#read(index)));
    } catch {
      // Another variable of this name was assigned, before this one is declared.
    }
    return value;
  }

  /** Links the imports. @throws {SyntaxError} for an unresolvable import. */
  connect(): void {
    for (const [index, { request, name }] of this.code.imports.entries()) {
      const from = this.requests[request] as Importable;
      if (name === undefined) {
        this.#set(index, from.namespace);
        continue;
      }
      const binding = from.binding(name);
      if (typeof binding !== "string") {
        binding.follow((value) => {
          this.#set(index, value);
        });
      } else if (!isTypeScript(this.url)) throw this.#noExport(request, name, binding);
      // Otherwise it is a re-exported type.
    }
  }

  /** Evaluates the module. @returns a promise if it has top-level await. */
  execute(): Promise<unknown> | undefined {
    for (const { request, name } of isTypeScript(this.url) ? [] : this.code.imports) {
      const from = this.requests[request];
      if (name !== undefined && from instanceof ForeignModule && from.isLoaded && !Object.hasOwn(from.namespace, name))
        throw this.#noExport(request, name, "missing");
    }
    const done = this.#run.next();
    if (this.code.isAsync) return (done as Promise<unknown>).then(() => this.#syncAll());
    this.#syncAll();
    this.#onRun();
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

  get namespaceBinding(): Binding {
    this.#namespaceBinding.set(this.namespace);
    return this.#namespaceBinding;
  }

  binding(name: string): Binding | Unresolved {
    const own = this.code.exports.get(name);
    if (typeof own === "number") return this.#bindings[own] as Binding;
    const known = this.#reExports.get(name);
    if (known !== undefined) return known;
    // Breaks cycles, because modules may re-export each other.
    this.#reExports.set(name, "missing");
    const found = own === undefined ? this.#resolveStar(name) : this.#foreign(own);
    if (found === "missing") this.#reExports.delete(name);
    else this.#reExports.set(name, found);
    return found;
  }

  *names(seen = new Set<Importable>()): Iterable<string> {
    if (seen.has(this)) return;
    seen.add(this);
    yield* this.code.exports.keys();
    for (const star of this.code.stars)
      for (const name of (this.requests[star] as Importable).names(seen)) if (name !== "default") yield name;
  }

  /** Defines all exports on the namespace, sorted by name. */
  #fill(namespace: object): void {
    for (const name of [...new Set(this.names())].sort()) {
      const binding = this.binding(name);
      Reflect.deleteProperty(namespace, name);
      if (typeof binding !== "string") defineBinding(namespace, name, binding);
    }
  }

  /** CommonJS modules behind `export *` that have not run yet. */
  *#unknown(seen = new Set<EsModule>()): Iterable<ForeignModule> {
    if (seen.has(this)) return;
    seen.add(this);
    for (const star of this.code.stars) {
      const from = this.requests[star];
      if (from instanceof EsModule) yield* from.#unknown(seen);
      else if (from?.isLoaded === false) yield from;
    }
  }

  #foreign({ request, name }: ForeignName): Binding | Unresolved {
    const from = this.requests[request] as Importable;
    return name === undefined ? from.namespaceBinding : from.binding(name);
  }

  /** Resolves a name through `export *` declarations. */
  #resolveStar(name: string): Binding | Unresolved {
    if (name === "default") return "missing";
    const from = this.code.stars.map((star) => this.requests[star] as EsModule | ForeignModule);
    const isKnown = (one: Importable): boolean => !(one instanceof ForeignModule) || one.isLoaded;
    let found: Binding | undefined;
    for (const one of from.filter(isKnown)) {
      const binding = one.binding(name);
      if (binding === "ambiguous" || (found !== undefined && binding !== "missing" && binding !== found))
        return "ambiguous";
      if (binding !== "missing") found = binding;
    }
    // Exports of a CommonJS file are known after it has run.
    return found ?? from.find((one) => !isKnown(one))?.binding(name) ?? "missing";
  }

  #syncAll(): void {
    for (const index of this.#bindings.keys()) this.sync(index);
  }

  /** Names an anonymous `export default`. */
  #named(index: number, value: unknown): unknown {
    if (this.code.variables[index]?.isUnnamed === true && typeof value === "function" && value.name === UNNAMED)
      Object.defineProperty(value, "name", { value: "default", configurable: true });
    return value;
  }

  #noExport(request: number, name: string, why: Unresolved): SyntaxError {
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
