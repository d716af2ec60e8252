// A story is one account of how the damage came about. Each file in `patterns` proposes one, and only from what the records prove.
import type { PatternName } from "../trace/calls/call.ts";
import type { Row } from "../trace/explanation.ts";
import type { Origins, SourceLine } from "../trace/origins.ts";
import type { Micros } from "../trace/record.ts";
import type { Violation } from "../trace/verdict.ts";
import type { CallStep, Request, RequestLog, RequestStep } from "./request-log.ts";
import type { Damage, Link, Links } from "./damage.ts";
import type { FaultHit } from "./faults.ts";
import type { Touch, Touches } from "./touches.ts";

/** Everything that a pattern may read. */
export interface Evidence {
  readonly violation: Pick<Violation, "time">;
  readonly log: RequestLog;
  readonly origins: Origins;
  /** Requests of the nodes. A client's own work is no request. */
  readonly requests: readonly Request[];
  readonly touches: Touches;
  readonly damage: Damage;
  readonly links: Links;
  readonly hits: readonly FaultHit[];
  /** The requests of the same seed without its faults, if that was run and passes. */
  readonly calmRequests: readonly Request[];
}

/** A step that the story needs. */
export interface Mark extends Pick<Row, "isBad" | "access"> {
  readonly step: RequestStep;
  /** The contested value from here on; `null` if there is none. */
  readonly value?: string | null | undefined;
}

/** An event of the code that has no record: a wait, or an error. */
export interface Note {
  readonly request: Request;
  readonly time: Micros;
  readonly stack: readonly SourceLine[];
  readonly text: string;
  readonly isBad?: boolean;
  /** True if it precedes the calls of its moment. */
  readonly isFirst?: boolean;
}

/** Puts the parts of a story into words, without what a report must not show. */
export interface Voice {
  /** `{A}`, or the node of a request without a column. */
  who(subject: Request | RequestStep | undefined): string;
  /** ` at file:line`, or nothing. */
  at(subject: RequestStep | Note | FaultHit | undefined): string;
  /** The call in a few words, as code. @param isKind  Omits its values. */
  call(step: RequestStep, isKind?: boolean): string;
  /** The table with the row, or the key. */
  data(touch: Touch): string;
  /** @returns `undefined` if the value is unknown or must not be shown. */
  value(name: string, value: string | null | undefined): string | undefined;
}

export interface Story {
  /** Absent if the story shows steps and claims no cause. */
  readonly pattern?: PatternName | undefined;
  readonly link: Link;
  /** At most three. The title names the route of the first. */
  readonly requests: readonly Request[];
  readonly marks: readonly Mark[];
  readonly notes?: readonly Note[];
  /** The row or key in the middle of the page, and its column. */
  readonly contested?: { readonly touch: Touch; readonly column: string | undefined } | undefined;
  /** The call whose protocol knows the remedy. */
  readonly cause?: CallStep | undefined;
  /** `faults` are the sentences about the faults, for their place in the lede. */
  tell(say: Voice, faults: readonly string[]): string[];
}

export function requestOf({ step }: Pick<Touch, "step">): Request {
  return step.request as Request;
}

/** `73 ms`, `2.5 s`. */
export function formatLength(length: Micros): string {
  if (length < 1_000_000) return `${length < 950 ? (length / 1_000).toFixed(1) : Math.round(length / 1_000)} ms`;
  return `${Number((length / 1_000_000).toFixed(1))} s`;
}
