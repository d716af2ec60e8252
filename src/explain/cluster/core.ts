// The part of an explanation that follows from the violation alone. Faults, roles and printed lines are then added around it.
import type { AccountStep, Moment, Period } from "../../results/cluster-explanation.ts";
import type { SourceLine } from "../../trace/origins.ts";
import type { RecordId } from "../../trace/record.ts";
import type { ContestedState } from "./roles.ts";
import type { Service } from "./served-operations.ts";

/** A record whose line of code the explanation shows, if that is known. */
export interface CodeReference {
  readonly isClock?: true;
  /** True if its role only continues that of the line before it, and so is left out where the line has another. */
  readonly isAside?: boolean;
  /** A message, a printed line, or the end of a process by an error. */
  readonly record: RecordId;
  readonly role: string;
  /** The lines that made a call, which are not those that wrote its message if a library queued it. */
  readonly stack?: readonly SourceLine[] | undefined;
  /** True if its innermost line says little when several lines call it, as that of a function `send` does. */
  readonly mayBeHelper?: boolean;
}

/** A write, and the answers that contradict it. */
export interface Contest {
  readonly write: Service;
  readonly wrong: readonly Service[];
  /** Its value, if the node that took it may have ended before it had saved it. */
  readonly unsaved?: string;
}

export interface ClusterCore {
  /** Absent if the rule's own words are the best. */
  readonly headline?: string | undefined;
  /** One of them is the contradiction. */
  readonly steps: readonly AccountStep[];
  /** The nodes that the violation is about. The first is where the damage was done. */
  readonly nodes: readonly string[];
  readonly damage: Period;
  /** The nodes that had the contested write, each since a moment. */
  readonly holders: ReadonlyMap<string, Moment>;
  readonly contest?: Contest | undefined;
  /** The nodes that a fault stopped in the middle of a task, each with the start of that task. */
  readonly interrupted?: ReadonlyMap<string, Moment> | undefined;
  /** The nodes that are known not to have had it. */
  readonly missers?: readonly string[] | undefined;
  /** The name of the contested write, if it reached no peer of the first node. */
  readonly stranded?: string | undefined;
  readonly contested?: ContestedState | undefined;
  readonly code: readonly CodeReference[];
}
