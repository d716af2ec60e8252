import { declaresComponent } from "../../../../lab/checkers/facts.ts";
import type { TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf, configEntry } from "../../../../lab/checkers/views/fields.ts";
import { RECEIPT_RECORDS } from "../views/receipt-view.ts";
import { CountedRetries } from "../steps/counted-retries.ts";

/**
 * Attempts are counted where the network saw them: a registration that was sent for the first time, not its repetitions. Some of them may
 * have failed for other reasons than the OFD's, so fewer than the limit are always too few.
 */
export const noEarlyDeadLetter = defineChecker("no-early-dead-letter", {
  invariant: "I52",
  unexercised: "no receipt was given up",
  title: "No receipt is given up early",
  headline: "A receipt was given up too early",
  rule: "A receipt is abandoned only after the OFD refused it, or after `retriesMax` attempts to send it.",
  details: ["Only a call that failed counts as an attempt."],
  needs: RECEIPT_RECORDS,
  triggers: ["sent:ofd.register", "point:ofd.refuse", "point:receipt.status", "point:sync.config"],
  create: (context) => new NoEarlyDeadLetter(context),
});

class NoEarlyDeadLetter implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #attempts = new Map<string, number>();
  readonly #refused = new Set<string>();
  readonly #givenUp = new Set<string>();
  /** The smallest limit of any node; `Infinity` while none is known. */
  #retriesMax: number;

  constructor(context: CheckerContext) {
    const adapters = context.run.nodes.filter((node) => declaresComponent(node, "receipts"));
    this.#context = context;
    context.views.addStep(new CountedRetries(context));
    this.#retriesMax = Math.min(...adapters.map(({ config }) => Number(configEntry(config, "retriesMax"))));
  }

  on(record: TraceRecord): void {
    if (record.kind === "sent") {
      const { key, isRepeat } = record.message;
      if (isRepeat !== true) this.#attempts.set(textOf(key), this.#attemptsOf(textOf(key)) + 1);
    } else if (record.kind !== "point") return;
    else if (record.name === "sync.config")
      this.#retriesMax = Math.min(this.#retriesMax, intOf(record.fields["retriesMax"]));
    else if (record.name === "ofd.refuse") {
      if (record.fields["reason"] === "OFD_REFUSED") this.#refused.add(textOf(record.fields["key"]));
    } else if (record.fields["to"] === "failed") this.#onGivenUp(record, textOf(record.fields["id"]));
  }

  /** Every copy of a buffer says so; the first one decides. */
  #onGivenUp({ id: record, time, node }: TraceRecord, id: string): void {
    if (this.#givenUp.has(id)) return;
    this.#givenUp.add(id);
    if (this.#retriesMax === Infinity) {
      this.#context.unchecked("the number of attempts, because no node runs a SyncWorker");
      return;
    }
    this.#context.judged();
    const attempts = this.#attemptsOf(id);
    if (this.#refused.has(id) || attempts >= this.#retriesMax) return;
    this.#context.violated({
      record,
      time,
      nodes: [node],
      message: `${node} gave up receipt "${id}" at ${formatSeconds(time)} after ${attempts} attempts to send it`,
      expected: `${this.#retriesMax} attempts, or a refusal by the OFD`,
      observed: `${attempts} attempts`,
      facts: { receipt: id },
    });
  }

  #attemptsOf(id: string): number {
    return this.#attempts.get(id) ?? 0;
  }
}
