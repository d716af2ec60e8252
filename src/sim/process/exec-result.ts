/** The end of a command that an operator ran on a node. */
export interface ExecResult {
  /** After `timeout` and `interrupted`, the command may or may not have had its effect. */
  readonly outcome: "exited" | "timeout" | "interrupted" | "not-started";
  /** Its exit code; −1 unless it has exited. */
  readonly code: number;
  /** The lines of both streams, and those of each. */
  readonly lines: readonly string[];
  readonly stdout: readonly string[];
  readonly stderr: readonly string[];
  /** Continues a sentence that names the command: `exited with code 1. Its last line: "…"`. */
  readonly description: string;
}
