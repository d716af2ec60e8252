import type { RecordId } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";
import { Column, Kind, KIND_MASK } from "../../trace/column.ts";

const HOPS_MAX = 64;

/**
 * The nearest record behind another that the page can show as what it came from: a message (by its sending), a client's call, a
 * fault.
 *
 * @returns −1 where there is none, and where a timer set it going: what armed the timer is another matter.
 */
export function findOrigin(trace: Trace, id: RecordId): RecordId {
  let cause = trace.cell(id, Column.cause);
  for (let hops = 0; cause >= 0 && hops < HOPS_MAX; hops++) {
    const kind = trace.cell(cause, Column.head) & KIND_MASK;
    switch (kind) {
      case Kind.sent:
      case Kind.invoke:
      case Kind.fault:
        return cause;
      case Kind.delivered:
      case Kind.dropped:
      case Kind.duplicated:
      case Kind.complete:
        return trace.cell(cause, Column.link);
      case Kind.timer:
        return -1;
      default:
        cause = trace.cell(cause, Column.cause);
    }
  }
  return -1;
}
