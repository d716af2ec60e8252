import { LiteFSConfigError } from "../../ports/errors.ts";
import type { PrimaryDetectorPort } from "../../ports/split-brain.ts";
import { isSameHost } from "./host-name.ts";
import { LiteFSFiles, type MountPort } from "./litefs-files.ts";

/**
 * Meaning of `.primary` in a directory without LiteFS's own `.lag`. If `.lag` exists, the files are LiteFS's and are
 * read as such.
 *
 * `seed`: the node that may write has it, with its name and epoch. `litefs`: only a connected replica has it, with
 * the name of the primary.
 */
export type MarkerSemantics = "seed" | "litefs";

export interface PrimaryMarkerOptions {
  readonly mount: MountPort;
  readonly mountPath: string;
  readonly semantics: MarkerSemantics;
  /** This node, as markers name it. */
  readonly nodeId: string;
}

/**
 * Reads from the LiteFS mount which node is the primary. That alone permits no write, because the marker may have
 * outlived its lease. So check for a split-brain before, and the epoch in the database afterwards.
 */
export class PrimaryMarker implements PrimaryDetectorPort {
  readonly #options: PrimaryMarkerOptions;

  constructor(options: PrimaryMarkerOptions) {
    this.#options = options;
  }

  /** @throws {LiteFSConfigError} `LITEFS_MOUNT_PATH` when nothing is mounted: without the mount a missing file means nothing. */
  isPrimary(): boolean {
    return this.#read().isPrimary;
  }

  /** Node named by the marker if it is not this one. @throws as {@link isPrimary} does. */
  primaryHostname(): string | undefined {
    return this.#read().primaryHostname;
  }

  #read(): Standing {
    const { mount, mountPath, semantics, nodeId } = this.#options;
    requireMount(mount, mountPath);
    const files = new LiteFSFiles({ mount, mountPath });
    const { role } = files;
    const text = files.primaryText;
    if (role === "primary") return { isPrimary: true };
    if (role !== undefined || (semantics === "litefs" && text !== undefined)) return replicaOf(text ?? "");
    if (text === undefined) return { isPrimary: semantics === "litefs" };
    const node = nodeOf(text);
    return node === "" || (node !== undefined && isSameHost(node, nodeId))
      ? { isPrimary: true }
      : replicaOf(node ?? "");
  }
}

/** @throws {LiteFSConfigError} `LITEFS_MOUNT_PATH` when there is no directory, or nothing is mounted where a mount is wanted. */
export function requireMount(mount: MountPort, mountPath: string): void {
  const isDirectory = mount.isDirectory(mountPath);
  if (isDirectory && mount.isMountPoint?.(mountPath) !== false) return;
  const why = isDirectory ? `nothing is mounted at "${mountPath}"` : `"${mountPath}" is not a directory`;
  throw new LiteFSConfigError("LITEFS_MOUNT_PATH", `LiteFS mount path validation failed: ${why}. Is LiteFS running?`, {
    mountPath,
  });
}

interface Standing {
  readonly isPrimary: boolean;
  readonly primaryHostname?: string;
}

function replicaOf(text: string): Standing {
  const primaryHostname = text.trim();
  return primaryHostname === "" ? { isPrimary: false } : { isPrimary: false, primaryHostname };
}

/** Node that a marker names, as `WriteFence` or a person wrote it; `""` where it names none, `undefined` for any other content. */
function nodeOf(text: string): string | undefined {
  const plain = text.trim();
  if (/^[\w.:[\]-]*$/.test(plain)) return plain;
  try {
    const { node } = JSON.parse(plain) as { readonly node?: unknown };
    return typeof node === "string" ? node : "";
  } catch {
    return undefined;
  }
}
