import { readdirSync, statSync } from "node:fs";
import { outsideNodes as outside, sandbox } from "../../patches/sandbox.ts";

/** A program looks a name up or reads its file, or it lists a folder. */
export type FileUse = "find" | "list";

const createWatchList = (): Set<FileWatch> => new Set();

/** Reports to the active watches that a program is about to use a real file. */
export function noteRealFile(use: FileUse, path: string): void {
  for (const watch of sandbox.cached(createWatchList)) watch.note(use, path);
}

/** The real files that programs used, to find out later whether they would see the same again. */
export class FileWatch {
  readonly #seen = { find: new Map<string, string>(), list: new Map<string, string>() };

  async during<T>(work: () => Promise<T>): Promise<T> {
    const active = sandbox.cached(createWatchList).add(this);
    try {
      return await work();
    } finally {
      active.delete(this);
    }
  }

  note(use: FileUse, path: string): void {
    if (!this.#seen[use].has(path)) this.#seen[use].set(path, describe(use, path));
  }

  hasChanged(): boolean {
    return (["find", "list"] as const).some((use) =>
      [...this.#seen[use]].some(([path, before]) => describe(use, path) !== before),
    );
  }
}

/** Every write sets `ctime`, and no program can set it back. */
function describe(use: FileUse, path: string): string {
  return outside(() => {
    try {
      if (use === "list") return readdirSync(path).join("/");
      const stats = statSync(path, { bigint: true });
      return stats.isFile() ? `${stats.ino} ${stats.size} ${stats.ctimeNs}` : "no file";
    } catch {
      return "absent";
    }
  });
}
