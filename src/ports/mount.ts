/** A mounted directory, read at once. */
export interface MountPort {
  isDirectory(path: string): boolean;
  /** Content of a file; `undefined` when there is none. */
  readText(path: string): string | undefined;
  /** True if the directory is a mount point. Without this method, a plain folder is accepted. */
  isMountPoint?(path: string): boolean;
}
