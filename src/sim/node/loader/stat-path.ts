import { statSync, type Stats } from "node:fs";

/** @returns `undefined` if nothing is there. */
export function statPath(path: string): Stats | undefined {
  return statSync(path, { throwIfNoEntry: false });
}

export function isFile(path: string): boolean {
  return statPath(path)?.isFile() === true;
}
