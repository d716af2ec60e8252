/** The names that the rule `isolation` accepts. Each comes after the weaker ones that it implies. */
export const ISOLATION_LEVELS = [
  "read-uncommitted",
  "read-committed",
  "repeatable-read",
  "snapshot-isolation",
  "serializable",
  "strong-session-snapshot-isolation",
  "strong-session-serializable",
  "strong-snapshot-isolation",
  "strict-serializable",
] as const;

/** A guarantee for concurrent transactions, such as `serializable`. */
export type IsolationLevel = (typeof ISOLATION_LEVELS)[number];
