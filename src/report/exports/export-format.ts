import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";
import type { Disclosure } from "../../text/secrets/masks.ts";

/** The time range of an export, both ends included; µs of virtual time. */
export interface ExportSlice {
  readonly from: Micros;
  readonly to: Micros;
}

export interface ExportFormat {
  readonly name: string;
  /** Ending of the file's name, without a dot before it. */
  readonly extension: string;
  readonly about: string;
  /** The file in pieces, so that a run of any length can be written; equal runs give equal pieces. */
  readonly pieces: (result: RunResult, trace: Trace, slice: ExportSlice, disclosure?: Disclosure) => Iterable<string>;
}
