// Compares all variables of a process with their last values after each event, and reports the changes.
// Omits: workers and child processes, `globalThis`, typed arrays, and values that change and change back within one event.
import { countEntries, findKind, forEachEntry, isObject, type ObjectKind } from "../../../../data/read-safely.ts";
import {
  AN_OBJECT,
  ANY_KEY,
  NO_ROOM,
  NOT_FOLLOWED,
  type ChangeListener,
  type PathStep,
  type SampledValue,
  type Write,
} from "../../api/variable-watcher.ts";
import type { Root, Roots } from "./roots.ts";

const DEPTH_MAX = 6;
/** Of a larger collection only the size is read. */
const ENTRIES_MAX = 256;
/** A larger collection is read only if its size has changed, if the project has written to it, and after every few events. */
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
  /** The last round that has reached it. */
  round = 0;
  /** The last rounds in which the project wrote something below it, and in which its entries were counted. */
  writtenIn = 0;
  countedIn = 0;

  constructor(parent: Cell | Root, type: PathStep["type"], name: string) {
    this.parent = parent instanceof Cell ? parent : undefined;
    this.root = parent instanceof Cell ? parent.root : parent;
    this.depth = (this.parent?.depth ?? -1) + 1;
    this.type = type;
    this.name = name;
  }
}

export class Sampler {
  readonly #roots: Roots;
  readonly #listener: ChangeListener;
  #cells: Cell[] = [];
  #knownRoots = 0;
  #cellCount = 0;
  #round = 0;
  /** An object has only one path, however many variables lead to it. */
  readonly #owners = new WeakMap<object, Cell>();
  /** The writes of this event, by the object or the declaration that they have changed. */
  #writes = new Map<unknown, Write[]>();

  constructor(roots: Roots, listener: ChangeListener) {
    this.#roots = roots;
    this.#listener = listener;
  }

  sample(): void {
    this.#round++;
    this.#writes = Map.groupBy(this.#roots.writes, ({ site, owner }) => site.declaration ?? owner);
    for (const { owner } of this.#roots.writes)
      for (let cell = this.#owners.get(owner); cell && cell.writtenIn !== this.#round; cell = cell.parent)
        cell.writtenIn = this.#round;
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

  /** The variable, field or entry that a write of this event has changed. */
  findPath({ site: { declaration }, owner, key }: Write): PathStep | undefined {
    if (declaration !== undefined) return this.#cells.find(({ root }) => root.declaration === declaration);
    const cell = this.#owners.get(owner);
    if (cell?.object !== owner) return undefined;
    if (typeof key !== "string" && typeof key !== "number") return cell;
    const type = /plain|instance/.test(findKind(owner)) ? "field" : "entry";
    return cell.children?.get(key) ?? { parent: cell, type, name: String(key) };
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
    if (kind !== "closed" && this.#claim(cell, value)) {
      if (kind !== "instance") return this.#visitCollection(cell, { kind, isSame });
      this.#roots.readInstance(value, (name, field) => this.#visitChild(cell, "field", name, field));
    }
    this.#sweep(cell, undefined);
  }

  #visitCollection(cell: Cell, { kind, isSame }: { readonly kind: ObjectKind; readonly isSame: boolean }): void {
    const object = cell.object as object;
    const count = this.#count(cell, { kind, isSame });
    cell.size ??= new Cell(cell, "size", { array: "length", plain: "#size" }[kind as string] ?? "size");
    const hasGrown = cell.size.value !== count;
    cell.size.round = this.#round;
    this.#set(cell.size, count);
    if (count > ENTRIES_MAX) return this.#sweep(cell, NOT_FOLLOWED);
    const isDue = count <= SMALL || !isSame || hasGrown || this.#round % EVENTS_PER_FULL_READ === 0;
    if (!isDue && cell.writtenIn !== this.#round) return;
    forEachEntry(object, kind, (key, value) =>
      this.#visitChild(cell, kind === "plain" ? "field" : "entry", key, value),
    );
    this.#sweep(cell, undefined);
  }

  /** Counting the fields of a plain object takes long. So a large one is counted seldom, and its writes make up the difference. */
  #count(cell: Cell, { kind, isSame }: { readonly kind: ObjectKind; readonly isSame: boolean }): number {
    const known = isSame && kind === "plain" ? Number(cell.size?.value) : 0;
    if (known > ENTRIES_MAX && this.#round - cell.countedIn < known / EVENTS_PER_FULL_READ)
      return (this.#writes.get(cell.object) ?? []).reduce((sum, { growth }) => sum + growth, known);
    cell.countedIn = this.#round;
    return countEntries(cell.object as object, kind);
  }

  #visitChild(parent: Cell, type: PathStep["type"], key: unknown, value: unknown): void {
    if (typeof key !== "string" && typeof key !== "number") return;
    let cell = (parent.children ??= new Map<unknown, Cell>()).get(key);
    if (cell === undefined) {
      if (this.#cellCount >= CELLS_MAX) return this.#listener(parent, NO_ROOM, undefined);
      this.#cellCount++;
      parent.children.set(key, (cell = new Cell(parent, type, String(key))));
    }
    this.#visit(cell, value);
  }

  /** @returns true if this cell is the path of the object. Of two paths, that from the better root counts, and then the shorter. */
  #claim(cell: Cell, object: object): boolean {
    const owner = this.#owners.get(object);
    if (owner === cell) return true;
    const isHeld = owner?.object === object && !owner.root.instances.isTransient;
    if (isHeld && (owner.root.rank - cell.root.rank || owner.depth - cell.depth) <= 0) {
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
      this.#findWrite(cell)?.site ?? (isFirst && cell.depth === 0 ? cell.root.declaration : undefined),
    );
  }

  /** The last write of this event that has changed a cell, or else the object that holds it. */
  #findWrite({ parent, root, type, name }: Cell): Write | undefined {
    const writes = this.#writes.get(parent === undefined ? (root.holder ?? root.declaration) : parent.object);
    const field = parent === undefined ? root.name : name;
    const isOwn = ({ site, key, growth }: Write): boolean =>
      site.declaration !== undefined ||
      key === ANY_KEY ||
      (type === "size" ? growth !== 0 : isPrimitive(key) && String(key) === field);
    const own = writes?.findLast((write) => isOwn(write) && !Object.is(write.before, write.value));
    return own ?? (parent && this.#findWrite(parent));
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

function isPrimitive(key: unknown): key is string | number {
  return typeof key === "string" || typeof key === "number";
}
