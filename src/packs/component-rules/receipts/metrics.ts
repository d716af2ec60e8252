// How long receipts wait until the OFD has them.
import { findLargest, IDLE, type Meter, type MeterFold, type MetricValues } from "../../../lab/checkers/meter.ts";
import { textOf } from "../../../lab/checkers/views/fields.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";
import type { Micros, TraceRecord } from "../../../trace/record.ts";

class DelayFold implements MeterFold {
  readonly triggers = ["point:receipt.create", "point:ofd.accept", "point:ofd.recover"];
  /** When each receipt was created that the OFD lacks, the oldest first. */
  readonly #waiting = new Map<string, Micros>();
  /** With a replicated buffer, the OFD may have a receipt before its adapter acknowledges it. */
  readonly #accepted = new Set<string>();
  #longest = IDLE;

  on(record: TraceRecord): void {
    if (record.kind !== "point") return;
    const { name, fields, time } = record;
    if (name === "receipt.create") {
      const id = textOf(fields["id"]);
      if (!this.#waiting.has(id) && !this.#accepted.has(id)) this.#waiting.set(id, time);
      return;
    }
    const key = textOf(fields["key"]);
    this.#longest = findLargest([this.#longest, { value: time - (this.#waiting.get(key) ?? time) }]);
    this.#waiting.delete(key);
    this.#accepted.add(key);
  }

  read(now: Micros): MetricValues {
    const [oldest] = this.#waiting.values();
    // A load that lasts until the end always leaves some receipts on their way, which says nothing new.
    if (oldest !== undefined && now - oldest > this.#longest.value)
      return { "receipt-delay": { value: now - oldest, isOpen: true } };
    return this.#longest === IDLE ? {} : { "receipt-delay": this.#longest };
  }
}

export const receiptMeter: Meter = {
  metrics: { "receipt-delay": { unit: "us", title: "Delay of the slowest receipt" } },
  view: defineView(() => new DelayFold()),
};
