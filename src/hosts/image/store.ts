// The cache of unpacked images. Each has a folder with the name of its id, which appears at once and whole:
//
//   images-1/ID/root         its files
//   images-1/ID/image.json   its configuration, size and owners; the time of this file is that of its last use
//   images-1/ID/owners-*     the owners by real inode, for the kernel
//   images-1/keys/HASH       the id behind a name or an archive
//   images-1/draft-*         work in progress
import { hash } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { createAtomically } from "../../cache/cache-folder.ts";
import { findCodeFolder } from "../cache.ts";
import { ImageError } from "./image-error.ts";
import type { ImageConfig, Manifest } from "./manifest.ts";
import { formatOwnerTable, type Ownership } from "./owners.ts";

/** The number changes with the form of the cache. */
const FOLDER = "images-1";
/** Room for about thirty images of databases. */
const DEFAULT_GB = 20;
/** Another process may still run an image that was used so recently, or may still write such a draft. */
const IN_USE_MS = 3_600_000;
const ID = /^[\da-f]{64}$/;
const DRAFT = "draft-";

export interface Image {
  /** The hash of its configuration, in hexadecimal, as `docker images` shows it. It covers every file. */
  readonly id: string;
  readonly config: ImageConfig;
  /** The real folder with its files. */
  readonly root: string;
  /** By path, for the entries that do not belong to root or do not have their real mode. */
  readonly owners: ReadonlyMap<string, Ownership>;
  /** The real file with the same facts for the kernel. */
  readonly ownerTable: string;
}

interface Stored {
  readonly config: ImageConfig;
  readonly bytes: number;
  readonly owners: readonly (readonly [string, Ownership])[];
}

export class ImageStore {
  readonly bytesMax = readLimit();
  readonly #folder = join(findCodeFolder({ program: "command", title: "An image" }), FOLDER);

  constructor() {
    fs.mkdirSync(join(this.#folder, "keys"), { recursive: true });
  }

  /** Notes a use of an image, which protects it from removal. @returns false if it has left the cache. */
  static keep({ root }: Pick<Image, "root">): boolean {
    const file = join(root, "..", "image.json");
    if (!fs.existsSync(file)) return false;
    fs.utimesSync(file, new Date(), new Date());
    return true;
  }

  /** The image that {@link remember} has noted for a key, if the cache still has it. */
  recall(key: string): Image | undefined {
    const file = this.#locateKey(key);
    return fs.existsSync(file) ? this.#open(fs.readFileSync(file, "utf8")) : undefined;
  }

  remember(key: string, image: Image): Image {
    createAtomically(this.#locateKey(key), (draft) => fs.writeFileSync(draft, image.id));
    return image;
  }

  /** Unpacks an image unless the cache has it, and then removes the least recently used ones that exceed the limit. */
  async add({ id, config, layers }: Manifest): Promise<Image> {
    const known = this.#open(id);
    if (known !== undefined) return known;
    const { Tree } = await import("./tree.ts");
    await this.withDraft(async (draft) => {
      const tree = new Tree(join(draft, "root"), this.bytesMax);
      for (const [i, { findFile, digest }] of layers.entries())
        await tree.addLayer(findFile(), { title: `Layer ${i + 1}`, digest });
      const stored: Stored = { config, bytes: tree.bytes, owners: [...tree.listOwners()] };
      fs.writeFileSync(join(draft, "image.json"), JSON.stringify(stored));
      try {
        fs.renameSync(draft, join(this.#folder, id));
      } catch (error) {
        // Another process may have been quicker.
        if (this.#open(id) === undefined) throw error;
      }
    });
    this.#trim();
    return this.#open(id) as Image;
  }

  /** Lends an empty folder. It lies in the cache, because /tmp is often too small for an image. */
  async withDraft<Result>(use: (folder: string) => Promise<Result>): Promise<Result> {
    const draft = fs.mkdtempSync(join(this.#folder, DRAFT));
    try {
      return await use(draft);
    } finally {
      fs.rmSync(draft, { recursive: true, force: true });
    }
  }

  #locateKey(key: string): string {
    return join(this.#folder, "keys", hash("sha256", key));
  }

  #read(id: string): Stored {
    return JSON.parse(fs.readFileSync(join(this.#folder, id, "image.json"), "utf8")) as Stored;
  }

  #open(id: string): Image | undefined {
    const root = join(this.#folder, id, "root");
    if (!ID.test(id) || !ImageStore.keep({ root })) return undefined;
    const stored = this.#read(id);
    const owners = new Map(stored.owners);
    // A cache that CI has restored has other inodes.
    const { dev, ino, ctimeNs } = fs.statSync(root, { bigint: true });
    const ownerTable = join(this.#folder, id, `owners-${dev}-${ino}-${ctimeNs}`);
    if (!fs.existsSync(ownerTable))
      createAtomically(ownerTable, (draft) => fs.writeFileSync(draft, formatOwnerTable(root, owners)));
    return { id, config: stored.config, root, owners, ownerTable };
  }

  #trim(): void {
    const names = fs.readdirSync(this.#folder);
    const findAgeMs = (...path: string[]): number =>
      Date.now() - (fs.statSync(join(this.#folder, ...path), { throwIfNoEntry: false })?.mtimeMs ?? Infinity);
    for (const name of names)
      if (name.startsWith(DRAFT) && findAgeMs(name) > IN_USE_MS)
        fs.rmSync(join(this.#folder, name), { recursive: true, force: true });
    const images = names.filter((name) => ID.test(name)).map((id) => ({ id, ageMs: findAgeMs(id, "image.json") }));
    let bytes = 0;
    for (const { id, ageMs } of images.sort((a, b) => a.ageMs - b.ageMs)) {
      try {
        bytes += this.#read(id).bytes;
        if (bytes <= this.bytesMax || ageMs < IN_USE_MS) continue;
        // No process ever sees a part of an image.
        const draft = join(this.#folder, DRAFT + id);
        fs.renameSync(join(this.#folder, id), draft);
        fs.rmSync(draft, { recursive: true, force: true });
      } catch (error) {
        // Another process may be removing it too.
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      }
    }
  }
}

function readLimit(): number {
  const text = process.env["FAULTLINE_IMAGE_CACHE_GB"] || String(DEFAULT_GB);
  if (Number(text) > 0) return Number(text) * 1e9;
  throw new ImageError(`Invalid FAULTLINE_IMAGE_CACHE_GB "${text}"; expected a number of gigabytes, such as 20.`);
}
