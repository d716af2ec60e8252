/** An exported variable, as those who import it see it. */
export class Cell {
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

/** Why a name leads to no variable: nothing exports it, or two modules do whose every export is passed on. */
export type Nowhere = "missing" | "ambiguous";

/** Something that `import` gives. */
export interface Importable {
  /** An object with every export, and a variable that holds it. */
  readonly namespace: object;
  readonly namespaceCell: Cell;
  /** The variable behind an exported name. */
  cell(name: string): Cell | Nowhere;
  /** Every exported name; of a CommonJS file none before it has run. */
  names(seen?: Set<Importable>): Iterable<string>;
}

/** An object as `import * as` gives it. */
export function makeNamespace(): object {
  return Object.defineProperty(Object.create(null) as object, Symbol.toStringTag, { value: "Module" });
}

/** Shows a variable in a namespace: as a plain property, which is read as fast as any, but cannot be assigned. */
export function show(namespace: object, name: string, cell: Cell): void {
  const define = (value: unknown): void => {
    Object.defineProperty(namespace, name, { value, enumerable: true, configurable: true });
  };
  if (!cell.isSet) define(undefined);
  cell.follow(define);
}

/** Result of an `import` of anything but an ES module: its value is `default`, and its members are exports, too. */
export class ForeignModule implements Importable {
  readonly namespace = makeNamespace();
  readonly namespaceCell = new Cell();
  readonly #load: () => unknown;
  readonly #cells = new Map<string, Cell>();
  #state: "new" | "loading" | "loaded" = "new";
  readonly #listeners: (() => void)[] = [];
  #error: { readonly reason: unknown } | undefined;

  /** @param load  Gives the module's one value: `module.exports`, the runtime's own module, or data. */
  constructor(load: () => unknown) {
    this.#load = load;
    this.namespaceCell.set(this.namespace);
  }

  /** True if all its exports are known. */
  get isLoaded(): boolean {
    return this.#state === "loaded";
  }

  /** Runs it, the first time; later it throws what it threw then. */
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

  cell(name: string): Cell | Nowhere {
    const known = this.#cells.get(name);
    if (known !== undefined) return known;
    if (this.isLoaded) return "missing";
    const cell = new Cell();
    this.#cells.set(name, cell);
    return cell;
  }

  names(): Iterable<string> {
    return Object.keys(this.namespace);
  }

  #take(value: unknown): void {
    const isObject = (typeof value === "object" || typeof value === "function") && value !== null;
    const members = isObject
      ? [...namesOf(value), ...["__esModule", ...this.#cells.keys()].filter((name) => Object.hasOwn(value, name))]
      : [];
    for (const name of [...new Set([...members, "default"])].sort()) {
      const cell = this.#cells.get(name) ?? new Cell();
      this.#cells.set(name, cell);
      cell.set(name === "default" ? value : Reflect.get(value as object, name));
      show(this.namespace, name, cell);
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
