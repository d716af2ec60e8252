/** The reference pages as text, by path. */
export function referencePages(parts: {
  readonly faultKinds: unknown;
  readonly scenarioSchema: unknown;
  readonly checkers: unknown;
  /** Programs and workloads by name, each with the schema of its settings. */
  readonly known: unknown;
  /** Connectivity matrix of a written fault in a cluster of n1 … n5; `undefined` if it is no partition. */
  readonly describeConnectivity: (written: unknown) => string | undefined;
  /** The built-in packs, by which the rules are grouped. */
  readonly packs?: unknown;
  /** Rules that are not among the checkers. */
  readonly otherRules?: unknown;
  /** A sentence with the default of `keys` for each workload. */
  readonly keyDefaults?: string;
}): Readonly<Record<string, string>>;

/** The page about the command line as text, by path. */
export function cliPage(parts: {
  readonly VERB_GROUPS: unknown;
  readonly EXIT_CODES: unknown;
  readonly DETAILS: unknown;
  readonly describeFlags: unknown;
  readonly configSchema: unknown;
  readonly DEFAULTS: unknown;
  readonly variableOf: unknown;
}): Readonly<Record<string, string>>;

/** The index of the API as text, by path. */
export function apiPage(entries: readonly string[]): Readonly<Record<string, string>>;

/** The pages of dist/reference as text, by path. */
export function packagedPages(parts: {
  readonly known: unknown;
  readonly nameSystemCall: unknown;
}): Readonly<Record<string, string>>;
