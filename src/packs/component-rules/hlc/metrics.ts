// What wrong wall clocks cost a hybrid logical clock.
import type { Meter, MeterFold, MetricValues } from "../../../lab/checkers/meter.ts";
import { intOf } from "../../../lab/checkers/views/fields.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";
import type { TraceRecord } from "../../../trace/record.ts";
import type { Fields } from "../../../data/plain.ts";

class HlcFold implements MeterFold {
  readonly triggers = ["point:hlc", "point:hlc.reject"];
  #isUsed = false;
  #leadMs = 0;
  #rejected = 0;

  on(record: TraceRecord): void {
    if (record.kind !== "point") return;
    this.#isUsed = true;
    if (record.name === "hlc.reject") this.#rejected++;
    else this.#leadMs = Math.max(this.#leadMs, measureLeadMs(record.fields));
  }

  read(): MetricValues {
    if (!this.#isUsed) return {};
    return { "hlc-lead": { value: this.#leadMs * 1_000 }, "rejected-stamps": { value: this.#rejected } };
  }
}

/** How far a stamp is ahead of the wall clock of the node that has issued it. */
export function measureLeadMs(fields: Fields): number {
  return intOf(fields["ms"]) - intOf(fields["wallMs"]);
}

export const hlcMeter: Meter = {
  metrics: {
    "hlc-lead": { unit: "us", title: "Largest lead of a stamp over the wall clock", component: "hybrid logical clock" },
    "rejected-stamps": { unit: "count", title: "Rejected stamps", component: "hybrid logical clock" },
  },
  view: defineView(() => new HlcFold()),
};
