import { statSync, type Stats } from "node:fs";

/** @returns `undefined` if nothing is there. For a path below a file, such as `a.js/index.ts`, Node.js 20 would throw instead. */
export function statPath(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOTDIR") return undefined;
    throw error;
  }
}

export function isFile(path: string): boolean {
  return statPath(path)?.isFile() === true;
}
