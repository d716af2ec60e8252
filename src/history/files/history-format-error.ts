/** Thrown for a file that is not a valid history in the expected format. */
export class HistoryFormatError extends Error {
  override name = "HistoryFormatError";
  readonly code = "HISTORY_FORMAT";
  /** From 1; 0 where the fault has no place of its own. */
  readonly line: number;
  /** The message without the code and the line. */
  readonly problem: string;
  constructor(line: number, problem: string) {
    super(`HISTORY_FORMAT: ${line > 0 ? `line ${line}: ` : ""}${problem}.`);
    this.line = line;
    this.problem = problem;
  }
}
