/** Kinds of names. A whiteout hides a file of the real machine, as in overlayfs. */
export type FileKind = "file" | "directory" | "symlink" | "socket" | "whiteout";

/** The inode of a file that a Node.js program made. Its changes are durable at once. */
export interface Attributes {
  readonly kind: FileKind;
  readonly ino: number;
  /** Permission bits. */
  mode: number;
  /** Ms since the Unix epoch, by the node's wall clock. */
  atimeMs: number;
  mtimeMs: number;
  ctimeMs: number;
  readonly birthtimeMs: number;
  /** Content of a symbolic link. */
  readonly target?: string;
  /** True for a directory that also shows the files of a real one. */
  readonly isMerged?: boolean;
  /** Of a socket: the loopback port behind it, while a process listens. */
  port?: number | undefined;
}
