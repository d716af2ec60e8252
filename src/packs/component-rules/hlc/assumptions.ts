import type { Assumption, Exposure } from "../../../lab/checkers/assumption.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";
import type { Micros, PointRecord, TraceRecord } from "../../../trace/record.ts";
import { identifyClock } from "./hlc-view.ts";

export const KEEPS_RUNNING: Assumption = {
  text: "The process of a hybrid clock without a disk keeps running, or the clock has a new name after a restart.",
  brokenBy: ["process-end"],
};

/** The clocks that keep their order only until their process ends. */
export const VOLATILE_CLOCKS = defineView(() => {
  const clocks = new Set<string>();
  return {
    triggers: ["point:hlc.open"],
    on(record: TraceRecord): void {
      if (record.kind !== "point") return;
      if (record.fields["isDurable"] === false) clocks.add(identifyClock(record));
      else clocks.delete(identifyClock(record));
    },
    /** @param from  The time of the earlier stamp that this one contradicts. */
    expose(record: PointRecord, from: Micros): Exposure[] {
      if (!clocks.has(identifyClock(record))) return [];
      return [{ assumption: KEEPS_RUNNING, nodes: [record.node], from, canCause: (restart) => restart.from >= from }];
    },
  };
});
