// The outcome of two requests at once, or of an interrupted one, beside the outcomes that are allowed. Plain data.

export interface ComparedRequest {
  /** `A` or `B`. */
  readonly letter: string;
  /** Method, path and body, as they were sent. */
  readonly text: string;
  /** The node that received it, and the id of the client's call. Absent if it never left the client. */
  readonly node?: string;
  readonly call?: string;
}

export interface ComparedRow {
  /** Such as `accounts id=1 balance`. */
  readonly label: string;
  /** One for each heading. */
  readonly values: readonly string[];
  /** Such as `was 1000`; may be empty. */
  readonly remark: string;
}

export interface OutcomeComparison {
  /** A few words about the violation. */
  readonly headline: string;
  readonly requests: readonly ComparedRequest[];
  /** The id of the call that was held or interrupted. */
  readonly hitCall?: string;
  /** The first is this run, and the others are its references: `at once`, `A, then B`, `B, then A`. */
  readonly headings: readonly string[];
  /** The answers, and then the values that differ. */
  readonly rows: readonly ComparedRow[];
  /** The tables, columns, keys and routes in which the outcomes differ, as `ignore` takes them. */
  readonly places: readonly string[];
  /** The entry of `checks` that silences the finding. */
  readonly silencer: string;
}
