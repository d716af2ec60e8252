// The temporary folder of `run --base`. It has links to the user's packages, so a path below it may lead into the working tree.
// Every write and removal of the search therefore goes through `PrivateFolder.claim`, which checks the real path.
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { hostname, tmpdir } from "node:os";
import { basename, dirname, isAbsolute, join, relative, sep } from "node:path";
import { BlameObstacle } from "./repository.ts";

const PREFIX = "faultline-base-";
/** A folder whose process we cannot ask for, such as one of another container, counts as abandoned after this time. */
const ABANDONED_AFTER_MS = 24 * 3_600_000;

export class PrivateFolder {
  /** Its real path. */
  readonly path: string;

  /** Also removes the folders of searches that were killed, since those have copies of `.env`. */
  constructor() {
    const parent = fs.realpathSync(tmpdir());
    const prefix = `${PREFIX}${createHash("sha256").update(hostname()).digest("hex").slice(0, 8)}-`;
    removeAbandoned(parent, prefix);
    this.path = fs.mkdtempSync(join(parent, `${prefix}${process.pid}-`));
  }

  /**
   * Makes a path ready for a new entry: it creates the folders above the path, and removes what is at the path. Of a link, only the
   * link is removed.
   *
   * @returns the real path at which to write.
   * @throws {BlameObstacle} if a link above the path leads out of this folder.
   */
  claim(path: string): string {
    const real = this.#resolve(path);
    fs.mkdirSync(dirname(real), { recursive: true });
    if (isLink(real)) fs.unlinkSync(real);
    else fs.rmSync(real, { recursive: true, force: true });
    return real;
  }

  remove(path: string): void {
    if (readEntry(path) !== undefined) this.claim(path);
  }

  rename(from: string, to: string): void {
    fs.renameSync(this.#resolve(from), this.claim(to));
  }

  destroy(): void {
    fs.rmSync(this.path, { recursive: true, force: true, maxRetries: 3 });
  }

  #resolve(path: string): string {
    const real = join(resolveExisting(dirname(path)), basename(path));
    if (findInside(this.path, real)) return real;
    throw new BlameObstacle(
      `The search would have to change ${real}, which a link of the base leads to. It changes nothing outside its temporary folder.`,
    );
  }
}

/** The path from a folder to a place in it, which is empty for the folder itself; `undefined` for any other place. */
export function findInside(folder: string, path: string): string | undefined {
  const inner = relative(folder, path);
  return inner.split(sep)[0] === ".." || isAbsolute(inner) ? undefined : inner;
}

/** Follows no link at the path itself. @returns `undefined` also if a file is in the place of a folder above it. */
export function readEntry(path: string): fs.Stats | undefined {
  try {
    return fs.lstatSync(path, { throwIfNoEntry: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOTDIR") return undefined;
    throw error;
  }
}

export function isLink(path: string): boolean {
  return readEntry(path)?.isSymbolicLink() === true;
}

/** The real path of a place whose last folders may not exist yet. `mkdir` follows no broken link, so such a link can stay in it. */
function resolveExisting(path: string): string {
  if (fs.existsSync(path) || dirname(path) === path) return fs.realpathSync(path);
  return join(resolveExisting(dirname(path)), basename(path));
}

/** @param ownPrefix  That of this machine's folders, which the id of a process follows. */
function removeAbandoned(parent: string, ownPrefix: string): void {
  try {
    for (const name of fs.readdirSync(parent).filter((own) => own.startsWith(PREFIX))) {
      const entry = readEntry(join(parent, name));
      if (entry?.isDirectory() !== true || entry.uid !== (process.getuid?.() ?? entry.uid)) continue;
      const isAbandoned = name.startsWith(ownPrefix)
        ? !isRunning(Number.parseInt(name.slice(ownPrefix.length), 10))
        : Date.now() - entry.mtimeMs > ABANDONED_AFTER_MS;
      if (isAbandoned) fs.rmSync(join(parent, name), { recursive: true, force: true });
    }
  } catch {
    // Another search is removing the same folder, or Windows still has a file of it open. The next search tries again.
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
}
