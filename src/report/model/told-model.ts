import type { SourceLine } from "../../trace/origins.ts";
import type { Micros, RecordId, RecordKind } from "../../trace/record.ts";
import type { PrintedLine, VerdictKind } from "../../results/verdict.ts";

/** Colour class of a band. It is decided in the model, so renderers only draw. */
export type Tone =
  | "leader"
  | "candidate"
  | "pre-candidate"
  | "follower"
  | "access"
  | "fence"
  | "probe"
  | "plain"
  | "pending"
  | "success"
  | "stuck"
  | "error";

// The texts of a report: facts, the story, findings with their reasons, and rules.

/** The verdict on a run. `warned` is a pass with warnings, and `error` a run that could not be completed or repeated. */
export type Status = "passed" | "warned" | "failed" | "inconclusive" | "error";

/** A record that the summary links to. */
export interface CitedRecord {
  readonly record: RecordId;
  readonly time: Micros;
  /** `""` for an event of the simulator. */
  readonly node: string;
  readonly text: string;
  /** The record by which the timeline knows it: the sending of a message, the start of a call, or itself. */
  readonly opens: RecordId;
  /** The message, call or fault that it came from; −1 for none. */
  readonly cause: RecordId;
}

/** A sentence of the account about a step of the code, which has no record of its own. */
export interface CodeSentence {
  readonly time: Micros;
  /** The last record before it. */
  readonly record: RecordId;
  readonly node: string;
  readonly text: string;
  readonly place?: SourceLine;
}

export interface StoryItem {
  readonly number: number;
  readonly time: Micros;
  /** −1 for none. */
  readonly since: Micros;
  readonly text: string;
  readonly limit: string;
  readonly isBad: boolean;
  readonly record: RecordId;
  readonly component?: string;
}

/** The steps that led to the reaction of a component, which is the last of them. */
export interface Reaction {
  readonly record: RecordId;
  readonly steps: readonly (Pick<StoryItem, "record" | "time" | "text"> & { readonly isFault?: true })[];
}

/** One record on the way to a violation. */
export interface WhyStep {
  readonly record: RecordId;
  readonly time: Micros;
  readonly kind: RecordKind;
  /** `""` for what the world did. */
  readonly node: string;
  /** The other end of a message; `""` for what is none. */
  readonly other: string;
  readonly text: string;
  readonly because: string;
  /** Place of the step it led to; −1 for none. */
  readonly explains: number;
  /** True if it belongs to the few that are shown first. */
  readonly isShown: boolean;
  /** True for the violating record. */
  readonly isLast: boolean;
}

export interface Why {
  readonly steps: readonly WhyStep[];
  /** Records that belong to it and had no room. */
  readonly left: number;
}

export interface Finding {
  readonly checker: string;
  readonly title: string;
  readonly rule: string;
  readonly time: Micros;
  /** Places among the names of the model. */
  readonly nodes: readonly number[];
  readonly message: string;
  readonly expected: string;
  readonly observed: string;
  readonly record: RecordId;
  /** Frames of the program's own code, where an error broke the rule. */
  readonly stack?: readonly string[];
  /** The last output of its nodes. */
  readonly lines?: readonly PrintedLine[];
  /** `undefined` for a step of the story that did not happen. */
  readonly why?: Why;
}

export interface Rule {
  /** As scenarios and the console write it. */
  readonly name: string;
  readonly title: string;
  readonly rule: string;
  readonly verdict: VerdictKind;
  readonly judged: number;
  readonly reason: string;
}

/** A fact about the run: what, and in small print what qualifies it. */
export interface Fact {
  readonly name: string;
  readonly value: string;
  readonly small: string;
}
