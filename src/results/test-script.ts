// What the script of a test did, beside the records of its run. Plain data, which changes neither the run nor its digest.
import type { Interval } from "../trace/annotations.ts";
import type { SourceLine } from "../trace/origins.ts";
import type { Micros, RecordId } from "../trace/record.ts";

/** One call of `sim.step`. */
export interface TestStep extends Interval {
  readonly name: string;
  /** The number of steps around it. */
  readonly depth: number;
  readonly place?: SourceLine | undefined;
  /** Set if its function threw. */
  readonly hasFailed?: true;
}

/** The error that ended a script, such as a failed `expect`. */
export interface TestFailure {
  readonly time: Micros;
  readonly record: RecordId;
  /** In one line. */
  readonly message: string;
  /** The innermost line of the project in its stack, with its code if the file can be read. */
  readonly place?: (SourceLine & { readonly code: string }) | undefined;
}

export interface TestScript {
  /** In the order of their starts. */
  readonly steps: readonly TestStep[];
  readonly failure?: TestFailure | undefined;
}
