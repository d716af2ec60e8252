import { DiskError } from "../../ports/errors.ts";
import { byCodeUnit } from "../../data/plain.ts";
import type { RngStream } from "../kernel/rng.ts";
import type { Attributes } from "./attributes.ts";
import { NameTable } from "./name-table.ts";
import { isFilePath, parentDirectory } from "./paths.ts";
import type { Loss } from "./power-loss/losses.ts";
import type { ChangeCounter } from "./power-loss/change-counter.ts";
import { loseUnsynced } from "./power-loss/simulated.ts";
import type { Survival } from "./power-loss/survivors.ts";
import { SimFile } from "./sim-file.ts";

/** The files of a disk, each with all its names. */
export interface DiskCopy {
  readonly files: readonly {
    readonly paths: readonly string[];
    readonly attributes: Readonly<Attributes> | undefined;
    readonly bytes: Uint8Array;
  }[];
  readonly lastInode: number;
}

/**
 * Content of a disk without its timing: files, names, and the durable state of both. Calls take effect at once.
 *
 * A method that throws {@link DiskError} changes nothing.
 */
export class DiskImage {
  readonly names: NameTable;
  readonly counter: ChangeCounter;
  /** The files that the latest process has read. */
  readFiles = new WeakSet<SimFile>();
  /** Total capacity of all files; lower while the disk is full. */
  capacity: number;
  /** True for the empty disk after a wipe. */
  isReplacement = false;
  lastInode = 0;
  /** Running total, so that the capacity check needs no scan. */
  #used = 0;

  /** @param capacityBytes Total capacity of all files. */
  constructor(capacityBytes: number, counter: ChangeCounter) {
    this.counter = counter;
    this.names = new NameTable(counter);
    this.capacity = capacityBytes;
  }

  /** Bytes of all files that have a name. */
  get used(): number {
    return this.#used;
  }

  /** `undefined` when nothing has this name. */
  find(path: string): SimFile | undefined {
    const file = this.names.get(path);
    return file?.isRegular === true ? file : undefined;
  }

  /** @throws {DiskError} `DISK_NOT_FOUND` */
  get(operation: string, path: string): SimFile {
    const file = this.find(path);
    if (file === undefined) throw new DiskError("DISK_NOT_FOUND", operation, path);
    return file;
  }

  list(directory: string): string[] {
    const prefix = directory === "" ? "" : `${directory}/`;
    return [...(this.names.namesIn(directory) ?? [])].filter((name) => this.find(prefix + name)).sort(byCodeUnit);
  }

  write(path: string, bytes: Uint8Array): SimFile {
    const file = this.#open("write", path, bytes.length - (this.names.get(path)?.size ?? 0));
    file.write(bytes);
    file.close();
    return file;
  }

  append(path: string, bytes: Uint8Array): SimFile {
    const file = this.#open("append", path, bytes.length);
    file.append(bytes);
    return file;
  }

  truncate(path: string, length: number): SimFile {
    const file = this.get("truncate", path);
    const isInside = Number.isInteger(length) && length >= 0 && length <= file.size;
    if (!isInside) throw new DiskError("DISK_IO", "truncate", path);
    this.#used -= file.size - length;
    file.truncate(length);
    return file;
  }

  rename(from: string, to: string): SimFile {
    if (!isFilePath(to)) throw new DiskError("DISK_PATH", "rename", to);
    const file = this.get("rename", from);
    if (this.find(to) === undefined) this.#assertNameFits("rename", to);
    this.move(from, to);
    return file;
  }

  /** Renames a name of any kind, over whatever has the new one. */
  move(from: string, to: string): void {
    const file = this.names.get(from);
    if (file === undefined) throw new DiskError("DISK_NOT_FOUND", "rename", from);
    if (from !== to) this.#free(to);
    if (file.attributes?.kind === "directory") this.names.move(from, to, file);
    else this.names.rename(from, to, file);
  }

  /** Creates an empty file of any kind, in place of whatever has the name. */
  create(path: string, attributes: Attributes): SimFile {
    const file = Object.assign(new SimFile(this.counter), { attributes });
    this.link(path, file);
    return file;
  }

  link(path: string, file: SimFile): void {
    this.#free(path);
    this.names.create(path, file);
  }

  /** Creates a file whose name and bytes are durable. */
  adopt(path: string, attributes: Attributes | undefined, bytes: Uint8Array): SimFile {
    const file = Object.assign(new SimFile(this.counter), { attributes });
    file.append(bytes);
    file.makeDurable(file.version);
    this.#used += bytes.length;
    this.names.adopt(path, file);
    return file;
  }

  /** Copies the visible state. */
  copy(): DiskCopy {
    const names = new Map<SimFile, string[]>();
    for (const [path, file] of this.names.entries()) names.set(file, [...(names.get(file) ?? []), path]);
    const files = [...names].map(([file, paths]) => ({
      paths,
      attributes: file.attributes && { ...file.attributes, port: undefined },
      bytes: file.read(),
    }));
    return { files, lastInode: this.lastInode };
  }

  /** Adds the files of a copy to an empty disk. They are durable at once. */
  restore({ files, lastInode }: DiskCopy): void {
    for (const { paths, attributes, bytes } of files) {
      const file = this.adopt(paths[0] as string, attributes && { ...attributes }, bytes);
      for (const path of paths.slice(1)) this.names.adopt(path, file);
    }
    this.lastInode = lastInode;
  }

  /** Accounts for the next size of a file. @throws {DiskError} `DISK_FULL` */
  resize(file: SimFile, size: number, path: string): void {
    const growth = size - file.size;
    if (growth > 0 && this.#used + growth > this.capacity) throw new DiskError("DISK_FULL", "append", path);
    if (file.links > 0) this.#used += growth;
  }

  /** Accounts for the loss of a name. */
  #free(path: string): void {
    const file = this.names.get(path);
    if (file?.links === 1) this.#used -= file.size;
  }

  /** @returns the file that had the name; `undefined` when there was none. */
  remove(path: string): SimFile | undefined {
    const file = this.names.get(path);
    if (file === undefined) return undefined;
    this.#free(path);
    this.names.remove(path, file);
    return file;
  }

  /** Applies a power loss. Afterwards the visible state equals the durable state. */
  powerLoss(rules: Survival, random: RngStream): Loss[] {
    const losses = loseUnsynced(this, rules, random);
    this.recount();
    return losses;
  }

  /** Finds the used bytes again, after something other than a program has changed the files. */
  recount(): void {
    this.#used = 0;
    for (const file of new Set([...this.names.entries()].map(([, one]) => one))) this.#used += file.size;
  }

  /** Every file with its name, by code unit. */
  files(): readonly (readonly [path: string, file: SimFile])[] {
    return [...this.names.entries()].filter(([, file]) => file.isRegular).sort(([a], [b]) => byCodeUnit(a, b));
  }

  /** Finds or creates the file, if `growth` more bytes fit. */
  #open(operation: "write" | "append", path: string, growth: number): SimFile {
    if (growth > 0 && this.#used + growth > this.capacity) throw new DiskError("DISK_FULL", operation, path);
    let file = this.find(path);
    if (file === undefined) {
      this.#assertNameFits(operation, path);
      file = new SimFile(this.counter);
      this.names.create(path, file);
    }
    this.#used += growth;
    return file;
  }

  /** A name cannot be a file and a directory at once. */
  #assertNameFits(operation: string, path: string): void {
    const isDirectory = (name: string): boolean => this.names.get(name)?.attributes?.kind === "directory";
    let clashes = isDirectory(path) || this.names.namesIn(path) !== undefined;
    for (let above = parentDirectory(path); above !== ""; above = parentDirectory(above))
      clashes ||= this.names.get(above) !== undefined && !isDirectory(above);
    if (clashes) throw new DiskError("DISK_PATH", operation, path);
  }
}
