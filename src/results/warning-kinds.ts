export const WARNING_KINDS = [
  /** A rule tolerated a violation, or saw something that is probably wrong. */
  "rule",
  /** No rule and no expectation had anything to check. */
  "nothing-checked",
  /** A program looked up a name that no node has. */
  "unknown-host",
  /** The simulator dropped messages that no fault affected. */
  "dropped-traffic",
  /** A node keeps exiting and restarting without a fault. */
  "restart-loop",
  /** A fault of a script or of a fixed regression case never started. */
  "fault-not-started",
  /** A possible mistake in a test's script. */
  "script",
  /** The scenario probably does not set up what its author meant, as with a node that was never ready. */
  "setup",
  /** A program used something that the simulator lacks or treats differently. */
  "not-simulated",
  /** A pack saw a program do something suspicious, such as a login that a server refused. */
  "program",
  /** A cluster did not become idle after its load. */
  "endless-work",
  /** The run left a part of its purpose untested. */
  "coverage",
] as const;

/** The category of a warning, as `result.json` and the reporters name it. */
export type WarningKind = (typeof WARNING_KINDS)[number];

/** An entry of `RunResult.warnings`. */
export interface Warning {
  readonly kind: WarningKind;
  readonly text: string;
  /** The nodes that it is about; empty if it is about the whole run. */
  readonly nodes: readonly string[];
  /** For the kind `rule`: the name of that rule. */
  readonly rule?: string;
}
