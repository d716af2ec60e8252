import type { Disk } from "../../ports/disk.ts";
import { FenceFailedError } from "../../ports/errors.ts";
import type { MarkerFolder } from "./marker-folder.ts";

/**
 * Refuses a directory at which nothing is mounted: markers written there are hidden once the mount is back. A folder that already has a
 * marker is accepted, because an unmounted mount point is empty. LiteFS's own mount is refused too: it turns every new file into a
 * replicated database.
 *
 * @throws {FenceFailedError} which names the directory.
 */
export async function requireMarkerMount(disk: Disk, directory: string, markers: MarkerFolder): Promise<void> {
  const found = await disk.directory?.(directory);
  if (found === undefined) return;
  const { path, kind } = found;
  if (kind === "mount") {
    if ((await markers.read(".lag")) === undefined) return;
    throw new FenceFailedError(
      `"${path}" is LiteFS's own mount, which holds databases only. Give the fence a folder of its own as "directory".`,
      { mountPath: path },
    );
  }
  if (kind === "folder")
    for (const name of [".primary", ".primary.blocked"]) if ((await markers.read(name)) !== undefined) return;
  const why = kind === "folder" ? "a plain folder" : "not there";
  throw new FenceFailedError(
    `Nothing is mounted at "${path}": it is ${why}. Mount it, or pass a plain folder as "directory" instead of "mountPath".`,
    { mountPath: path },
  );
}
