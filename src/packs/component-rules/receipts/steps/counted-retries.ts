import { declaresComponent } from "../../../../lab/checkers/facts.ts";
import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { configEntry, intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { PointRecord, TraceRecord } from "../../../../trace/record.ts";

/** Only a call of the OFD that failed counts as a retry, and a receipt whose retries are used up is not tried again. */
export class CountedRetries implements TraceListener {
  readonly triggers = ["point:breaker.call", "point:breaker.result", "point:receipt.status"];
  readonly #context: CheckerContext;
  readonly #retriesMax: number;
  /** The largest count of each receipt in any copy. */
  readonly #retries = new Map<string, number>();
  /** Failed calls that no retry has counted yet; `undefined` before the first call. */
  #uncounted: number | undefined;

  constructor(context: CheckerContext) {
    this.#context = context;
    const adapters = context.run.nodes.filter((node) => declaresComponent(node, "receipts"));
    const limits = adapters.map(({ config }) => Number(configEntry(config, "retriesMax")));
    this.#retriesMax = limits.length === 0 ? Infinity : Math.max(...limits);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "point") return;
    const { result, to } = record.fields;
    if (record.name === "breaker.call") this.#uncounted ??= 0;
    if (this.#uncounted === undefined) return;
    if (result === "failure" || result === "timeout") this.#uncounted++;
    else if (to === "pending") this.#onPending(record, this.#uncounted);
  }

  #onPending(record: PointRecord, uncounted: number): void {
    const id = textOf(record.fields["id"]);
    const retries = intOf(record.fields["retries"]);
    const added = retries - (this.#retries.get(id) ?? 0);
    if (added <= 0) return;
    this.#retries.set(id, retries);
    this.#uncounted = uncounted - added;
    const did = `counted retry ${retries} of receipt "${id}"`;
    if (added > uncounted)
      reportStep(this.#context, record, {
        did,
        although: "no further call of the OFD had failed",
        expected: "one retry for each failed call",
      });
    else if (retries >= this.#retriesMax)
      reportStep(this.#context, record, {
        did: `${did} and kept it`,
        although: `retriesMax is ${this.#retriesMax}`,
        expected: "the status failed",
      });
  }
}
