import type { TraceListener } from "../../../trace/listeners.ts";
import type { TraceRecord } from "../../../trace/record.ts";
import { familyOf } from "../../../trace/state-table.ts";
import type { Reading } from "../other-runs.ts";
import { defineView } from "../views/views.ts";

class RecordedStates implements TraceListener {
  readonly triggers = ["state"];
  readonly nodes = new Map<string, Set<string>>();

  on(record: TraceRecord): void {
    if (record.kind !== "state") return;
    for (const key of [record.key, familyOf(record.key)])
      this.nodes.getOrInsertComputed(key, () => new Set()).add(record.node);
  }
}

/** For each state and each family of states, the nodes that have recorded it. */
export const RECORDED_STATES: Reading<RecordedStates, ReadonlyMap<string, ReadonlySet<string>>> = {
  view: defineView(() => new RecordedStates()),
  read: ({ nodes }) => nodes,
};
