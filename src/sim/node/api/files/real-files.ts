import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type { NodeProcess, Outside } from "../node-process.ts";
import { noteRealFile } from "./file-watch.ts";

/** The real module, for files of this machine. */
const fs = createRequire(import.meta.url)("node:fs") as typeof import("node:fs");

/** Names that every machine has. */
const GIVEN: ReadonlySet<string> = new Set(["/", "/tmp", "/home", "/home/node", "/dev"]);
export const DEVICES: ReadonlySet<string> = new Set(["/dev/null", "/dev/stdout", "/dev/stderr"]);

export interface RealEntry {
  readonly kind: "file" | "directory" | "symlink" | "device";
  readonly size: number;
  readonly target?: string;
}

export const DIRECTORY: RealEntry = { kind: "directory", size: 4_096 };

/** The read-only layer below a node's disk: the real files of the project and its packages, and a few given names. */
export class RealFiles {
  /** Folder from which the simulation was started. */
  readonly project: string;
  readonly #outside: Outside;
  readonly #root: string;
  /** Folders whose real files the process can read. */
  readonly #visible: readonly string[];
  readonly #entries = new Map<string, RealEntry | undefined>();

  constructor({ outside, cwd, programFolder = cwd }: NodeProcess) {
    this.#outside = outside;
    this.#root = cwd;
    this.project = outside(() => process.cwd());
    const own = [cwd, programFolder].filter((folder) => folder !== "/");
    this.#visible = [this.project, ...outside(() => own.map(findRepository))];
  }

  /** Finds what a path leads to, through real symbolic links. */
  find(path: string): RealEntry | undefined {
    if (!this.#entries.has(path)) this.#entries.set(path, this.#stat(path));
    return this.#entries.get(path);
  }

  findLink(path: string): RealEntry | undefined {
    if (!this.isVisible(path)) return undefined;
    if (this.#try(() => fs.lstatSync(path, { throwIfNoEntry: false }))?.isSymbolicLink() !== true) return undefined;
    const target = this.#outside(() => fs.readlinkSync(path));
    return { kind: "symlink", size: Buffer.byteLength(target), target };
  }

  list(path: string): readonly string[] {
    if (this.isVisible(path)) noteRealFile("list", path);
    return (this.isVisible(path) ? this.#try(() => fs.readdirSync(path)) : undefined) ?? [];
  }

  read(path: string): Buffer {
    noteRealFile("find", path);
    return this.#outside(() => fs.readFileSync(path));
  }

  /** Reads from an offset until the target is full or the file ends. @returns the number of bytes. */
  readInto(path: string, target: Buffer, from: number): number {
    noteRealFile("find", path);
    return this.#outside(() => {
      const fd = fs.openSync(path, "r");
      try {
        for (let count = 0; ;) {
          const more = fs.readSync(fd, target, count, target.length - count, from + count);
          if (more === 0) return count;
          count += more;
        }
      } finally {
        fs.closeSync(fd);
      }
    });
  }

  resolveLinks(path: string): string {
    return (this.isVisible(path) ? this.#try(() => fs.realpathSync(path)) : undefined) ?? path;
  }

  isVisible(path: string): boolean {
    return this.#visible.some((folder) => isBelow(folder, path)) || /\/node_modules(?:\/|$)/.test(path);
  }

  #stat(path: string): RealEntry | undefined {
    if (DEVICES.has(path)) return { kind: "device", size: 0 };
    // Folders above the project exist, and are empty, so that a run does not depend on its neighbours.
    if (GIVEN.has(path) || [this.#root, ...this.#visible].some((folder) => isBelow(path, folder))) return DIRECTORY;
    if (this.isVisible(path)) noteRealFile("find", path);
    const stats = this.isVisible(path) ? this.#try(() => fs.statSync(path, { throwIfNoEntry: false })) : undefined;
    if (stats?.isFile() === true) return { kind: "file", size: stats.size };
    return stats?.isDirectory() === true ? DIRECTORY : undefined;
  }

  /** A real file that cannot be inspected does not exist. */
  #try<T>(work: () => T): T | undefined {
    try {
      return this.#outside(work);
    } catch {
      return undefined;
    }
  }
}

/** The nearest folder with a Git repository, else the outermost with a `package.json`, else the folder itself. */
function findRepository(folder: string): string {
  let outermost = folder;
  for (let here = folder; here !== dirname(here); here = dirname(here)) {
    if (fs.existsSync(join(here, ".git"))) return here;
    if (fs.existsSync(join(here, "package.json"))) outermost = here;
  }
  return outermost;
}

export function isBelow(folder: string, path: string): boolean {
  return folder === "/" || path === folder || path.startsWith(`${folder}/`);
}
