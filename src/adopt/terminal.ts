/** The terminal of the command that adopts a project. `adopt` prints and writes only through it. */
export interface Terminal {
  readonly colors: Colors;
  print(text: string): void;
  /** Does work that writes this file, and reports a full or missing disk as the command line does. */
  writing<Result>(path: string, work: () => Promise<Result>): Promise<Result>;
  /** Does work that takes a while, under a status line that disappears when the work ends. */
  withStatus<Result>(work: (status: Status) => Promise<Result>): Promise<Result>;
}

export type Colors = Readonly<Record<"bold" | "dim" | "red" | "green" | "yellow", (text: string) => string>>;

export interface Status {
  /** Aborted by Ctrl-C and SIGTERM. */
  readonly signal: AbortSignal;
  /** Replaces the status line. The text is computed only if the line is due for an update. */
  readonly show: (text: () => string) => void;
}
