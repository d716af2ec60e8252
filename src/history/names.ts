// The names that users choose from. They stand alone, so that the command line loads no checker for its flags.

export const MODEL_NAMES = [
  "register",
  "set",
  "counter",
  "eventual-counter",
  "bank",
  "queue",
  "lock",
  "mutex",
  "unique-ids",
  "kv",
  "list-append",
  "rw-register",
  "multi-register",
] as const;

export type ModelName = (typeof MODEL_NAMES)[number];

/** Isolation levels, each after those that it implies. */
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

export type IsolationLevel = (typeof ISOLATION_LEVELS)[number];
