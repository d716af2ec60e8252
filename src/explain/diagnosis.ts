// A diagnosis is one account of how the damage came about. Each file in `patterns` proposes one, and only from what the records prove.
import type { PatternName } from "../trace/calls/call.ts";
import type { Row } from "../results/explanation.ts";
import type { Origins, SourceLine } from "../trace/origins.ts";
import type { Micros } from "../trace/record.ts";
import type { Violation } from "../results/verdict.ts";
import type { CallStep, LoggedRequest, RequestLog, RequestStep } from "./request-log.ts";
import type { ObservedDamage } from "./damage.ts";
import type { Relevance, RelevanceRatings } from "./relevance.ts";
import type { FaultHit } from "./faults.ts";
import type { DataAccess, AccessIndex } from "./accesses.ts";

/** Requests that a diagnosis may have. A page has no room for more columns. */
export const REQUESTS_MAX = 3;

/** Everything that a pattern may read. */
export interface RunEvidence {
  readonly violation: Pick<Violation, "time">;
  readonly log: RequestLog;
  readonly origins: Origins;
  /** Requests of the nodes. A client's own work is no request. */
  readonly requests: readonly LoggedRequest[];
  readonly accesses: AccessIndex;
  readonly damage: ObservedDamage;
  readonly ratings: RelevanceRatings;
  readonly hits: readonly FaultHit[];
  /** The requests of the same seed without its faults, if that was run and passes. */
  readonly calmRequests: readonly LoggedRequest[];
}

/** A step that the diagnosis needs. */
export interface MarkedStep extends Pick<Row, "isBad" | "access"> {
  readonly step: RequestStep;
  /** The contested value from here on; `null` if there is none. */
  readonly value?: string | null | undefined;
}

/** An event of the code that has no record: a wait, or an error. */
export interface CodeEvent {
  readonly request: LoggedRequest;
  readonly time: Micros;
  readonly stack: readonly SourceLine[];
  readonly text: string;
  readonly isBad?: boolean;
  /** True if it precedes the calls of its moment. */
  readonly isFirst?: boolean;
}

/** Puts the parts of a diagnosis into words, without what a report must not show. */
export interface Wording {
  /** `{A}`, or the node of a request without a column. */
  who(subject: LoggedRequest | RequestStep | undefined): string;
  /** ` at file:line`, or nothing. */
  at(subject: RequestStep | CodeEvent | FaultHit | undefined): string;
  /** The call in a few words, as code. @param isKind  Omits its values. */
  call(step: RequestStep, isKind?: boolean): string;
  /** `the lock stock:7`, or without a key that must not be shown. */
  lock(key: string): string;
  /** The table with the row, or the key. */
  data(access: DataAccess): string;
  /** @returns `undefined` if the value is unknown or must not be shown. */
  value(name: string, value: string | null | undefined): string | undefined;
}

export interface Diagnosis {
  /** Absent if it shows steps and claims no cause. */
  readonly pattern?: PatternName | undefined;
  readonly relevance: Relevance;
  /** At most {@link REQUESTS_MAX}. The title names the route of the first. */
  readonly requests: readonly LoggedRequest[];
  readonly marks: readonly MarkedStep[];
  readonly notes?: readonly CodeEvent[];
  /** The row or key in the middle of the page, and its column. */
  readonly contested?: { readonly access: DataAccess; readonly column: string | undefined } | undefined;
  /** The call whose protocol knows the remedy. */
  readonly cause?: CallStep | undefined;
  /** Set if the usual remedy of its pattern does not fit: the pattern whose remedy does, or advice of its own. */
  readonly remedy?: { readonly pattern: PatternName } | { readonly text: string } | undefined;
  /** `faults` are the sentences about the faults, which it puts among its own. */
  describe(wording: Wording, faults: readonly string[]): string[];
}

export function requestOf({ step }: Pick<DataAccess, "step">): LoggedRequest {
  return step.request as LoggedRequest;
}

/** `73 ms`, `2.5 s`. */
export function formatLength(length: Micros): string {
  if (length < 1_000_000) return `${length < 950 ? (length / 1_000).toFixed(1) : Math.round(length / 1_000)} ms`;
  return `${Number((length / 1_000_000).toFixed(1))} s`;
}
