import { FaultlineError, type ErrorFacts } from "./errors.ts";

/** The base class of the errors for a write at a node that may not write. Nothing was changed. */
export class DatabaseError extends FaultlineError {
  static override readonly className: string = "DatabaseError";
}

/** A write on a node that is not the primary. Send it to {@link primaryHostname}. */
export class NotPrimaryError extends DatabaseError {
  static override readonly className: string = "NotPrimaryError";
  /** Where the primary is; `undefined` when this node knows of none. */
  readonly primaryHostname: string | undefined;
  constructor(primaryHostname?: string, facts: ErrorFacts = {}, options?: ErrorOptions) {
    const where = primaryHostname === undefined ? "No primary is known; try again later." : `It is ${primaryHostname}.`;
    super("ENOTPRIMARY", `This node is not the primary. ${where}`, { ...facts, primaryHostname }, options);
    this.primaryHostname = primaryHostname;
  }
}

/** A write was rejected because of a split-brain, or because none could be ruled out. Try again later. */
export class SplitBrainError extends DatabaseError {
  static override readonly className: string = "SplitBrainError";
  constructor(reason: string, facts: ErrorFacts = {}, options?: ErrorOptions) {
    super(
      "ESPLITBRAIN",
      `Split-brain condition detected: ${reason}. Writes are disabled; try again later.`,
      facts,
      options,
    );
  }
}

/** Thrown for a write of a former leader: the store has seen a newer epoch, or the leadership ended before the commit. */
export class StaleEpochError extends DatabaseError {
  static override readonly className: string = "StaleEpochError";
  readonly epoch: number;
  readonly maxEpoch: number;
  constructor(epoch: number, maxEpoch: number, options?: ErrorOptions) {
    super(
      "ESTALEEPOCH",
      `The write belongs to epoch ${epoch}, and epoch ${maxEpoch} has begun. Look for the new primary.`,
      { epoch, maxEpoch },
      options,
    );
    this.epoch = epoch;
    this.maxEpoch = maxEpoch;
  }
}
