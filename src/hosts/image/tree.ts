// Merges layers in a real folder, by the rules of the OCI image specification, "Applying Changesets".
//
// The names and links of the folder are also kept in memory, and every path is resolved there. The real kernel receives only paths
// whose folders this class has created, so no entry reaches outside, whatever its name or the links before it.
import * as fs from "node:fs";
import { posix } from "node:path";
import type { EntryData } from "tar/core/raw";
import { ImageError } from "./image-error.ts";
import { readLayer, type LayerOptions } from "./layer.ts";
import type { Ownership } from "./owners.ts";
import { followLinks, STUB_MARK } from "./paths.ts";

const WHITEOUT = ".wh.";
/** Hides everything that earlier layers have in its folder. */
const OPAQUE = ".wh..wh..opq";
/** Each entry counts as at least one block, so that the limit also ends an archive of countless empty files. */
const BLOCK_BYTES = 4_096;
const PERMISSIONS = 0o777;

interface Entry extends Ownership {
  /** The last layer that has it. */
  readonly layer: number;
  /** Of a link. */
  readonly target?: string | undefined;
  /** Of a folder. */
  readonly children?: Map<string, Entry> | undefined;
}

type Children = Map<string, Entry>;

export class Tree {
  /** The real folder. */
  readonly root: string;
  /** The size of all entries so far, also of replaced ones. */
  bytes = 0;
  readonly #bytesMax: number;
  readonly #top: Children = new Map();
  #layer = 0;
  #openFile: { readonly fd: number; readonly mode: number; readonly seconds: number } | undefined;

  constructor(root: string, bytesMax: number) {
    this.root = root;
    this.#bytesMax = bytesMax;
    fs.mkdirSync(root);
  }

  /** @throws {ImageError} for a damaged layer, and when the tree exceeds its limit. */
  async addLayer(file: string, options: LayerOptions): Promise<void> {
    this.#layer++;
    try {
      await readLayer(file, options, {
        begin: (entry) => this.#addEntry(entry),
        write: (bytes) => this.#openFile && fs.writeFileSync(this.#openFile.fd, bytes),
        end: () => this.#closeFile(),
      });
    } finally {
      this.#closeFile();
    }
  }

  /** The entries whose real status does not show their owner and mode. */
  *listOwners(folder = "", children = this.#top): Generator<[string, Ownership]> {
    for (const [name, entry] of children) {
      const { uid, gid, mode } = entry;
      if (uid !== 0 || gid !== 0 || mode !== findRealMode(entry)) yield [`${folder}/${name}`, { uid, gid, mode }];
      if (entry.children !== undefined) yield* this.listOwners(`${folder}/${name}`, entry.children);
    }
  }

  #addEntry(written: EntryData): void {
    const { type, size, linkpath = "" } = written;
    if (`${written.path}${linkpath}`.includes("\0") || linkpath.startsWith(STUB_MARK))
      throw new ImageError(
        `The entry ${JSON.stringify(written.path)} has a control character in its name or its link.`,
      );
    this.#count(size);
    const path = this.#resolve(written.path);
    if (path === "/") return;
    const name = posix.basename(path);
    const folder = posix.dirname(path);
    const siblings = this.#createFolders(folder);
    if (name === OPAQUE) return this.#hideEarlier(folder, siblings, [...siblings.keys()]);
    if (name.startsWith(WHITEOUT)) return this.#hideEarlier(folder, siblings, [name.slice(WHITEOUT.length)]);
    const facts = { layer: this.#layer, uid: written.uid ?? 0, gid: written.gid ?? 0, mode: written.mode ?? 0 };
    const earlier = siblings.get(name);
    if (type === "Link") return this.#addHardLink(path, siblings, this.#resolve(linkpath));
    const isFolder = type === "Directory" || type === "GNUDumpDir";
    if (!isFolder || earlier?.children === undefined) this.#remove(path, siblings);
    if (isFolder) {
      this.#putFolder(path, siblings, { ...facts, children: earlier?.children ?? new Map() });
    } else if (type === "SymbolicLink") {
      fs.symlinkSync(linkpath, this.root + path);
      siblings.set(name, { ...facts, mode: PERMISSIONS, target: linkpath });
    } else if (type.endsWith("File")) {
      this.#beginFile(path, written, facts);
      siblings.set(name, facts);
    }
    // Devices and named pipes are left out. A node has a /dev of its own.
  }

  #count(size: number): void {
    this.bytes += Math.max(size, BLOCK_BYTES);
    if (this.bytes > this.#bytesMax)
      throw new ImageError(
        `The image is larger than the cache, which holds ${this.#bytesMax / 1e9} GB. Raise FAULTLINE_IMAGE_CACHE_GB.`,
      );
  }

  /** Follows the links among the folders of a path, but not a link at its end. */
  #resolve(written: string): string {
    const path = posix.resolve("/", written);
    return posix.join(
      followLinks(posix.dirname(path), (one) => this.#find(one)?.target),
      posix.basename(path),
    );
  }

  #find(path: string): Entry | undefined {
    let entry: Entry | undefined;
    let children: Children | undefined = this.#top;
    for (const name of splitPath(path)) {
      entry = children?.get(name);
      children = entry?.children;
    }
    return entry;
  }

  /** An archive need not list the folders above an entry. @returns the entries of the last folder. */
  #createFolders(folder: string): Children {
    let children = this.#top;
    let path = "";
    for (const name of splitPath(folder)) {
      path += `/${name}`;
      if (children.get(name)?.children === undefined) {
        this.#count(0);
        this.#remove(path, children);
        this.#putFolder(path, children, { layer: this.#layer, uid: 0, gid: 0, mode: 0o755, children: new Map() });
      }
      children = children.get(name)?.children as Children;
    }
    return children;
  }

  #putFolder(path: string, siblings: Children, entry: Entry): void {
    if (!siblings.has(posix.basename(path))) fs.mkdirSync(this.root + path);
    fs.chmodSync(this.root + path, findRealMode(entry));
    siblings.set(posix.basename(path), entry);
  }

  #remove(path: string, siblings: Children): void {
    const entry = siblings.get(posix.basename(path));
    if (entry === undefined) return;
    if (entry.children === undefined) fs.unlinkSync(this.root + path);
    else fs.rmSync(this.root + path, { recursive: true });
    siblings.delete(posix.basename(path));
  }

  /** A whiteout hides only what earlier layers have, wherever it stands in its own. */
  #hideEarlier(folder: string, siblings: Children, names: readonly string[]): void {
    for (const name of names) {
      const entry = siblings.get(name);
      if (entry === undefined) continue;
      const path = posix.join(folder, name);
      if (entry.children !== undefined) this.#hideEarlier(path, entry.children, [...entry.children.keys()]);
      if (entry.layer < this.#layer && (entry.children?.size ?? 0) === 0) this.#remove(path, siblings);
    }
  }

  #addHardLink(path: string, siblings: Children, firstPath: string): void {
    if (firstPath === path) return;
    this.#remove(path, siblings);
    const first = this.#find(firstPath);
    if (first === undefined || first.children !== undefined)
      throw new ImageError(`The entry ${path} is a hard link to ${firstPath}, which is no file of the image.`);
    if (first.target === undefined) fs.linkSync(this.root + firstPath, this.root + path);
    else fs.symlinkSync(first.target, this.root + path);
    siblings.set(posix.basename(path), { ...first, layer: this.#layer });
  }

  /** Python and Java compare the times of their files with those in their caches. */
  #beginFile(path: string, written: EntryData, entry: Entry): void {
    const seconds = Math.max(0, Math.floor((written.mtime?.getTime() ?? 0) / 1_000)) || 0;
    this.#openFile = { fd: fs.openSync(this.root + path, "wx"), mode: findRealMode(entry), seconds };
  }

  #closeFile(): void {
    if (this.#openFile === undefined) return;
    const { fd, mode, seconds } = this.#openFile;
    this.#openFile = undefined;
    fs.fchmodSync(fd, mode);
    fs.futimesSync(fd, seconds, seconds);
    fs.closeSync(fd);
  }
}

/** No real file has the bits setuid or setgid. This user can read each one, and can remove the folders again. */
function findRealMode({ mode, children }: Entry): number {
  return (mode & PERMISSIONS) | (children === undefined ? 0o400 : 0o700);
}

function splitPath(path: string): string[] {
  return path === "/" ? [] : path.slice(1).split("/");
}
