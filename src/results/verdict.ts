import type { Anomaly } from "../history/anomaly.ts";
import type { OutcomeComparison } from "./comparison.ts";
import type { Crash } from "../trace/crash.ts";
import type { Fields } from "../data/plain.ts";
import type { Micros, RecordId } from "../trace/record.ts";

/**
 * `holds`: checked and satisfied. `violated`: checked and broken. `not-exercised`: vacuous, because the run has nothing
 * that the rule checks. `inconclusive`: it was named but checked nothing, or the scenario broke a precondition of the
 * rule.
 */
export type VerdictKind = "holds" | "violated" | "inconclusive" | "not-exercised";

/** The `reason` of a rule that has not opted in to live runs. */
export const NOT_CHECKED_LIVE = "not checked in a live run";

/** The facts of a violation on which the choice of the main failure, its explanation and the shrinker depend. */
export interface ViolationTraits {
  /** Work has stopped, or a state never came. */
  readonly isStall?: boolean;
  /** A request got a server error or no answer. After a crash, that is only a symptom. */
  readonly isUnserved?: boolean;
  /** Two nodes do the work of one leader. */
  readonly isDoubling?: boolean;
  /** The work or the state that the rule waited for was never seen in this run. */
  readonly isSilenced?: boolean;
  /** A program could not start at all. */
  readonly isHopelessStart?: boolean;
  /** The quoted output is from long before the exit, so it does not name the error. */
  readonly isOutputOld?: boolean;
  /** The run ended before the usual time for a recovery had passed. */
  readonly isCutShort?: boolean;
  /** The rule saved time on its further runs, so a finding must be judged again in full. */
  readonly isProvisional?: boolean;
  /** A table has chosen it as the main failure, because the others are known. */
  readonly isFocus?: boolean;
  /** It is the assertion of a package or of a component. */
  readonly isForeign?: boolean;
  /** The auditor has found it in a run of its own, so this run has none of its records. */
  readonly isOfOtherRun?: boolean;
}

/** Violation found by a checker, as data. */
export interface Violation {
  /** The first offending record. */
  readonly record: RecordId;
  readonly time: Micros;
  /** The time of the earlier event that it contradicts, if the rule's assumptions had to hold from then on. */
  readonly since?: Micros;
  readonly nodes: readonly string[];
  /**
   * What tells it apart from other violations of its rule, such as a step or a check, in words that are the same in every run. A rule goes
   * on after a violation that has one, and an accepted failure covers only its own site.
   */
  readonly site?: string;
  /** How bad it is: the number of lost writes or the like, or else of the seconds in which it happened. Default 1. */
  readonly amount?: number;
  /** @internal The records of its first repetitions. */
  readonly repeats?: readonly RecordId[];
  /** One sentence: what happened, with names, values and both times. Shown as it is. */
  readonly message: string;
  /** A few words about this violation, where those of its rule do not fit. */
  readonly headline?: string;
  /** If the rule has learned what it expects: from what, and how to exempt the call. Whole sentences. */
  readonly hint?: string;
  readonly expected: string;
  readonly observed: string;
  /** Other records the reader needs (the other leader's election, the write it contradicts). */
  readonly related?: readonly RecordId[];
  /** The events that led to it, in the order of the run, if the rule knows them. The summary then shows these. */
  readonly steps?: readonly ViolationStep[];
  readonly facts?: Fields & ViolationTraits;
  /** The last output of its nodes, in the order of the run. The run adds it; absent if they printed nothing. */
  readonly lines?: readonly PrintedLine[];
  /** Of `serializable` and `atomic`: this outcome beside those that are allowed. */
  readonly comparison?: OutcomeComparison;
  /** Of a process that exited with an error code: its assertion, panic or exception. */
  readonly crash?: Crash;
  /** Of a rule that judges a history: the operations that contradict each other. */
  readonly anomaly?: Anomaly;
}

/** One event in the story of a violation. */
export interface ViolationStep {
  /** −1 for a moment without a record, such as the end of the run. */
  readonly record: RecordId;
  readonly time: Micros;
  readonly node: string;
  /** A whole sentence. */
  readonly text: string;
  /** A few words for the picture, which continue the name of the node. */
  readonly label: string;
  /** The id of its call, if it is one. A call that was never sent has the name of its connection. */
  readonly call?: string;
  /** Set if its line of code is worth showing. */
  readonly hasCode?: true;
  /** Set for the step at which the rule fails. */
  readonly isBad?: true;
}

/** @internal What the explanation of stopped work shows to be in its way. */
export type Obstacle = "lost-subscription" | "endless-wait" | "kept-lock";

/** A line of a program's stdout or stderr. */
export interface PrintedLine {
  readonly node: string;
  readonly time: Micros;
  readonly text: string;
  /** Set if the violation names this line, or a state that was read from it. */
  readonly isCause?: true;
}

/**
 * A linearization: an order in which the clients' calls could have taken effect, each between its invocation and its
 * completion.
 */
export interface EffectOrder {
  /** Key that the calls use. */
  readonly key: string;
  /** Invocations in linearization order: all of them, or the longest legal prefix. */
  readonly calls: readonly RecordId[];
  /** Invocation of the first call that cannot be linearized; −1 if all can. */
  readonly misfit: RecordId;
}

/** What a fault can do to the assumptions of a rule. */
export type DisturbanceKind =
  /** A clock runs fast or slow, by any amount. */
  | "clock-rate"
  /** A wall clock jumps, or is frozen. */
  | "clock-step"
  /** A process is down, for any reason, and has lost its memory. */
  | "process-end"
  | "pause"
  /** A fault makes nodes or messages later than bounds on time allow for. */
  | "delay"
  /** Operations fail, because a disk is full, read-only or has I/O errors. */
  | "disk-error"
  /** A fault is on a disk, even before its first effect: it can hold an operation that had already begun. */
  | "disk-fault"
  /** Synced data has changed, or a failed sync has given up writes. Only a wipe ends that. */
  | "disk-damage"
  | "wipe"
  /** A server has lost its last writes, as in a failover. */
  | "lost-writes"
  /** Some clients of a server reach an old primary, and others its successor. */
  | "two-primaries"
  /** A node is no certain member of its group. */
  | "removal"
  /** A server does not accept connections yet. */
  | "start-up"
  /** The program has told its caller of a loss, such as a request that it gave up. */
  | "announced-loss"
  /** Any fault, from its first effect on. */
  | "fault";

/** An effect of a fault on some nodes, for some time. */
export interface DisturbanceSpan {
  readonly kind: DisturbanceKind;
  /** Empty if it affects all nodes. */
  readonly nodes: readonly string[];
  readonly from: Micros;
  /** Absent while it lasts. */
  readonly until?: Micros;
  /** A clause without its time, such as "the clock of redis jumped". */
  readonly what: string;
  /** The id of the fault; absent if none caused it, as for a clock that the scenario sets from the start. */
  readonly fault?: string;
  /** Of `clock-rate`: the clock's gain in parts per million, negative for a slow one. */
  readonly ppm?: number;
  /** Of `clock-step`: the length of the jump, negative if the clock was set back. */
  readonly jumpUs?: Micros;
}

/** Violations that did not fail the run, because one disturbance broke an assumption of their rule. */
export interface Tolerated {
  /** The assumption in one sentence. */
  readonly assumption: string;
  readonly disturbance: DisturbanceSpan;
  readonly handling: "counted" | "warning" | "inconclusive";
  /** The rules that showed the violations to be harmless. */
  readonly coveredBy?: readonly string[];
  readonly count: number;
  /** The first 100. */
  readonly violations: readonly Pick<Violation, "record" | "time" | "nodes" | "message">[];
}

/** The result of one rule in one run. */
export interface Verdict {
  /** Name of the checker, kebab-case. */
  readonly checker: string;
  /** Short id of a built-in rule; otherwise `""`. */
  readonly invariant: string;
  /** The rule in one sentence. */
  readonly rule: string;
  /** A few words for the grid of the report ("At most one node may write"). */
  readonly title: string;
  /** A few words about the violation that quote nothing of the run; only for a violated rule that has such words. */
  readonly headline?: string;
  /** Present for the violation of a rule that judges the events of components. */
  readonly isAboutComponents?: true;
  readonly verdict: VerdictKind;
  /** Number of judged records or moments. */
  readonly judged: number;
  /** Why it is `inconclusive` or `not-exercised`, or up to when it `holds` where it could not judge the whole run. */
  readonly reason?: string;
  /** A remark of the rule that is no warning. */
  readonly note?: string;
  readonly violation?: Violation;
  /** The violations at other sites; absent if there are none. */
  readonly further?: readonly Violation[];
  /** Violations that a fault explains; absent if there are none. */
  readonly tolerated?: readonly Tolerated[];
  /** What may be wrong although the rule is not violated, one clause each; absent if there is nothing. */
  readonly warnings?: readonly string[];
  /** The parts of its promise that the rule could not check, each with the reason; absent if it checked all. */
  readonly unchecked?: readonly string[];
  /** What the rule has inferred about the programs and judged them by, one clause each; absent if there is nothing. */
  readonly learned?: readonly string[];
  /** One for each key, if the rule checks client calls and the run keeps its records. */
  readonly orders?: readonly EffectOrder[];
}

export type ViolatedVerdict = Verdict & { readonly violation: Violation };

export function isViolated(verdict: Verdict): verdict is ViolatedVerdict {
  return verdict.violation !== undefined;
}
