import type { Disk } from "../../ports/disk.ts";

/** Note on the disk of a node that shut itself down. */
export interface ShutdownNote {
  readonly node: string;
  readonly reason: string;
}

/**
 * A file that prevents the start of a node that stopped itself for safety, until an operator has checked it and
 * removed the file.
 */
export class ShutdownFlag {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #path: string;

  /** @param options.directory  Default `litefs` (the mount `/litefs` of litefs-py). */
  constructor(options: { readonly disk: Disk; readonly directory?: string }) {
    this.#disk = options.disk;
    this.#directory = options.directory ?? "litefs";
    this.#path = `${this.#directory}/.shutdown`;
  }

  get path(): string {
    return this.#path;
  }

  /** Content of the note; `undefined` if the node may start. A flag created by hand also prevents the start. */
  async read(): Promise<ShutdownNote | undefined> {
    const bytes = await this.#disk.read(this.#path);
    return bytes === undefined ? undefined : noteOf(new TextDecoder().decode(bytes));
  }

  /** Resolves when the file is durable. */
  async raise(note: ShutdownNote): Promise<void> {
    const fresh = `${this.#path}.new`;
    await this.#disk.write(fresh, new TextEncoder().encode(JSON.stringify(note)));
    await this.#disk.sync(fresh);
    await this.#disk.rename(fresh, this.#path);
    await this.#disk.syncDirectory(this.#directory);
  }

  /** Lets the node start again; resolves when that is durable. */
  async clear(): Promise<void> {
    await this.#disk.remove(this.#path);
    await this.#disk.syncDirectory(this.#directory);
  }
}

function noteOf(text: string): ShutdownNote {
  try {
    const { node, reason } = JSON.parse(text) as Partial<Record<keyof ShutdownNote, unknown>>;
    if (typeof node === "string" && typeof reason === "string") return { node, reason };
  } catch {
    // Not written by a node.
  }
  return { node: "", reason: text.trim().slice(0, 200) || "no reason given" };
}
