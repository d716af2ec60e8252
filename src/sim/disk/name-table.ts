import { DirectoryIndex } from "./directory-index.ts";
import { parentDirectory } from "./paths.ts";
import { listPaths } from "./power-loss/posix.ts";
import type { ChangeCounter, Stamp } from "./power-loss/change-counter.ts";
import type { SimFile } from "./sim-file.ts";

/** A change of names that is visible and not yet durable. A rename is one operation: it is undone whole or not at all. */
export type NameOperation = { readonly replaced?: SimFile | undefined } & (
  | { readonly kind: "create"; readonly path: string; readonly file: SimFile }
  | { readonly kind: "rename"; readonly from: string; readonly path: string; readonly file: SimFile }
  | { readonly kind: "move"; readonly from: string; readonly path: string; readonly file: SimFile }
  | { readonly kind: "remove"; readonly path: string; readonly file: SimFile }
);

export type UnsyncedOperation = NameOperation & { readonly stamp: Stamp };

/**
 * Maps names to files, both as processes see them and as they will be after a power loss.
 *
 * A directory has an entry if a Node.js program made it. Its rename (`move`) or removal follows all earlier changes of
 * names to the device, and precedes later ones inside it, as in the journal of ext4.
 */
export class NameTable {
  #visible = new Map<string, SimFile>();
  readonly #durable = new Map<string, SimFile>();
  #unsynced: UnsyncedOperation[] = [];
  #index = new DirectoryIndex();
  readonly #durableIndex = new DirectoryIndex();
  /** The last move, which may be unsynced; at most one is. */
  #move: Extract<NameOperation, { kind: "move" }> | undefined;
  /** Directories in which names were removed since the last commit. */
  readonly #emptied = new Set<string>();

  readonly #counter: ChangeCounter;

  /** @param counter  Stamps each change. */
  constructor(counter: ChangeCounter) {
    this.#counter = counter;
  }

  get unsynced(): readonly UnsyncedOperation[] {
    return this.#unsynced;
  }

  /** Every file that has a name or may get one back, with its last one. */
  listKnownFiles(): Map<SimFile, string> {
    const files = new Map<SimFile, string>();
    for (const [path, file] of this.#durable) files.set(file, path);
    for (const { path, file } of this.#unsynced) files.set(file, path);
    for (const [path, file] of this.#visible) files.set(file, path);
    return files;
  }

  get(path: string): SimFile | undefined {
    return this.#visible.get(path);
  }
  getDurable(path: string): SimFile | undefined {
    return this.#durable.get(path);
  }
  paths(): IterableIterator<string> {
    return this.#visible.keys();
  }
  entries(): IterableIterator<[string, SimFile]> {
    return this.#visible.entries();
  }

  /** Names of the files and directories in a directory; `undefined` if there are none. */
  namesIn(directory: string): ReadonlySet<string> | undefined {
    return this.#index.get(directory);
  }

  /** Gives a file a name, in place of whatever has it. */
  create(path: string, file: SimFile): void {
    this.#show(path, file);
    this.#log({ kind: "create", path, file });
  }

  /** As {@link create}, durable at once. */
  adopt(path: string, file: SimFile): void {
    this.#commitMove([path]);
    this.#show(path, file);
    this.#apply({ kind: "create", path, file });
  }

  rename(from: string, path: string, file: SimFile): void {
    if (from === path) return;
    const replaced = this.#visible.get(path);
    this.#hide(from);
    this.#show(path, file);
    this.#log({ kind: "rename", from, path, file, replaced });
  }

  /** Renames a directory that has an entry, with all names below it. */
  move(from: string, path: string, file: SimFile): void {
    this.commit();
    for (const old of [from, ...this.#index.below(from)]) {
      const moved = this.#visible.get(old);
      this.#hide(old);
      if (moved !== undefined) this.#show(path + old.slice(from.length), moved);
    }
    const move = { kind: "move", from, path, file } as const;
    this.#log(move);
    this.#move = move;
  }

  remove(path: string, file: SimFile): void {
    if (this.#emptied.has(path)) this.commit();
    this.#hide(path);
    this.#log({ kind: "remove", path, file });
  }

  #show(path: string, file: SimFile): void {
    const replaced = this.#visible.get(path);
    if (replaced !== undefined) replaced.links--;
    if (++file.links > 1) file.isLinked = true;
    this.#visible.set(path, file);
    this.#index.add(path);
  }

  #hide(path: string): void {
    const file = this.#visible.get(path);
    if (file !== undefined) file.links--;
    if (file?.attributes !== undefined) this.#emptied.add(parentDirectory(path));
    this.#visible.delete(path);
    this.#index.delete(path, (other) => this.#visible.has(other));
  }

  #log(operation: NameOperation): void {
    if (this.#move !== undefined) this.#commitMove(listPaths(operation));
    this.#unsynced.push(Object.assign(operation, { stamp: this.#counter.stamp() }));
  }

  /** Makes the last move durable if one of these paths depends on it. */
  #commitMove(paths: readonly string[]): void {
    const move = this.#move;
    const isInside = (path: string): boolean =>
      listPaths(move as NameOperation).some((top) => `${path}/`.startsWith(`${top}/`));
    if (move === undefined || !paths.some(isInside)) return;
    this.makeDurable(new Set([move]));
    this.#move = undefined;
  }

  /** Makes every change of a name durable. */
  commit(): void {
    for (const operation of this.#unsynced.splice(0)) this.#apply(operation);
    this.#move = undefined;
    this.#emptied.clear();
  }

  /** Operations that a sync of `directory` must make durable if it is issued now, with those they depend on. */
  unsyncedIn(directory: string): ReadonlySet<NameOperation> {
    const wanted = new Set<NameOperation>();
    const paths = new Set<string>();
    for (let i = this.#unsynced.length - 1; i >= 0; i--) {
      const operation = this.#unsynced[i] as NameOperation;
      const touched = listPaths(operation);
      if (!touched.some((path) => parentDirectory(path) === directory || paths.has(path))) continue;
      wanted.add(operation);
      for (const path of touched) paths.add(path);
    }
    return wanted;
  }

  makeDurable(operations: ReadonlySet<NameOperation>): void {
    if (operations.size === 0) return;
    const rest: UnsyncedOperation[] = [];
    for (const operation of this.#unsynced) {
      if (operations.has(operation)) this.#apply(operation);
      else rest.push(operation);
    }
    this.#unsynced = rest;
  }

  /**
   * Applies a power loss, which undoes some operations. Afterwards visible and durable names are the same.
   * A directory whose creation is undone takes the names below it along.
   */
  powerLoss(lost: ReadonlySet<NameOperation>): void {
    for (const operation of this.#unsynced) if (!lost.has(operation)) this.#apply(operation);
    for (const { kind, path, file } of lost)
      if (kind === "create" && file.attributes?.kind === "directory" && !this.#durable.has(path))
        for (const below of [...this.#durableIndex.below(path)]) this.#forget(below);
    this.#unsynced = [];
    this.#move = undefined;
    for (const file of [...this.#visible.values(), ...this.#durable.values()]) file.links = 0;
    this.#visible = new Map();
    this.#index = new DirectoryIndex();
    for (const [path, file] of this.#durable) this.#show(path, file);
  }

  #apply(operation: NameOperation): void {
    const { kind, path, file } = operation;
    if (operation.kind === "move") return this.#applyMove(operation.from, path);
    // A file has one durable name: a rename or removal that survives without the operations before it acts on whatever name that is.
    const old = !file.isLinked ? file.durableName : kind === "create" ? undefined : listPaths(operation)[0];
    if (old !== undefined && this.#durable.get(old) === file) this.#forget(old);
    if (kind !== "remove") this.#store(path, file);
  }

  #applyMove(from: string, to: string): void {
    for (const old of [from, ...this.#durableIndex.below(from)]) {
      const file = this.#durable.get(old);
      this.#forget(old);
      if (file !== undefined) this.#store(to + old.slice(from.length), file);
    }
  }

  #store(path: string, file: SimFile): void {
    const replaced = this.#durable.get(path);
    if (replaced !== undefined) replaced.durableName = undefined;
    this.#durable.set(path, file);
    this.#durableIndex.add(path);
    file.durableName = path;
  }

  #forget(path: string): void {
    const file = this.#durable.get(path);
    if (file !== undefined) file.durableName = undefined;
    this.#durable.delete(path);
    this.#durableIndex.delete(path, (other) => this.#durable.has(other));
  }
}
