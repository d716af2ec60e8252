import type { Micros, PointRecord, SentRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import type { OtherRuns } from "../../../../lab/checkers/other-runs.ts";
import { GuardedCalls } from "../../effects/judge-calls.ts";
import { describeBreaker, PROTECTED, type BreakerState, BREAKERS, BREAKER_RECORDS } from "../breaker-view.ts";

/**
 * Compares a breaker's claims with the messages that its node sent to the dependency. Only calls that started before
 * the breaker opened may still send messages.
 */
export const breakerOpenZero = defineChecker("breaker-open-zero", {
  invariant: "I27",
  unexercised: "no breaker opened",
  title: "An open breaker lets nothing through",
  headline: "A call passed an open breaker",
  rule: "While a breaker is open, no call reaches the dependency.",
  needs: BREAKER_RECORDS,
  live: "safety",
  triggers: ["point:breaker.call", "point:breaker.refuse", ...[...PROTECTED.keys()].map((type) => `sent:${type}`)],
  create: (context) => new BreakerOpenZero(context),
});

class BreakerOpenZero implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #breakers;
  readonly #calls: GuardedCalls;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#breakers = context.views.of(BREAKERS);
    this.#calls = new GuardedCalls(context);
  }

  applies(): boolean {
    return this.#calls.isUsed();
  }

  consult(runs: OtherRuns, endTime: Micros): Promise<void> {
    return this.#calls.consult(runs, endTime);
  }

  end(endTime: Micros): void {
    this.#calls.end(endTime);
  }

  on(record: TraceRecord): void {
    if (record.kind === "sent") {
      const breaker = this.#breakers.named(record.node, PROTECTED.get(record.message.type) ?? "");
      if (breaker?.state !== "open") return;
      this.#context.judged();
      if (breaker.calls.size === 0) this.#violated(record, breaker, `sent ${record.message.type}`);
    } else if (record.kind === "point") {
      const breaker = this.#breakers.of(record);
      if (breaker.state !== "open") return;
      this.#context.judged();
      if (this.#context.run.isLive === true && ![...PROTECTED.values()].includes(breaker.name))
        this.#context.unchecked("calls that the program makes without the breaker");
      if (record.name === "breaker.call") this.#violated(record, breaker, `call ${String(record.fields["id"])}`);
    }
  }

  #violated(record: PointRecord | SentRecord, breaker: BreakerState, observed: string): void {
    const what =
      record.kind === "sent"
        ? `${record.node} ${observed} to ${record.to} beside ${describeBreaker(breaker)}`
        : `${describeBreaker(breaker)} let a call through`;
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message: `${what} at ${formatSeconds(record.time)}, open since ${formatSeconds(breaker.since)}`,
      expected: "a refusal",
      observed,
      related: [breaker.record],
    });
  }
}
