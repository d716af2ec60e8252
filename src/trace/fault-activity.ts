import type { TraceListener } from "./listeners.ts";
import type { Micros, TraceRecord } from "./record.ts";
import { isProcessRecord, isStart } from "./process-ends.ts";

/** Times at which faults acted, and the starts of processes, from their records. */
export class FaultActivity implements TraceListener {
  readonly triggers = ["fault", "state:process"];
  /** By node. */
  readonly starts = new Map<string, number>();
  readonly #active = new Set<string>();
  #lastEnd: Micros = -Infinity;

  /** The last time at which a fault acted: `Infinity` while one does, `-Infinity` before the first. */
  get lastActive(): Micros {
    return this.#active.size > 0 ? Infinity : this.#lastEnd;
  }

  on(record: TraceRecord): void {
    if (isProcessRecord(record) && isStart(record))
      this.starts.set(record.node, (this.starts.get(record.node) ?? 0) + 1);
    if (record.kind !== "fault") return;
    if (record.phase === "start") this.#active.add(record.fault);
    else if (record.phase === "stop" && this.#active.delete(record.fault)) this.#lastEnd = record.time;
  }
}
