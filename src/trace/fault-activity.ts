import type { TraceListener } from "./listeners.ts";
import type { Micros, TraceRecord } from "./record.ts";
import { isProcessRecord, isStart } from "./process-ends.ts";

/** Times at which faults acted, and the starts of processes, from their records. */
export class FaultActivity implements TraceListener {
  readonly triggers = ["fault", "state:process"];
  /** By node. */
  readonly starts = new Map<string, number>();
  /** By id. `spec` is the JSON text of the fault, and `to` is `Infinity` while it lasts. */
  readonly started = new Map<string, { readonly spec: string; to: Micros }>();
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
    const known = this.started.get(record.fault);
    if (record.phase === "start") {
      this.#active.add(record.fault);
      this.started.set(record.fault, { spec: String(record.fields["spec"]), to: Infinity });
    } else if (record.phase === "stop" && known !== undefined && this.#active.delete(record.fault))
      this.#lastEnd = known.to = record.time;
  }
}
