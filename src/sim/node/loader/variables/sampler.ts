// Compares all variables of a process with their last values after each event, and reports the changes.
// Omits: workers and child processes, `globalThis`, typed arrays, and values that change and change back within one event.
import { countEntries, findKind, forEachEntry, isObject, type ObjectKind } from "../../../../data/read-safely.ts";
import {
  AN_OBJECT,
  NOT_FOLLOWED,
  type ChangeListener,
  type PathStep,
  type SampledValue,
  type WriteSite,
} from "../../api/variable-watcher.ts";
import type { Root, Roots } from "./roots.ts";

const DEPTH_MAX = 6;
/** Of a larger collection only the size is read. */
const ENTRIES_MAX = 256;
/** A larger collection is read only if its size has changed, if a mark names it, and after every few events. */
const SMALL = 8;
const EVENTS_PER_FULL_READ = 32;
const CELLS_MAX = 5_000;

/** The last value of one path. */
class Cell implements PathStep {
  readonly parent: Cell | undefined;
  readonly type: PathStep["type"];
  readonly name: string;
  readonly root: Root;
  readonly depth: number;
  isTransient = false;
  value: SampledValue;
  object: object | undefined;
  size: Cell | undefined;
  children: Map<unknown, Cell> | undefined;
  /** The names by which code may write something below it. */
  readonly names = new Set<string>();
  /** The last round that has reached it. */
  round = 0;

  constructor(parent: Cell | Root, type: PathStep["type"], name: string) {
    this.parent = parent instanceof Cell ? parent : undefined;
    this.root = parent instanceof Cell ? parent.root : parent;
    this.depth = (this.parent?.depth ?? -1) + 1;
    this.type = type;
    this.name = name;
    if (type === "entry") for (const outer of listWrittenNames(this).slice(0, 1)) this.names.add(outer);
    else if (type !== "size") this.names.add(type === "variable" ? this.root.name : name);
    if (type === "field")
      for (
        let cell: Cell | undefined = parent instanceof Cell ? parent : undefined;
        cell !== undefined;
        cell = cell.parent
      )
        cell.names.add(name);
  }
}

/** The names of the fields and the variable that lead to a cell, the innermost first. */
function listWrittenNames({ parent, type, name, root }: Cell): string[] {
  if (parent === undefined) return [root.name];
  return [...(type === "field" ? [name] : []), ...listWrittenNames(parent)];
}

export class Sampler {
  readonly #roots: Roots;
  readonly #listener: ChangeListener;
  #cells: Cell[] = [];
  #knownRoots = 0;
  #cellCount = 0;
  #round = 0;
  /** An instance has only one path, however many variables lead to it. */
  readonly #owners = new WeakMap<object, Cell>();

  constructor(roots: Roots, listener: ChangeListener) {
    this.#roots = roots;
    this.#listener = listener;
  }

  sample(): void {
    this.#round++;
    const { all } = this.#roots;
    if (this.#knownRoots < all.length) {
      const added = all.slice(this.#knownRoots).map((root) => new Cell(root, "variable", root.path));
      this.#cells = [...this.#cells, ...added].sort((a, b) => a.root.rank - b.root.rank);
      this.#knownRoots = all.length;
    }
    let hasUseless = false;
    for (const cell of this.#cells) hasUseless = !this.#sampleRoot(cell) || hasUseless;
    if (hasUseless) this.#cells = this.#cells.filter(({ round }) => round === this.#round);
  }

  /** @returns false if the root needs no further look. */
  #sampleRoot(cell: Cell): boolean {
    const { root } = cell;
    if (root.instances.isTransient || cell.isTransient) {
      cell.isTransient = true;
      this.#forgetChildren(cell);
      return false;
    }
    let value: unknown;
    try {
      value = root.read();
    } catch {
      // Its declaration has not run yet.
      cell.round = this.#round;
      return true;
    }
    if (root.isConstant && !isObject(value)) return false;
    this.#visit(cell, value);
    return true;
  }

  #visit(cell: Cell, value: unknown): void {
    cell.round = this.#round;
    if (!isObject(value)) {
      cell.object = undefined;
      this.#set(cell, toSampled(value));
      return this.#sweep(cell, undefined);
    }
    const isSame = cell.object === value;
    cell.object = value;
    this.#set(cell, AN_OBJECT);
    const kind = cell.depth < DEPTH_MAX && !isInCycle(cell) ? findKind(value) : "closed";
    if (kind === "instance" && this.#claim(cell, value))
      this.#roots.readInstance(value, (name, field) => this.#visitChild(cell, "field", name, field));
    else if (kind !== "instance" && kind !== "closed") return this.#visitCollection(cell, { kind, isSame });
    this.#sweep(cell, undefined);
  }

  #visitCollection(cell: Cell, { kind, isSame }: { readonly kind: ObjectKind; readonly isSame: boolean }): void {
    const object = cell.object as object;
    const count = countEntries(object, kind);
    cell.size ??= new Cell(cell, "size", { array: "length", plain: "#size" }[kind as string] ?? "size");
    const hasGrown = cell.size.value !== count;
    cell.size.round = this.#round;
    this.#set(cell.size, count);
    if (count > ENTRIES_MAX) return this.#sweep(cell, NOT_FOLLOWED);
    const isDue = count <= SMALL || !isSame || hasGrown || this.#round % EVENTS_PER_FULL_READ === 0;
    if (!isDue && !this.#roots.marks.some(({ names }) => names.some((name) => cell.names.has(name)))) return;
    forEachEntry(object, kind, (key, value) =>
      this.#visitChild(cell, kind === "plain" ? "field" : "entry", key, value),
    );
    this.#sweep(cell, undefined);
  }

  #visitChild(parent: Cell, type: PathStep["type"], key: unknown, value: unknown): void {
    if (typeof key !== "string" && typeof key !== "number") return;
    let cell = (parent.children ??= new Map<unknown, Cell>()).get(key);
    if (cell === undefined) {
      if (this.#cellCount >= CELLS_MAX) return;
      this.#cellCount++;
      parent.children.set(key, (cell = new Cell(parent, type, String(key))));
    }
    this.#visit(cell, value);
  }

  /** @returns true if this cell is the path of the instance. */
  #claim(cell: Cell, object: object): boolean {
    const owner = this.#owners.get(object);
    if (owner === cell) return true;
    const isHeld = owner?.object === object && !owner.root.instances.isTransient;
    if (isHeld && owner.root.rank <= cell.root.rank) {
      cell.isTransient = cell.parent === undefined && cell.root.isConstant;
      return false;
    }
    this.#owners.set(object, cell);
    return true;
  }

  /** Reports the children that this round has not reached as gone. */
  #sweep(cell: Cell, value: undefined | typeof NOT_FOLLOWED): void {
    if (cell.size !== undefined && cell.size.round !== this.#round) {
      this.#set(cell.size, value);
      cell.size = undefined;
    }
    if (cell.children === undefined) return;
    for (const [key, child] of cell.children) {
      if (child.round === this.#round) continue;
      child.object = undefined;
      this.#set(child, value);
      this.#sweep(child, value);
      cell.children.delete(key);
      this.#cellCount--;
    }
  }

  #forgetChildren(cell: Cell): void {
    cell.object = undefined;
    for (const child of cell.children?.values() ?? []) this.#forgetChildren(child);
    this.#cellCount -= cell.children?.size ?? 0;
    cell.children = undefined;
  }

  #set(cell: Cell, value: SampledValue): void {
    if (Object.is(cell.value, value)) return;
    const isFirst = cell.value === undefined;
    cell.value = value;
    this.#listener(
      cell,
      value,
      this.#findWrite(cell) ?? (isFirst && cell.depth === 0 ? cell.root.declaration : undefined),
    );
  }

  /** The last write of this event that names the field, or else its nearest owner. */
  #findWrite(cell: Cell): WriteSite | undefined {
    const { marks } = this.#roots;
    for (const name of marks.length === 0 ? [] : listWrittenNames(cell)) {
      const site =
        marks.findLast(({ names }) => names.at(-1) === name) ?? marks.findLast(({ names }) => names.includes(name));
      if (site !== undefined) return site;
    }
    return undefined;
  }
}

function toSampled(value: unknown): SampledValue {
  if (typeof value === "function" || typeof value === "symbol") return AN_OBJECT;
  if (typeof value !== "bigint") return value as SampledValue;
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
}

function isInCycle({ parent, object }: Cell): boolean {
  for (let outer = parent; outer !== undefined; outer = outer.parent) if (outer.object === object) return true;
  return false;
}
