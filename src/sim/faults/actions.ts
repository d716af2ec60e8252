// Actions: the ways in which `faultline explore` tries a kind of fault at a call.
import type { Plain } from "../../data/plain.ts";
import type { Phase } from "./trigger.ts";

/** The families of faults that a search tries, from mild to harsh. */
export const SEARCH_FAMILIES = [
  "no-faults",
  "collisions",
  "timers",
  "delays",
  "losses",
  "errors",
  "pauses",
  "partitions",
  "clocks",
  "deployments",
  "kills",
  "power-loss",
  "mixed",
] as const;
export type SearchFamily = (typeof SEARCH_FAMILIES)[number];

export function compareFamilies(first: SearchFamily, second: SearchFamily): number {
  return SEARCH_FAMILIES.indexOf(first) - SEARCH_FAMILIES.indexOf(second);
}

/** Values that a run draws for one fault, as a scenario writes them. */
export interface Strength {
  /** A duration, which may outlast a timer of the program. */
  readonly length: string;
  /** Down time of a process. */
  readonly down: string;
  /** A signed duration. */
  readonly offset: string;
}

export interface FaultAction {
  /** For the table of coverage, unique in a scenario: `evict the key`. */
  readonly name: string;
  /** It also decides which nodes are fair targets: `kills` spares a store that would lose data. */
  readonly family: Exclude<SearchFamily, "no-faults" | "collisions" | "timers" | "mixed">;
  /** True if it makes a server lose its locks. It is then tried only at the calls of a lock's clients, and only with `allow: [data-loss]`. */
  readonly losesLocks?: boolean;
  /** The moment of the call at which the fault starts; default `before`. */
  readonly phase?: Phase;
  /** The end of the call that it acts on, or the link between the two; default `callee`. */
  readonly target?: "caller" | "callee" | "link";
  /** Limits it to the calls of one decoder. A kind for one program is limited to that program anyway. */
  readonly protocol?: string;
  /** The fault's fields beside its kind, start and target; default `for: length`, unless the kind ends by itself. */
  readonly fields?: (strength: Strength) => Readonly<Record<string, Plain>>;
}
