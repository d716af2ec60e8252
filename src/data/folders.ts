// Whether a path lies in a folder. Only the texts are compared, so neither may contain `..`.
import { sep } from "node:path";

/** True if a POSIX path, such as one of a node or a container, is the folder or lies in it. */
export function isBelow(path: string, folder: string): boolean {
  const prefix = folder.endsWith("/") ? folder.slice(0, -1) : folder;
  return path.startsWith(prefix) && (path.length === prefix.length || path[prefix.length] === "/");
}

/** {@link isBelow} for paths of the host. */
export function isInside(path: string, folder: string): boolean {
  if (sep === "/") return isBelow(path, folder);
  // Editors and shells disagree about the case of a drive's letter.
  const fold = (text: string): string => text.replaceAll(sep, "/").replace(/^\//, "").toLowerCase();
  return isBelow(`/${fold(path)}`, `/${fold(folder)}`);
}
