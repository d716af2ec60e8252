const DOT = 46;
/** Longest name of a file or directory on the usual file systems. */
const NAME_MAX = 255;

/** True if a path names a file: relative, `/`-separated, no empty, `.`, `..` or overlong segment. */
export function isFilePath(path: string): boolean {
  // Avoids `split`, because this runs for every disk operation.
  for (let start = 0; ;) {
    const slash = path.indexOf("/", start);
    const end = slash < 0 ? path.length : slash;
    const isDots =
      path.charCodeAt(start) === DOT &&
      (end === start + 1 || (end === start + 2 && path.charCodeAt(start + 1) === DOT));
    if (end === start || end - start > NAME_MAX || isDots) return false;
    if (slash < 0) return true;
    start = slash + 1;
  }
}

/** True if a path names a directory; `""` is the root. */
export function isDirectoryPath(path: string): boolean {
  return path === "" || isFilePath(path);
}

/** The directory of a file; `""` is the root. */
export function parentDirectory(path: string): string {
  const slash = path.lastIndexOf("/");
  return slash < 0 ? "" : path.slice(0, slash);
}
