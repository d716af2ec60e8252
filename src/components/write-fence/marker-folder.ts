import { writeDraft } from "../../ports/defaults/replace-file.ts";
import type { Disk } from "../../ports/disk.ts";
import { DiskError, type DiskErrorCode } from "../../ports/errors.ts";

/** Content of `.primary` and `.primary.blocked`. */
export interface Marker {
  readonly node: string;
  readonly epoch: number;
}

/**
 * Content under a marker's name: a fence's marker, another object (`foreign`: an empty file, LiteFS's hostname, a
 * directory), or nothing.
 */
export type Found = Marker | "foreign" | undefined;

/** Epoch of a marker; 0 for anything else. */
export function epochOf(found: Found): number {
  return found === undefined || found === "foreign" ? 0 : found.epoch;
}
/** Node that wrote a marker; `""` for anything else. */
export function ownerOf(found: Found): string {
  return found === undefined || found === "foreign" ? "" : found.node;
}

/** Numbers tried for the new name of a foreign file. */
const ASIDE_MAX = 100;

/** Directory of a node's markers. Keeps foreign files that have a marker's name. */
export class MarkerFolder {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #node: string;

  /** @param options.directory  `""` for the root of the disk. */
  constructor(options: { readonly disk: Disk; readonly directory: string; readonly node: string }) {
    this.#disk = options.disk;
    this.#directory = options.directory;
    this.#node = options.node;
  }

  path(name: string): string {
    return this.#directory === "" ? name : `${this.#directory}/${name}`;
  }

  async read(name: string): Promise<Found> {
    try {
      const bytes = await this.#disk.read(this.path(name));
      return bytes === undefined ? undefined : (markerOf(bytes) ?? "foreign");
    } catch (error) {
      // `read` gives `undefined` for a missing file, so "not found" means a broken link.
      if (isNoFile(error) || isDiskError(error, "DISK_NOT_FOUND")) return "foreign";
      throw error;
    }
  }

  /** Writes a marker so that it is whole or absent after a crash; {@link sync} makes its name durable. */
  async write(name: string, epoch: number): Promise<void> {
    const marker: Marker = { node: this.#node, epoch };
    const bytes = new TextEncoder().encode(JSON.stringify(marker));
    await this.#move(await writeDraft({ disk: this.#disk, path: this.path(name) }, bytes), name);
  }

  /** Renames over a file with the new name. A directory with that name is moved aside first. */
  rename(from: string, to: string): Promise<void> {
    return this.#move(this.path(from), to);
  }

  async #move(fromPath: string, to: string): Promise<void> {
    try {
      await this.#disk.rename(fromPath, this.path(to));
    } catch (error) {
      if (!isNoFile(error)) throw error;
      await this.setAside(to);
      await this.#disk.rename(fromPath, this.path(to));
    }
  }

  async remove(name: string): Promise<void> {
    await this.#disk.remove(this.path(name));
  }

  /** Moves a foreign file to a free name in the same directory. @returns that name. */
  async setAside(name: string): Promise<string> {
    for (let copy = 1; ; copy++) {
      const aside = `${name}.foreign-${String(copy)}`;
      if (copy < ASIDE_MAX && (await this.read(aside)) !== undefined) continue;
      await this.#disk.rename(this.path(name), this.path(aside));
      return aside;
    }
  }

  /** Makes the names in the directory durable. */
  async sync(): Promise<void> {
    await this.#disk.syncDirectory(this.#directory);
  }
}

/** True if a path is no readable file: a directory, a loop of links, or a file that is too large for Node. */
function isNoFile(error: unknown): boolean {
  return isDiskError(error, "DISK_PATH");
}

function isDiskError(error: unknown, code: DiskErrorCode): boolean {
  return error instanceof DiskError && error.code === code;
}

function markerOf(bytes: Uint8Array): Marker | undefined {
  try {
    const { node, epoch } = JSON.parse(new TextDecoder().decode(bytes)) as Partial<Record<keyof Marker, unknown>>;
    return typeof node === "string" && typeof epoch === "number" && Number.isSafeInteger(epoch)
      ? { node, epoch }
      : undefined;
  } catch {
    return undefined;
  }
}
