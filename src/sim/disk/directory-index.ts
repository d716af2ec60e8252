import { parentDirectory } from "./paths.ts";

/** The names in each directory. A directory is in it while any path lies below it. */
export class DirectoryIndex {
  readonly #names = new Map<string, Set<string>>();

  /** Names of files and directories, in any order; `undefined` if there are none. */
  get(directory: string): ReadonlySet<string> | undefined {
    return this.#names.get(directory);
  }

  add(path: string): void {
    const directory = parentDirectory(path);
    const names = this.#names.get(directory) ?? new Set();
    if (names.size === 0) {
      this.#names.set(directory, names);
      if (directory !== "") this.add(directory);
    }
    names.add(nameOf(path));
  }

  /** Removes a path, and each directory that existed only through it. */
  delete(path: string, hasEntry: (path: string) => boolean): void {
    if (path === "" || this.#names.has(path) || hasEntry(path)) return;
    const directory = parentDirectory(path);
    const names = this.#names.get(directory);
    if (names?.delete(nameOf(path)) !== true || names.size > 0) return;
    this.#names.delete(directory);
    this.delete(directory, hasEntry);
  }

  /** All paths below a directory, at any depth. */
  *below(directory: string): Generator<string> {
    for (const name of this.#names.get(directory) ?? []) {
      yield `${directory}/${name}`;
      yield* this.below(`${directory}/${name}`);
    }
  }
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
