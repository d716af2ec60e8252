// The summary may link to any record of a trace, but the timeline has no mark of its own for an arrival, a timer or the end of a fault.
import { Column, Kind, KIND_MASK } from "../../trace/column.ts";
import type { Decoder } from "../../trace/decoder.ts";
import type { RecordId } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";
import { recordWords } from "./fold-why.ts";
import { findOrigin } from "./origin.ts";
import type { CitedRecord } from "./told-model.ts";

/** Records that the timeline shows as a part of the record that they link to. */
const FOLLOWERS: readonly number[] = [Kind.delivered, Kind.dropped, Kind.duplicated, Kind.complete];

export function describeCited(trace: Trace, records: readonly RecordId[], decoders: readonly Decoder[]): CitedRecord[] {
  return [...new Set(records)]
    .filter((record) => record >= 0 && record < trace.count)
    .sort((a, b) => a - b)
    .map((record) => {
      const { node, text } = recordWords(trace, record, decoders);
      const isFollower = FOLLOWERS.includes(trace.cell(record, Column.head) & KIND_MASK);
      const opens = isFollower ? trace.cell(record, Column.link) : record;
      return { record, time: trace.time(record), node, text, opens, cause: findOrigin(trace, record) };
    });
}
