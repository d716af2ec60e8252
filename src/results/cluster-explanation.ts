// A violation in the terms of a cluster: its faults, its nodes and their operations. Plain data, which the console and the page both show.
import type { SourceLine } from "../trace/origins.ts";
import type { Micros, RecordId } from "../trace/record.ts";
import type { PrintedLine } from "./verdict.ts";

/** A place in a run. The record orders the events of one time. */
export interface Moment {
  readonly time: Micros;
  readonly record: RecordId;
}

export interface Period {
  readonly from: Moment;
  readonly to: Moment;
}

/** The grounds of a sentence or a mark. */
export interface Evidence {
  /** A `fact` stands in the records. An `inference` is only suggested by them: it is worded as one, is never red, and makes no headline. */
  readonly kind: "fact" | "inference";
  /** In the order of the run. Of very many, the first and the last ones. */
  readonly records: readonly RecordId[];
}

export interface Claim {
  /** Absent in the results of versions before 0.6. */
  readonly evidence?: Evidence;
}

/** A node's role or state, or a time in which its process did not run. */
export interface LaneBand extends Period, Claim {
  readonly text: string;
  /** `inferred`: a leader that no record names. */
  readonly tone: "leader" | "inferred" | "plain" | "stopped";
}

export interface Lane {
  readonly node: string;
  /** Equal for the members of one group and cluster; absent for a client. */
  readonly replicaSet?: string;
  /** Later ones cover earlier ones. */
  readonly bands: readonly LaneBand[];
}

export interface FaultMark extends Claim {
  readonly type: "fault";
  readonly kind: string;
  readonly text: string;
  /** Several for a fault that comes and goes. */
  readonly periods: readonly Period[];
  /** The two sides between which it cuts all links, if it has such sides. */
  readonly sides?: readonly [readonly string[], readonly string[]];
}

/** An operation, from its arrival at the node to the node's answer. */
export interface OperationMark extends Period, Claim {
  readonly type: "operation";
  readonly node: string;
  readonly text: string;
  /** `unknown`: it was not acknowledged. `bad`: it completes the contradiction. */
  readonly tone: "write" | "read" | "unknown" | "bad";
}

export interface EventMark extends Claim {
  readonly type: "event";
  readonly node: string;
  readonly at: Moment;
  readonly text: string;
  readonly isBad?: true;
  /** Set if it is the last of its kind before a step, so that its words belong on its earlier side. */
  readonly looksBack?: true;
}

/** The contested write, or another message, on its way to `node`. A message that was never sent has no length. */
export interface MessageMark extends Period, Claim {
  readonly type: "message";
  readonly sender: string;
  /** The program's own name for the message, if it has one. */
  readonly name?: string;
  readonly node: string;
  readonly fate: "delivered" | "dropped" | "unsent";
  /** It was dropped by `node` itself, which answered with a reset. */
  readonly isRefused?: true;
  readonly text: string;
}

/** Many writes, each at its acknowledgement. Of very many, an even sample. */
export interface WritesMark extends Claim {
  readonly type: "writes";
  readonly node: string;
  readonly moments: readonly Moment[];
  readonly text: string;
  readonly isLost: boolean;
}

/** A time in which several nodes were in a state that only one should have. */
export interface ConflictMark extends Period, Claim {
  readonly type: "conflict";
  readonly nodes: readonly string[];
  readonly name: string;
  readonly text: string;
}

export type Mark = FaultMark | OperationMark | EventMark | MessageMark | WritesMark | ConflictMark;

/** One sentence, and the marks that show it in the picture. */
export interface AccountStep extends Moment, Claim {
  readonly text: string;
  readonly marks: readonly Mark[];
  /** Set for the contradiction. */
  readonly isBad?: true;
  /** The line of the project that ran in this step. */
  readonly place?: SourceLine;
  /** Set if it has no record of its own. `record` is then the last one before it. */
  readonly isInCode?: true;
}

/** A line of the project that took part in a step. */
export interface CodeLine extends SourceLine {
  /** Such as `n1 acknowledges the write`. */
  readonly role: string;
  readonly code: string;
  /** Set if it reads a clock that a fault has made wrong. */
  readonly isClock?: true;
}

/** A fault or a lost file before the violation, of which no further run has shown whether the failure needs it. */
export interface ContextLine extends Moment {
  readonly text: string;
}

/** The successes of one kind of work, in equal parts of the time from 0 to `until`. */
export interface WorkChart {
  readonly label: string;
  readonly until: Micros;
  readonly counts: readonly number[];
  /** The same without faults. It is shorter if that run ended sooner. */
  readonly control: readonly number[];
}

export interface ClusterExplanation {
  readonly headline: string;
  /** Name of the rule whose violation it explains. */
  readonly rule: string;
  /** In the order of the run. */
  readonly steps: readonly AccountStep[];
  /** The last few, in the order of the run. Absent in the results of versions before 0.7. */
  readonly context?: readonly ContextLine[];
  /** The faults without which the failure vanished: the start of each, the number of those runs, and whether they rule out chance. */
  readonly trials?: readonly { readonly time: Micros; readonly runs: number; readonly isNeeded: boolean }[];
  /** If no fault is a step: whether a run without any has the same failure. */
  readonly failsWithoutFaults?: boolean;
  /** Of a process that failed: the frames that it printed, the innermost first. */
  readonly stack?: readonly string[];
  /** Of a stall. */
  readonly chart?: WorkChart;
  readonly lanes: readonly Lane[];
  /** Numbers of the nodes without a lane, of the undecided faults without a line of context, and of the faults that the failure does not need. */
  readonly omitted: { readonly nodes: number; readonly faults: number; readonly unneeded?: number };
  readonly code: readonly CodeLine[];
  /** The last lines of the node that broke the rule, and unusual output of the others. */
  readonly printed: readonly PrintedLine[];
  /** The time in which the damage was done, which may be long before a rule noticed it. */
  readonly damage: Period;
  /** A common fix for this kind of failure. */
  readonly remedy?: string;
}

/** The moments of a mark that a picture must keep apart. */
export function listMoments(mark: Mark): Moment[] {
  switch (mark.type) {
    case "fault":
      return mark.periods.slice(0, 1).map(({ from }) => from);
    case "event":
      return [mark.at];
    case "writes":
      return [...mark.moments.slice(0, 1), ...mark.moments.slice(-1)];
    default:
      return [mark.from, mark.to];
  }
}

export function isInference({ evidence }: Claim): boolean {
  return evidence?.kind === "inference";
}

export function byMoment(a: Moment, b: Moment): number {
  return a.time - b.time || a.record - b.record;
}
