/** The state in which a node has left its file. */
export interface FileSeal {
  /** After the last commit. */
  readonly checksum: string;
  /** Names the node's write-ahead log, and the file that it continues. Absent during a checkpoint. */
  readonly log?: { readonly salt: string; readonly checksum: string } | undefined;
}

/** The node that uses a {@link SqlFile}. */
export interface FileOwner {
  readonly seal: FileSeal | undefined;
  /** Runs before and after each checkpoint, which changes {@link SqlFile.logSeal}. */
  onCheckpoint(): void;
}

/**
 * The file of an open SQLite database, for work that must not load it into memory.
 *
 * A checksum describes the pages of one file, and may differ between files with equal rows. A digest describes schema
 * and rows, and is equal for all files that have the same.
 *
 * Until {@link claim}, or a statement outside of {@link read}, no byte of a file that the seal does not describe is
 * changed. The methods from {@link release} on need a claimed file, except those that hash it.
 */
export interface SqlFile {
  readonly path: string;
  /**
   * Decides which logs beside the file belong to it, and renames the others. Call it first.
   *
   * @returns the reason, with the next step, if that cannot be decided. The engine then refuses all work.
   */
  examine(owner: FileOwner): string | undefined;
  /** Messages about files that were renamed or kept since the last call. */
  takeNotes(): readonly string[];
  /** Runs `work`, whose statements only read, without claiming the file. */
  read<T>(work: () => T): T;
  /** Reads every page. @returns the checksum before the commits in the write-ahead log and after each, oldest first. */
  scan(): readonly string[];
  /** Lets the engine write to the file, and controls the checkpoints from then on. */
  claim(): void;
  /** Leaves the checkpoints to SQLite again. */
  release(): void;
  /** Checksum after the last commit. Reads only the pages written since the last call. */
  checksum(): string;
  /** As of the last {@link checksum}. */
  readonly logSeal: FileSeal["log"];
  /** Pages that wait in the write-ahead log, as of the last {@link checksum}. */
  readonly loggedPages: number;
  /** True if another program may have changed the file. No checkpoint or copy runs until {@link verify} clears it. */
  readonly isTouched: boolean;
  /**
   * Reads every page while writes continue, and resolves to false if another program has changed one.
   *
   * @returns `undefined`, at once or in the end, if the call must be repeated.
   */
  verify(): Promise<boolean | undefined> | undefined;
  /** Moves the write-ahead log into the file. Does nothing during a copy, or if the disk is full. */
  checkpoint(): void;
  /** Reads every row, in short steps. The database must not change meanwhile. @throws {SqlError} for a damaged file. */
  digest(): Promise<string>;
  /** Hashes the bytes of the file and its log. The database must not change meanwhile. */
  hashBytes(): Promise<string>;
  /**
   * Copies the database as it is at this call; writes continue meanwhile.
   *
   * @param path  Target of {@link SqlImage.publish}. Without it, the image is a temporary file beside the database.
   * @returns `undefined` if the call must be repeated.
   */
  copy(path?: string): Promise<SqlImage> | undefined;
  /** Copies the database to a free name beside it, durably. @returns that path; none if the file is gone. */
  keep(): Promise<string | undefined>;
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
