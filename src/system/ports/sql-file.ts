/**
 * The file of an open SQLite database, for work that must not load it into memory.
 *
 * A checksum describes the bytes of one file, and differs between files with equal rows. A digest describes schema and
 * rows, and is equal for all files that have the same.
 */
export interface SqlFile {
  readonly path: string;
  /**
   * Reads every page, and controls the checkpoints from then on. Call it before the other methods.
   *
   * @returns the checksum before the commits in the write-ahead log and after each of them, oldest first.
   */
  scan(): readonly string[];
  /** Leaves the checkpoints to SQLite again. */
  release(): void;
  /** Checksum after the last commit. Reads only the pages written since the last call. */
  checksum(): string;
  /** Pages that wait in the write-ahead log, as of the last {@link checksum}. */
  readonly loggedPages: number;
  /** Moves the write-ahead log into the file. Does nothing during a copy, or if the disk is full. */
  checkpoint(): void;
  /** Reads every row, in short steps. The database must not change meanwhile. @throws {SqlError} for a damaged file. */
  digest(): Promise<string>;
  /**
   * Copies the database as it is at this call; writes continue meanwhile.
   *
   * @param path  Target of {@link SqlImage.publish}. Without it, the image is a temporary file beside the database.
   * @returns `undefined` during another copy.
   */
  copy(path?: string): Promise<SqlImage> | undefined;
  /** Copies the database to a free name beside it, durably. @returns that path. */
  keep(): Promise<string>;
  /** Creates an empty temporary image beside the database. */
  receive(): Promise<SqlImage>;
  /** Replaces the database atomically by a finished image, which is consumed; without one, by an empty database. */
  replace(image?: SqlImage): void;
}

/** A whole database in a single file that no connection writes to. */
export interface SqlImage {
  /** Bytes. */
  readonly size: number;
  /** Valid after {@link finish}. */
  readonly checksum: string;
  /** @returns base64. */
  read(at: number, bytes: number): Promise<string>;
  append(base64: string): Promise<void>;
  /** Makes a received image durable. @throws {FaultlineError} `DATABASE_IMAGE` if it has another checksum. */
  finish(checksum: string): Promise<void>;
  digest(): Promise<string>;
  /** Gives a finished image the name for which it was created, atomically and durably. */
  publish(): Promise<void>;
  /** Deletes the file. Never rejects. */
  remove(): Promise<void>;
}
