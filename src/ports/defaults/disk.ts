import { isAbsolute, parse, resolve, sep } from "node:path";
import type { Disk } from "../disk.ts";
import { FsDisk } from "./fs-disk.ts";

/**
 * The place of a component's files: a path on the given disk, or else one of the file system, absolute or from the working directory.
 * Other users may read them there, so they must not hold the application's data.
 */
export function locate(disk: Disk | undefined, path: string): { readonly disk: Disk; readonly path: string } {
  if (disk !== undefined) return { disk, path };
  const absolute = resolve(path);
  const isInside = !isAbsolute(path) && (absolute + sep).startsWith(resolve() + sep);
  const root = isInside ? resolve() : parse(absolute).root;
  const within = absolute.slice(root.length).split(sep);
  return { disk: FsDisk.at(root, 0o666), path: within.filter((part) => part !== "").join("/") };
}
