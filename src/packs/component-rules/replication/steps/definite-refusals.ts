import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, PointRecord, SentRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { REQUESTS } from "../../group/views/views.ts";

/**
 * Raft refuses a write at once, or else has it in its log. A later leader may commit it then, so its outcome is unknown and never a failure.
 * A refusal is final too, so a node ignores a second copy of the attempt.
 */
export class DefiniteRefusals implements TraceListener {
  readonly triggers = ["point:store.accept", "point:store.refuse", "sent:kv.reply", "state:process"];
  readonly #context: ClusterContext;
  readonly #requests;
  /** By node and client: the last attempt of a write, if it passed the gate. */
  readonly #accepted = new Map<string, { readonly seq: number; readonly time: Micros }>();

  /** By node and receiver: the request that was answered last in this life. */
  readonly #answered = new Map<string, Map<string, number>>();

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#requests = context.views.of(REQUESTS);
  }

  on(record: TraceRecord): void {
    if (record.kind === "point") this.#onGate(record);
    else if (record.kind === "sent") this.#onReply(record);
    else if (record.kind === "state" && record.value === "down") this.#answered.delete(record.node);
  }

  #onReply(record: SentRecord): void {
    const { node, to, message } = record;
    if (this.#context.cluster.number(node) < 0) return;
    let answered = this.#answered.get(node);
    if (answered === undefined) this.#answered.set(node, (answered = new Map<string, number>()));
    const id = intOf(message["id"]);
    if (answered.get(to) === id)
      reportStep(this.#context, record, {
        did: `answered request ${id} of ${to}`,
        although: "it had answered that attempt already",
        expected: "no second decision",
      });
    else if (message["outcome"] === "fail") this.#onFailure(record);
    answered.set(to, id);
  }

  #onGate({ name, node, time, fields }: PointRecord): void {
    const key = `${node} ${textOf(fields["client"])}`;
    if (name === "store.accept") this.#accepted.set(key, { seq: intOf(fields["seq"]), time });
    else this.#accepted.delete(key);
  }

  #onFailure(record: SentRecord): void {
    // Other errors come from the gate or a guard, and belong to a later attempt.
    if (record.message["error"] !== "not-leader") return;
    const write = this.#requests.of(record.to, record.message);
    if (write?.isWrite !== true) return;
    const accepted = this.#accepted.get(`${record.node} ${write.client}`);
    if (accepted?.seq !== write.seq || accepted.time === record.time) return;
    reportStep(this.#context, record, {
      did: `reported write ${write.client}#${write.seq} as failed`,
      although: `it has been in its log since ${formatSeconds(accepted.time)}`,
      expected: "an unknown outcome",
    });
  }
}
