/** The values that a row has, by column. */
export type RowValues = Readonly<Record<string, string | null>>;

/** The use that a call makes of one table or key, as far as its text shows it. Explanations compare these. */
export interface Access {
  /** The table, or the whole key. */
  readonly name: string;
  /** `unknown`: it may read and change anything there, as a script does. */
  readonly mode: "read" | "insert" | "update" | "delete" | "unknown";
  /** The values that its rows have, by its conditions or because it inserts them. Absent for a key that has no parts. */
  readonly where?: Readonly<Record<string, readonly string[]>>;
  /** True if `where` does not describe its rows, because its conditions have alternatives or another form. */
  readonly isLoose?: boolean;
  /** The columns that an update changes, with their new values; `null` for one that the server computes. */
  readonly sets?: RowValues;
  /** The columns that it reads or tests. Absent if it reads all. */
  readonly columns?: readonly string[] | undefined;
  /** True for a read that locks its rows. */
  readonly isLocking?: boolean;
  /** The name of the table within the call. */
  readonly alias?: string | undefined;
  /** The text of what a read returns, such as `sum(balance)`. */
  readonly result?: string;
}
