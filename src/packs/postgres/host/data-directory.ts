import * as fs from "node:fs";
import type { Installation } from "./installation.ts";

/** The files of a stopped server by their paths, parents first. A folder is `null`. */
export type Snapshot = ReadonlyMap<string, Buffer | null>;

/** Modification time of every restored file, in seconds. Any write changes it. */
const PRISTINE = 1_000_000;

/** A real data directory that serves many runs. */
export class DataDirectory {
  readonly path: string;
  readonly #user: Installation["user"];
  /** The content with which each file was last restored. */
  readonly #restored = new Map<string, Buffer>();

  constructor(path: string, user: Installation["user"]) {
    this.path = path;
    this.#user = user;
    this.#createFolder("");
  }

  /** Makes the directory equal to a snapshot, and writes only the files that differ. */
  restore(snapshot: Snapshot): void {
    const present = this.#list();
    for (const name of present.keys()) {
      if (snapshot.has(name)) continue;
      fs.rmSync(this.path + name, { recursive: true, force: true });
      this.#restored.delete(name);
    }
    for (const [name, content] of snapshot) {
      if (content === null) {
        if (!present.has(name)) this.#createFolder(name);
      } else if (!present.has(name) || this.#findPristine(name) !== content) this.#write(name, content);
    }
  }

  /** Reads the directory. An unchanged file shares its bytes with the snapshot that it came from. */
  capture(): Snapshot {
    const read = (name: string): Buffer => this.#findPristine(name) ?? fs.readFileSync(this.path + name);
    return new Map([...this.#list()].map(([name, isFolder]) => [name, isFolder ? null : read(name)]));
  }

  #findPristine(name: string): Buffer | undefined {
    return fs.lstatSync(this.path + name).mtimeMs === PRISTINE * 1_000 ? this.#restored.get(name) : undefined;
  }

  #write(name: string, content: Buffer): void {
    const { O_WRONLY, O_CREAT, O_NOFOLLOW } = fs.constants;
    const file = fs.openSync(this.path + name, O_WRONLY | O_CREAT | O_NOFOLLOW, 0o600);
    try {
      fs.writeFileSync(file, content);
      // After the write: ext4 flushes a file that was truncated to nothing when it is closed.
      fs.ftruncateSync(file, content.length);
      if (this.#user !== undefined) fs.fchownSync(file, this.#user.uid, this.#user.gid);
      this.#restored.set(name, content);
      fs.futimesSync(file, PRISTINE, PRISTINE);
    } finally {
      fs.closeSync(file);
    }
  }

  #createFolder(name: string): void {
    fs.mkdirSync(this.path + name, 0o700);
    if (this.#user !== undefined) fs.lchownSync(this.path + name, this.#user.uid, this.#user.gid);
  }

  /** @returns each path below a folder, and whether it is a folder. */
  #list(below = "", found = new Map<string, boolean>()): Map<string, boolean> {
    for (const entry of fs.readdirSync(this.path + below, { withFileTypes: true })) {
      const name = `${below}/${entry.name}`;
      found.set(name, entry.isDirectory());
      if (entry.isDirectory()) this.#list(name, found);
    }
    return found;
  }
}
