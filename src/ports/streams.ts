/**
 * The far ends of a process's standard input and output, for a program that talks through them. Without this port its input is
 * empty, and its output is a log.
 */
export interface StandardStreams {
  /** Called once as the process starts. `write` appends to its input, and must be called in an event of that process. */
  connectInput(write: (text: string) => void): void;
  /** Receives each line of the standard output, without its end, in place of the log. */
  takeLine(line: string): void;
}
