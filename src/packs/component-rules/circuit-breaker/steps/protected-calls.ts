import { declaresComponent } from "../../../../lab/checkers/facts.ts";
import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { PointRecord, RecordId, SentRecord, TraceRecord } from "../../../../trace/record.ts";
import { BREAKERS, describeBreaker, PROTECTED } from "../breaker-view.ts";

/** The result that each answer of an OFD is for its breaker. The other errors are about the receipt or the lock. */
const RESULTS: ReadonlyMap<string, string> = new Map([
  ["", "success"],
  ["OFD_FAILED", "failure"],
]);

interface Caller {
  /** Calls that the breaker has let through and that have sent nothing yet. */
  unsent: number;
  /** The last answer that arrived. */
  answer?: { readonly record: RecordId; readonly error: string };
}

/** Each request to the dependency passes its breaker, and the breaker counts what the dependency answered. */
export class ProtectedCalls implements TraceListener {
  readonly triggers = ["sent:ofd.register", "delivered:ofd.reply", "point:breaker.call", "point:breaker.result"];
  readonly #context: CheckerContext;
  readonly #breakers;
  readonly #callers: ReadonlyMap<string, Caller>;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#breakers = context.views.of(BREAKERS);
    const adapters = context.run.nodes.filter((node) => declaresComponent(node, "receipts"));
    this.#callers = new Map(adapters.map(({ id }) => [id, { unsent: 0 }]));
  }

  on(record: TraceRecord): void {
    const caller = this.#callers.get(record.node);
    if (caller === undefined) return;
    if (record.kind === "sent") this.#onRequest(caller, record);
    else if (record.kind === "delivered") caller.answer = { record: record.id, error: textOf(record.message["error"]) };
    else if (record.kind === "point" && record.name === "breaker.call") caller.unsent++;
    else if (record.kind === "point") this.#onResult(caller, record);
  }

  #onRequest(caller: Caller, record: SentRecord): void {
    const breaker = this.#breakers.named(record.node, PROTECTED.get(record.message.type) ?? "");
    if (breaker === undefined) return;
    caller.unsent = Math.min(caller.unsent, breaker.calls.size);
    const isRepeat = record.message["isRepeat"] === true;
    const hasCall = isRepeat ? breaker.calls.size > 0 : caller.unsent > 0;
    if (hasCall && !isRepeat) caller.unsent--;
    if (hasCall) return;
    reportStep(this.#context, record, {
      did: `sent a registration to ${record.to}`,
      although: `${describeBreaker(breaker)} had no call under way for it`,
      expected: "requests only within a call of the breaker",
    });
  }

  #onResult({ answer }: Caller, record: PointRecord): void {
    const result = textOf(record.fields["result"]);
    if (answer?.record !== record.cause || result === "timeout") return;
    const expected = RESULTS.get(answer.error) ?? "ignored";
    if (result === expected) return;
    reportStep(this.#context, record, {
      did: `gave its breaker the result "${result}"`,
      although: `the OFD had answered ${answer.error === "" ? "with a success" : answer.error}`,
      expected,
    });
  }
}
