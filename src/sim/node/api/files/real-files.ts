import { createRequire } from "node:module";
import { isAbsolute, sep } from "node:path";
import { isBelow, isInside } from "../../../../data/folders.ts";
import { findRepository, type Border } from "../border.ts";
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

/** The read-only layer below a node's disk: the real files of the project and its packages, and a few given names. Its paths are the node's. */
export class RealFiles {
  /** Folder from which the simulation was started. */
  readonly project: string;
  readonly #outside: Outside;
  readonly #border: Border;
  readonly #machine: NodeProcess["env"]["machine"];
  readonly #root: string;
  /** Folders of the host whose real files the process can read. */
  readonly #visible: readonly string[];
  readonly #entries = new Map<string, RealEntry | undefined>();

  constructor({ env, outside, border, cwd, programFolder = "/" }: NodeProcess) {
    this.#outside = outside;
    this.#border = border;
    this.#machine = env.machine;
    this.#root = cwd;
    const started = outside(() => process.cwd());
    this.project = border.toNodeIfOwn(started);
    const own = [border.toHost(cwd), programFolder].filter((folder) => folder !== "/");
    this.#visible = [started, ...outside(() => own.map(findRepository))];
  }

  /** Finds what a path leads to, through real symbolic links. */
  find(path: string): RealEntry | undefined {
    if (!this.#entries.has(path)) this.#entries.set(path, this.#stat(path));
    return this.#entries.get(path);
  }

  findLink(path: string): RealEntry | undefined {
    if (!this.isVisible(path)) return undefined;
    const file = this.#border.toHost(path);
    if (this.#try(() => fs.lstatSync(file, { throwIfNoEntry: false }))?.isSymbolicLink() !== true) return undefined;
    const real = this.#outside(() => fs.readlinkSync(file));
    const target = isAbsolute(real) ? this.#border.toNode(real) : real.replaceAll(sep, "/");
    return { kind: "symlink", size: Buffer.byteLength(target), target };
  }

  list(path: string): readonly string[] {
    if (!this.isVisible(path)) return [];
    const folder = this.#border.toHost(path);
    noteRealFile("list", folder);
    return this.#try(() => fs.readdirSync(folder)) ?? [];
  }

  read(path: string): Buffer {
    const file = this.#use(path);
    const content = this.#outside(() => fs.readFileSync(file));
    this.#machine?.noteAside?.({ type: "real-read", path, file, bytes: content.length });
    return content;
  }

  /** Reads from an offset until the target is full or the file ends. @returns the number of bytes. */
  readInto(path: string, target: Buffer, from: number): number {
    const file = this.#use(path);
    const bytes = this.#outside(() => {
      const fd = fs.openSync(file, "r");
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
    this.#machine?.noteAside?.({ type: "real-read", path, file, bytes });
    return bytes;
  }

  resolveLinks(path: string): string {
    const file = this.#border.toHost(path);
    const real = this.isVisible(path) ? this.#try(() => fs.realpathSync(file)) : undefined;
    return real === undefined || real === file ? path : this.#border.toNode(real);
  }

  isVisible(path: string): boolean {
    const file = this.#border.toHost(path);
    return this.#visible.some((folder) => isInside(file, folder)) || /\/node_modules(?:\/|$)/.test(path);
  }

  #stat(path: string): RealEntry | undefined {
    if (DEVICES.has(path)) return { kind: "device", size: 0 };
    // Folders above the project exist, and are empty, so that a run does not depend on its neighbours.
    if (GIVEN.has(path) || isBelow(this.#root, path) || this.#border.isMountParent(path)) return DIRECTORY;
    const file = this.#border.toHost(path);
    if (this.#visible.some((folder) => isInside(folder, file))) return DIRECTORY;
    if (!this.isVisible(path)) return undefined;
    noteRealFile("find", file);
    const stats = this.#try(() => fs.statSync(file, { throwIfNoEntry: false }));
    if (stats?.isFile() === true) return { kind: "file", size: stats.size };
    return stats?.isDirectory() === true ? DIRECTORY : undefined;
  }

  /** @returns the host's path of a file that the program reads. */
  #use(path: string): string {
    const file = this.#border.toHost(path);
    noteRealFile("find", file);
    return file;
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
