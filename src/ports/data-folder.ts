/** Small files in a node's data folder, beside the `files/` of its disk. All calls are synchronous. */
export interface DataFolder {
  read(name: string): string | undefined;
  /** Replaces a file atomically and durably. */
  write(name: string, text: string): void;
  /** Overwrites the start of an existing file. The text survives the process, and a power loss after {@link sync}. */
  overwrite(name: string, text: string): void;
  sync(name: string): void;
  remove(name: string): void;
  /** Bytes of a file; 0 if it does not exist. */
  size(name: string): number;
}
