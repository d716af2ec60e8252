/** A live binding of an export. */
export class Binding {
  value: unknown = undefined;
  isSet = false;
  #followers: ((value: unknown) => void)[] | undefined;

  set(value: unknown): void {
    if (this.isSet && Object.is(value, this.value)) return;
    this.isSet = true;
    this.value = value;
    if (this.#followers !== undefined) for (const follow of this.#followers) follow(value);
  }

  /** Calls `follow` with the value, once there is one, and with each later one. */
  follow(follow: (value: unknown) => void): void {
    if (this.isSet) follow(this.value);
    (this.#followers ??= []).push(follow);
  }
}

/** Reason for an unresolved export: no module has it, or two `export *` declarations conflict. */
export type Unresolved = "missing" | "ambiguous";

/** An imported module. */
export interface Importable {
  /** The namespace object, and a binding that holds it. */
  readonly namespace: object;
  readonly namespaceBinding: Binding;
  /** The variable behind an exported name. */
  binding(name: string): Binding | Unresolved;
  /** Every exported name; of a CommonJS file none before it has run. */
  names(seen?: Set<Importable>): Iterable<string>;
}

/** Creates an empty module namespace object. */
export function makeNamespace(): object {
  return Object.defineProperty(Object.create(null) as object, Symbol.toStringTag, { value: "Module" });
}

/** Defines a binding on a namespace as a read-only data property, which is faster than a getter. */
export function defineBinding(namespace: object, name: string, binding: Binding): void {
  const define = (value: unknown): void => {
    Object.defineProperty(namespace, name, { value, enumerable: true, configurable: true });
  };
  if (!binding.isSet) define(undefined);
  binding.follow(define);
}

/**
 * A CommonJS, JSON or built-in module, as `import` sees it. Its value is `default`, and its members are named exports.
 */
export class ForeignModule implements Importable {
  readonly namespace = makeNamespace();
  readonly namespaceBinding = new Binding();
  readonly #load: () => unknown;
  readonly #wholeNames: readonly string[];
  readonly #bindings = new Map<string, Binding>();
  #state: "new" | "loading" | "loaded" = "new";
  readonly #listeners: (() => void)[] = [];
  #error: { readonly reason: unknown } | undefined;

  /** @param load  Gives the module's one value: `module.exports`, Node's own module, or data. @param wholeNames  The exports that are this value. */
  constructor(load: () => unknown, wholeNames: readonly string[]) {
    this.#wholeNames = wholeNames;
    this.#load = load;
    this.namespaceBinding.set(this.namespace);
  }

  /** True if all its exports are known. */
  get isLoaded(): boolean {
    return this.#state === "loaded";
  }

  /** Evaluates the module once. Later calls rethrow its error, if any. */
  evaluate(): void {
    if (this.#error !== undefined) throw this.#error.reason;
    if (this.#state !== "new") return;
    this.#state = "loading";
    try {
      this.#take(this.#load());
      this.#state = "loaded";
      for (const listener of this.#listeners.splice(0)) listener();
    } catch (reason) {
      this.#error = { reason };
      throw reason;
    }
  }

  /** Calls `listener` once everything that it exports is known. */
  whenLoaded(listener: () => void): void {
    this.#listeners.push(listener);
  }

  binding(name: string): Binding | Unresolved {
    const known = this.#bindings.get(name);
    if (known !== undefined) return known;
    if (this.isLoaded) return "missing";
    const binding = new Binding();
    this.#bindings.set(name, binding);
    return binding;
  }

  names(): Iterable<string> {
    return Object.keys(this.namespace);
  }

  #take(value: unknown): void {
    const isObject = (typeof value === "object" || typeof value === "function") && value !== null;
    const members = isObject
      ? [...namesOf(value), ...["__esModule", ...this.#bindings.keys()].filter((name) => Object.hasOwn(value, name))]
      : [];
    for (const name of [...new Set([...members, ...this.#wholeNames])].sort()) {
      const binding = this.#bindings.get(name) ?? new Binding();
      this.#bindings.set(name, binding);
      binding.set(this.#wholeNames.includes(name) ? value : Reflect.get(value as object, name));
      defineBinding(this.namespace, name, binding);
    }
  }
}

/** Visible names of a value, inherited ones included: the `process` of a node inherits most of its members. */
function namesOf(value: object): string[] {
  const names: string[] = [];
  for (let from: object | null = value; from !== null; from = Object.getPrototypeOf(from) as object | null)
    names.push(...Object.keys(from));
  return names;
}
