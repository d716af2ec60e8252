import type { Micros, PointRecord, StateRecord } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";
import type { WriteSpan } from "./write-spans.ts";
import type { ReactionEvidence, ReactionStep } from "../../results/why/reaction-evidence.ts";
import type { Metrics } from "../../results/metrics.ts";

/** Parts of a run's page that depend on the programs of a pack. */
export interface PackPage {
  /** The first sentences; `undefined` for a run about which the pack knows nothing. */
  readonly headline?: (result: RunResult, facts: HeadlineFacts) => Headline | undefined;
  /** @internal The harm that the metrics of a failed run show, as a sentence without its full stop. The console leads with it. */
  readonly describeDamage?: (metrics: Metrics) => string | undefined;
  /** Components whose reactions the page shows under its headline. */
  readonly components?: readonly ComponentRow[];
  /** @internal The steps that led to a reaction of one of its components, in any order. Empty for any other record. */
  readonly explainReaction?: (record: StateRecord | PointRecord, evidence: ReactionEvidence) => ReactionStep[];
  /** Name of the point whose field `index` is a node's commit index. */
  readonly commitPoint?: string;
  /** The points at which a node throws away data of its own, each with a few words that follow the node's name: `rolls back`. */
  readonly discards?: Readonly<Record<string, string>>;
  /** For an explanation, the words that follow a node's name at each point. `{key}` stands for the point's field `key`. */
  readonly events?: Readonly<Record<string, string>>;
  /** Protocols whose messages are labelled without their prefix. */
  readonly bareProtocols?: readonly string[];
}

/** A component in the chart of a page. It has a row if a line of the story has its name as `component`, or if a fault trips its state. */
export interface ComponentRow {
  readonly name: string;
  /** The state that is drawn, with the words for each value that is shown. Without it, the row shows wrong wall clocks. */
  readonly state?: {
    readonly key: string;
    readonly words: Readonly<Record<string, string>>;
    /** The verb with which the row counts a value that comes again and again, as in "opens 7 times". */
    readonly repeated?: { readonly value: string; readonly verb: string };
  };
}

export interface HeadlineFacts {
  readonly trace: Trace;
  /** Nodes and clients in the order of their lanes. */
  readonly names: readonly string[];
  readonly writers: readonly WriteSpan[] | undefined;
  /** Times of acknowledged operations. */
  readonly acknowledged: ArrayLike<Micros>;
  readonly firstFault: Micros | undefined;
}

/** Replacements for the usual sentences. */
export interface Headline {
  /** For a run that passes. A failure has the same headline in every output. */
  readonly headline?: string;
  /** Replaces the sentence under the headline. */
  readonly lede?: string;
  /** Stands before the usual sentence under the headline. */
  readonly opening?: string;
}
