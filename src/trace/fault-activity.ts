import type { TraceListener } from "./listeners.ts";
import type { Micros, TraceRecord } from "./record.ts";

/** Times at which faults acted, from their records. */
export class FaultActivity implements TraceListener {
  readonly triggers = ["fault"];
  readonly #active = new Set<string>();
  #lastEnd: Micros = -Infinity;

  /** The last time at which a fault acted: `Infinity` while one does, `-Infinity` before the first. */
  get lastActive(): Micros {
    return this.#active.size > 0 ? Infinity : this.#lastEnd;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "fault") return;
    if (record.phase === "start") this.#active.add(record.fault);
    else if (record.phase === "stop" && this.#active.delete(record.fault)) this.#lastEnd = record.time;
  }
}
