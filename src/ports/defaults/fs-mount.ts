import { readFileSync, realpathSync, statSync } from "node:fs";
import { dirname } from "node:path";
import type { MountPort } from "../mount.ts";

/**
 * {@link MountPort} on this machine's file system, for a mount or a plain folder. Errors other than a missing file are Node's own.
 * {@link fsMountPoint} is the one for production.
 */
export const fsMount: MountPort = {
  isDirectory: (path) => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true,
  readText: readTextIfThere,
};

/**
 * Like {@link fsMount}, but it accepts only a mount point. The plain folder that remains when LiteFS is not running has
 * no database of the cluster.
 */
export const fsMountPoint: MountPort = { ...fsMount, isMountPoint };

/**
 * True if an existing directory is a mount point. LiteFS's mount has its own device number, like every file system. A
 * bind mount within one file system appears only in the kernel's list.
 */
export function isMountPoint(path: string): boolean {
  const directory = realpathSync(path);
  const parent = dirname(directory);
  if (parent === directory || statSync(parent).dev !== statSync(directory).dev) return true;
  const mounts = readTextIfThere("/proc/self/mountinfo") ?? "";
  return mounts.split("\n").some((line) => unescaped(line.split(" ")[4] ?? "") === directory);
}

/** Spaces, tabs, newlines and backslashes are octal in the kernel's list. */
function unescaped(path: string): string {
  return path.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));
}

function readTextIfThere(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
