import type { TraceListener } from "../../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../../trace/record.ts";
import { defineView } from "../views/views.ts";

/** The times during which at least one fault was active. */
export class FaultPeriods implements TraceListener {
  readonly triggers = ["fault"];
  /** `to` is `Infinity` while the period lasts. */
  readonly #periods: { readonly from: Micros; to: Micros }[] = [];
  #active = 0;

  /** End of the latest period: −1 before the first fault, and `Infinity` during one. */
  get healedAt(): Micros {
    return this.#periods.at(-1)?.to ?? -1;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "fault") return;
    const latest = this.#periods.at(-1);
    if (record.phase === "start" && this.#active++ === 0) this.#periods.push({ from: record.time, to: Infinity });
    if (record.phase === "stop" && --this.#active === 0 && latest !== undefined) latest.to = record.time;
  }

  overlaps(from: Micros, to: Micros): boolean {
    return this.#periods.some((period) => period.from <= to && period.to >= from);
  }

  /** Returns the first moment after `from` that ends a time of this length without a fault, as far as faults are known. */
  findDeadline(from: Micros, length: Micros): Micros {
    let start = from;
    for (const period of this.#periods) if (period.from < start + length) start = Math.max(start, period.to);
    return start + length;
  }
}

export const faultPeriods = defineView(() => new FaultPeriods());
