/** The defaults of Node's undici in ms, by the names of its options. A test compares them with those of the running version. */
export const UNDICI_DEFAULTS = {
  connectTimeout: 10_000,
  /** The idle time before TCP sends its first keepalive probe. */
  keepAliveInitialDelay: 60_000,
  /** How long an idle connection is kept if the server gives no hint. */
  keepAliveTimeout: 4_000,
  /** The margin that is subtracted from a server's hint, and the longest time that a hint can give. */
  keepAliveTimeoutThreshold: 2_000,
  keepAliveMaxTimeout: 600_000,
  headersTimeout: 300_000,
  bodyTimeout: 300_000,
} as const;
