// The sign `served`: a write that a client has seen acknowledged. It only times faults, and no rule reads it.
import type { WatchWrites } from "../../sim/faults/signs.ts";
import { isWrite } from "../../topology/leadership.ts";
import type { InvokeRecord, RecordId, TraceRecord } from "../../trace/record.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import { isAnswered, readFacts } from "../checkers/history/recorded-operations.ts";
import { findWorkload } from "../pack/lookups.ts";
import type { Scenario } from "../scenario/model.ts";

/** The reads of a load count until it has made its first write, since some loads make none. */
export function watchServedWrites(scenario: Scenario, trace: TraceWriter, listener: Parameters<WatchWrites>[0]): void {
  const open = new Map<RecordId, InvokeRecord>();
  const workloads = scenario.workload.flatMap(({ run, kind }) =>
    run === undefined ? findWorkload(scenario, kind) : [],
  );
  let hasWrites = false;
  const on = (record: TraceRecord): void => {
    if (record.kind === "invoke") {
      const isChange = isWrite(record) && !workloads.some(({ isReadOnly }) => isReadOnly?.(record.name));
      hasWrites ||= isChange;
      if (isChange || !hasWrites) open.set(record.id, record);
    } else if (record.kind === "complete") {
      const invoke = open.get(record.invoke);
      open.delete(record.invoke);
      if (invoke !== undefined && isAnswered(invoke, record))
        listener({ beganAt: invoke.time, node: readFacts(record).node ?? readFacts(invoke).node });
    }
  };
  trace.listen({ triggers: ["invoke", "complete"], on });
}
