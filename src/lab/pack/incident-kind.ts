// One row of the table of built-in incidents. The engine has the rows that fit any program, and a pack adds those of its own.
import type { Obstacle } from "../../results/verdict.ts";
import type { FaultAction } from "../../sim/faults/actions.ts";
import type { Draft } from "./incident.ts";

/**
 * How long an incident lasts. A run without faults gives the times:
 *
 * - `none`: it is one event.
 * - `restart`, `silence`: about 5 s and 10 s.
 * - `timeout`: longer than the programs' timers. `lease`: longer than their locks, or else their timers.
 * - `outage`: longer than the lease, and at least 30 s. `breaker`: also long enough for ten calls.
 */
export type IncidentLength = "none" | "restart" | "silence" | "timeout" | "lease" | "outage" | "breaker";

/** The values from which an incident makes its faults. */
export interface IncidentParts {
  /** The node that it hits, or a role such as `callee`. */
  readonly victim: string;
  /** As a scenario writes it, such as `30.3s`. */
  readonly length: string;
  /** Returns a multiple of that length, in the same form. */
  readonly scale: (factor: number) => string;
  /** The nodes that call the victim. */
  readonly users: readonly string[];
}

/** The usual cure for each way in which a service can fail an incident, in a sentence or two. Backticks mark code. */
export interface IncidentRemedies {
  /** Work has stopped, or requests keep failing. */
  readonly stuck?: string;
  /** @internal The obstacles that `stuck` removes. Any other one contradicts it. Default: all. */
  readonly removes?: readonly Obstacle[];
  /** @internal A client was told of its own mistake while the dependency was away. */
  readonly misreported?: string;
  /** A process has ended with an error. */
  readonly crashed?: string;
  /** That error was an unhandled rejection. Default: `crashed`. */
  readonly rejected?: string;
  /** An effect has happened twice. */
  readonly repeated?: string;
  /** A kind of fault. The remedies fit only if such a fault had an effect, and in a suite only if the failure needs it. */
  readonly onlyAfter?: string;
  /** The sentence of a {@link ClientLibrary} that follows the remedy `stuck`, if one library owns the connection. */
  readonly librarySetting?: keyof ClientLibrary["settings"];
}

/** How one client library does what a remedy asks for. */
export interface ClientLibrary {
  /** The name of its package. */
  readonly name: string;
  /** The servers that it connects to. */
  readonly programs: readonly string[];
  /** A sentence each: how to drop a connection that has become read-only, and how to keep an idle one from being dropped. */
  readonly settings: { readonly readOnly?: string; readonly idle?: string };
}

/** Something that happens to a dependency in production. `faultline run` and `faultline explore` make it a row of their tables. */
export interface IncidentKind {
  /** The first word of its id, such as `failover`. With the kind of a built-in row, it replaces that row for its programs. */
  readonly kind: string;
  /** The name of its test, in which `{target}` is the dependency: `{target} fails over`. */
  readonly name: string;
  /** For the table. It may have `{length}`, and `{victim}`, which is one node of the target. Default: its name. */
  readonly title?: string;
  /** A scenario that switches one of these off leaves it out. They also decide which nodes are fair targets. */
  readonly families: readonly FaultAction["family"][];
  readonly length: IncidentLength;
  /** Returns its faults, without their start. */
  readonly faults: (parts: IncidentParts) => readonly Draft[];
  /** True if it acts only on TCP connections. */
  readonly needsConnections?: boolean;
  /** A failed row shows the one that fits its failure. */
  readonly remedies?: IncidentRemedies;
  /** If some teams never meet it: the reason as a clause, such as `{target} has no replica`. A failed row then shows how to skip it. */
  readonly unless?: string;
}

/** An incident of the dependencies that run some programs of a pack. */
export interface PackIncident extends IncidentKind {
  readonly programs: readonly string[];
}
