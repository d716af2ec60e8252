import type { MountPort } from "../../ports/mount.ts";

export type { MountPort };

/** A node as LiteFS sees it. `disconnected`: not the primary, and connected to none. */
export type LiteFSRole = "primary" | "replica" | "disconnected";

/**
 * Reads the files that LiteFS shows in its mount beside the databases.
 *
 * | file      | on the primary | on a connected replica | on any other node              |
 * | `.primary`| missing        | hostname of the primary| missing                        |
 * | `.lag`    | `+000000000`   | ms behind the primary  | ms since its last message, or `+2147483647` |
 *
 * @remarks A disconnected replica whose primary's clock was ahead shows a lag of 0 for one millisecond. LiteFS itself
 * refuses its writes.
 * @see superfly/litefs, `fuse/primary_node.go`, `fuse/lag_node.go`, `fuse/pos_node.go`; fly.io/docs/litefs/primary.
 */
export class LiteFSFiles {
  readonly #mount: Pick<MountPort, "readText">;
  readonly #mountPath: string;

  constructor(options: { readonly mount: Pick<MountPort, "readText">; readonly mountPath: string }) {
    this.#mount = options.mount;
    this.#mountPath = options.mountPath;
  }

  /** `undefined` when `.lag` is missing: LiteFS before 0.5, or a directory that is not LiteFS's. */
  get role(): LiteFSRole | undefined {
    const { lagMs } = this;
    if (lagMs === undefined) return undefined;
    if (this.primaryText !== undefined) return "replica";
    return lagMs === 0 ? "primary" : "disconnected";
  }

  /** Content of `.primary`: the hostname of the primary and a newline, where LiteFS wrote it. */
  get primaryText(): string | undefined {
    return this.#mount.readText(`${this.#mountPath}/.primary`);
  }

  /** Time by which this node is behind its primary, ms; `Infinity` before the first transaction has arrived. */
  get lagMs(): number | undefined {
    const text = this.#mount.readText(`${this.#mountPath}/.lag`)?.trim();
    if (text === undefined) return undefined;
    const lagMs = /^[+-]\d+$/.test(text) ? Number(text) : Infinity;
    // The size of the file is fixed, so the newline may be cut off this one value.
    return lagMs === LAG_UNKNOWN ? Infinity : lagMs;
  }

  /** Position of a database, `<16 hex digits>/<16 hex digits>`, as `parsePosition` takes it. */
  position(database: string): string | undefined {
    return this.#mount.readText(`${this.#mountPath}/${database}-pos`)?.trim();
  }
}

const LAG_UNKNOWN = 2_147_483_647;
