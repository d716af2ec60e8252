import { FaultlineError } from "../../ports/errors.ts";
import { formatPosition, type Position } from "./position.ts";

/**
 * Thrown for a transaction that does not follow the database's current position, because of a gap, a repetition or a
 * diverged history.
 */
export class PositionMismatchError extends FaultlineError {
  static override readonly className: string = "PositionMismatchError";
  constructor(expected: Position, got: Position) {
    super(
      "REPLICATION_POSITION_MISMATCH",
      `a transaction made at ${formatPosition(got)} came to a database at ${formatPosition(expected)}.`,
      { expected: formatPosition(expected), got: formatPosition(got) },
    );
  }
}

/** Thrown if the database has no checkpoint from which it could roll back to a position. Restore a snapshot of the primary instead. */
export class NoCheckpointError extends FaultlineError {
  static override readonly className: string = "NoCheckpointError";
  constructor(position: Position, oldest: Position) {
    super(
      "REPLICATION_NO_CHECKPOINT",
      `nothing is kept to go back to ${formatPosition(position)}; the oldest checkpoint is ${formatPosition(oldest)}.`,
      { position: formatPosition(position), oldest: formatPosition(oldest) },
    );
  }
}

/** Thrown for a transaction that does not fit into one message to the other nodes. Nothing was changed. */
export class WriteTooLargeError extends FaultlineError {
  static override readonly className: string = "WriteTooLargeError";
  constructor(bytes: number, bytesMax: number) {
    super(
      "WRITE_TOO_LARGE",
      `The write has ${bytes} bytes, and the limit is ${bytesMax}. Nothing was changed. Split it into several writes.`,
      { bytes, bytesMax },
    );
  }
}

/** Changes that the state machine can never apply, refused before they become a transaction. */
export class ChangesRefusedError extends FaultlineError {
  static override readonly className: string = "ChangesRefusedError";
  constructor(reason: string) {
    super("REPLICATION_CHANGES", reason, { reason });
  }
}
