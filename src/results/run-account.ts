import type { SourceLine } from "../trace/origins.ts";
import type { Micros } from "../trace/record.ts";
import type { AccountStep, ClusterExplanation, CodeLine, ContextLine, Moment, Period } from "./cluster-explanation.ts";

/** A few variables and states of the nodes at the moment of the failure. */
export interface Beliefs {
  readonly time: Micros;
  readonly nodes: readonly string[];
  /** The most telling first. Each has a value for each node, and lists the nodes whose values stand out. */
  readonly rows: readonly {
    readonly name: string;
    readonly values: readonly string[];
    readonly odd: readonly string[];
  }[];
  /** Of versions 0.13 and 0.14: what the code did, which is now among the steps. */
  readonly changes?: readonly (ContextLine & { readonly place?: SourceLine })[];
}

/** What one source knows about the main failure. */
export interface Contribution {
  readonly steps: readonly AccountStep[];
  readonly context?: readonly ContextLine[] | undefined;
  readonly code?: readonly CodeLine[] | undefined;
  readonly beliefs?: Beliefs | undefined;
}

/** How the steps are drawn: in the lanes of a cluster, in a table of requests whose numbered rows they are, or only as a list. */
export type Figure = "lanes" | "requests" | "none";

/** The steps of an account in a picture, with a lane for each node. */
export type LaneFigure = Pick<
  ClusterExplanation,
  "steps" | "context" | "lanes" | "omitted" | "trials" | "failsWithoutFaults" | "chart"
>;

/** How a run came from a larger one that failed in the same way. `shrinking.ts` has the words for it. */
export interface Shrinking {
  readonly faultsBefore: number;
  /** The number of faults that remain. */
  readonly faults: number;
  /** False if its limit or a signal came first. No fault is then known to be a cause, and `neededFaults` is empty. */
  readonly isFinished: boolean;
}

export interface RunAccount {
  /** Name of the rule of the main failure. */
  readonly checker: string;
  readonly headline: string;
  /** The wrong step, which its rule may have noticed only later. */
  readonly moment: Moment;
  /** The time in which the damage was done. */
  readonly damage: Period;
  readonly figure: Figure;
  /** In the order of the run. */
  readonly steps: readonly AccountStep[];
  /** Earlier faults that nothing shows to be a cause. */
  readonly context: readonly ContextLine[];
  /** The ids of the faults without which the failure vanished in further runs. */
  readonly neededFaults: readonly string[];
  /** Present if this is the shrunk form of a run with generated faults. */
  readonly shrinking?: Shrinking;
  readonly code: readonly CodeLine[];
  /** Of Node.js programs, if any of their variables bears on the failure. */
  readonly beliefs?: Beliefs;
  /** A common fix for this kind of failure. It was not tested on the program. */
  readonly remedy?: string;
  /** The names of the other rules that failed, in the order of the verdicts. */
  readonly otherFailures: readonly string[];
}
