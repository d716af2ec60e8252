import type { PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { REPLICATION } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext } from "../../group/rule.ts";
import { LocalReads } from "../steps/local-reads.ts";
import { ReplicaPromises } from "../steps/replica-promises.ts";

/**
 * Two moments are judged: a replica's word that it is on its primary's chain (`replica=streaming`), against where it stands by its
 * own records; and each transaction that it applies, against the chain of the primary that sent it. A replica that has left the
 * chain can only come back through a snapshot.
 */
export const replicaLineage = defineClusterRule("replica-lineage", {
  invariant: "I22",
  unexercised: "no replica followed a primary",
  title: "Replicas stay on their primary's chain",
  headline: "A replica diverged from its primary",
  rule: "A replica only has transactions that its primary has too, in the same order.",
  details: [
    "A replica that has diverged restores a snapshot before it serves reads as current.",
    "A replica acknowledges only what is on its disk, and its reads show the data of its own transactions.",
  ],
  triggers: ["point:repl.apply", "point:repl.snapshot", "state:replica"],
  create: (context) => new ReplicaLineage(context),
});

class ReplicaLineage implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #replication;

  constructor(context: ClusterContext) {
    this.#context = context;
    if (!context.cluster.has("database"))
      context.unchecked("acknowledgements and reads, because no node publishes the event database.config");
    else if (context.cluster.isAsync) {
      context.views.addStep(new ReplicaPromises(context));
      context.views.addStep(new LocalReads(context));
    }
    this.#replication = context.views.of(REPLICATION);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "point") {
      const epoch = intOf(record.fields[record.name === "repl.apply" ? "stream" : "epoch"]);
      const what = record.name === "repl.apply" ? "applied" : "took a snapshot that ends with";
      this.#judge(
        record,
        this.#replication.at(record.fields),
        epoch,
        `${what} transaction ${textOf(record.fields["txid"])}`,
      );
    } else if (record.kind === "state" && record.value === "streaming") {
      const tip = this.#replication.tip(member);
      const where = `transaction ${this.#replication.txid(tip)}`;
      this.#judge(record, tip, intOf(record.fields["epoch"]), `says that it is on the primary's chain with ${where}`);
    }
  }

  #judge(record: PointRecord | StateRecord, transaction: number, epoch: number, what: string): void {
    const end = this.#replication.end(epoch);
    // A primary without transactions and followers has no known position.
    if (end < 0) return;
    this.#context.judged();
    if (this.#replication.isOnChain(transaction, end)) return;
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message: `${record.node} ${what} at ${formatSeconds(record.time)}, but ${transaction < 0 ? "no primary made it" : `it is not on the chain of the primary of epoch ${epoch}`}`,
      expected: `a transaction of the chain that ends with ${this.#replication.txid(end)} in epoch ${epoch}`,
      observed: transaction < 0 ? "a transaction of nobody" : "a transaction of another chain",
      facts: { epoch },
    });
  }
}
