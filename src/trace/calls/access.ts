/** The values that a row has, by column. */
export type RowValues = Readonly<Record<string, string | null>>;

/** The name of an access that may reach every table or key, as the call of a stored procedure does. */
export const EVERY_PLACE = "*";

/** The use that a call makes of one table or key, as far as its text shows it. Searches and explanations compare these. */
export interface Access {
  /** The table, the whole key, or `*` for any. */
  readonly name: string;
  /** The name without its ids, as the store of the pack has it. Default: the name. */
  readonly place?: string;
  /** `unknown`: it may read and change anything there, as a script does. */
  readonly mode: "read" | "insert" | "update" | "delete" | "unknown";
  /** The values that its rows have, by its conditions or because it inserts them. Absent for a key that has no parts. */
  readonly where?: Readonly<Record<string, readonly string[]>>;
  /** The values by which it selects or inserts rows, whatever their columns. Default: those of `where` that look like ids. */
  readonly ids?: readonly string[];
  /** True if its effect or its answer depends on the rows that are there. Default: true for all but an insert. */
  readonly dependsOnRows?: boolean;
  /** True if `where` does not describe its rows, because its conditions have alternatives or another form. */
  readonly isLoose?: boolean;
  /** The columns that an update changes, with their new values; `null` for one that the server computes. */
  readonly sets?: RowValues;
  /** The columns that it reads or tests. Absent if it reads all. */
  readonly columns?: readonly string[] | undefined;
  /** @internal True for an insert into a stream, which is a queue if anybody reads it. */
  readonly isAppend?: boolean;
  /** True for a read that locks its rows. */
  readonly isLocking?: boolean;
  /** The name of the table within the call. */
  readonly alias?: string | undefined;
  /** The text of what a read returns, such as `sum(balance)`. */
  readonly result?: string;
}
