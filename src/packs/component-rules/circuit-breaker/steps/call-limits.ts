import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { ClockRates } from "../../../../lab/checkers/views/clock-rates.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import { SUSPENSIONS } from "../../../../lab/checkers/views/suspensions.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { BREAKERS, currentCalls, describeBreaker } from "../breaker-view.ts";

/** Two readings of a clock that shows whole milliseconds. */
const ROUNDING: Micros = 2_000;

/** A call fails exactly at its time limit, and a half-open breaker refuses a call only while all its probes are under way. */
export class CallLimits implements TraceListener {
  readonly triggers = ["point:breaker.*", "state:clock"];
  readonly #context: CheckerContext;
  readonly #suspensions;
  readonly #breakers;
  readonly #rates = new ClockRates();
  readonly #limits = new Map<string, { readonly callTimeoutMs: number; readonly halfOpenCallsMax: number }>();

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#suspensions = context.views.of(SUSPENSIONS);
    this.#breakers = context.views.of(BREAKERS);
  }

  on(record: TraceRecord): void {
    if (record.kind === "state" && record.origin === "world") this.#rates.change(record);
    if (record.kind !== "point") return;
    const { fields, name, node } = record;
    const key = `${node}/${textOf(fields["name"])}`;
    if (name === "breaker.config")
      this.#limits.set(key, {
        callTimeoutMs: intOf(fields["callTimeoutMs"]),
        halfOpenCallsMax: intOf(fields["halfOpenCallsMax"]),
      });
    const limits = this.#limits.get(key);
    if (limits === undefined) return;
    if (name === "breaker.result" && limits.callTimeoutMs > 0) this.#onResult(record, limits.callTimeoutMs);
    else if (name === "breaker.refuse") this.#onRefusal(record, limits.halfOpenCallsMax);
  }

  #onResult(record: PointRecord, callTimeoutMs: number): void {
    const { fields, node, time } = record;
    const call = this.#breakers.of(record).calls.get(intOf(fields["id"]));
    const result = textOf(fields["result"]);
    if (call === undefined || result === "ignored") return;
    const took = time - call.time;
    const awake = took - this.#suspensions.measure(node, call.time);
    const ownTime = (span: Micros, ppm: number): Micros => (span * (1_000_000 + ppm)) / 1_000_000;
    const isWrong =
      result === "timeout"
        ? ownTime(took, this.#rates.fastest(node, call.time)) < callTimeoutMs * 1_000 - ROUNDING
        : ownTime(awake, this.#rates.slowest(node, call.time)) > callTimeoutMs * 1_000 + ROUNDING;
    if (!isWrong) return;
    reportStep(this.#context, record, {
      did: `counted a call as a ${result}`,
      although: `the call had taken ${formatSeconds(took)}`,
      expected: `a timeout exactly after ${callTimeoutMs} ms`,
    });
  }

  #onRefusal(record: PointRecord, halfOpenCallsMax: number): void {
    const breaker = this.#breakers.of(record);
    const probes = currentCalls(breaker);
    if (breaker.state !== "half-open" || probes >= halfOpenCallsMax) return;
    reportStep(this.#context, record, {
      did: "refused a call",
      although: `${describeBreaker(breaker)} was half-open with ${probes} of ${halfOpenCallsMax} probes under way`,
      expected: "a probe",
    });
  }
}
