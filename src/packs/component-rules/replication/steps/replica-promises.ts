import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { type RowHead, rowReader } from "../../../../trace/rows.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { STREAM_ACK } from "../../group/views/layouts.ts";
import { CLAIMS, REPLICATION } from "../../group/views/views.ts";

interface Replica {
  /** The largest epoch that its disk may have. */
  storedEpoch: number;
  /** Its first transaction from the primary of a larger epoch. */
  first: { readonly epoch: number; readonly time: Micros } | undefined;
}

/** A replica acknowledges only transactions that are on its disk. It stores its primary's epoch, so that it refuses older ones after a restart too. */
export class ReplicaPromises implements TraceListener {
  readonly triggers = [...STREAM_ACK.triggers, "point:repl.epoch", "point:repl.apply", "state:process"];
  readonly rowReaders = [rowReader(STREAM_ACK, (head, { position }) => this.#onAck(head, position))];
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #replication;
  readonly #replicas: readonly Replica[];

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#claims = context.views.of(CLAIMS);
    this.#replication = context.views.of(REPLICATION);
    this.#replicas = context.cluster.ids.map(() => ({ storedEpoch: 0, first: undefined }));
  }

  on(record: TraceRecord): void {
    const replica = this.#replicas[this.#context.cluster.number(record.node)];
    if (replica === undefined) return;
    if (record.kind === "point" && record.name === "repl.apply") this.#onApply(replica, record);
    else if (record.kind === "point") replica.storedEpoch = intOf(record.fields["epoch"]);
    // An epoch may have reached the disk without a record. A designated primary has no term that would bound it.
    else if (record.kind === "state" && record.value === "down")
      replica.storedEpoch = this.#context.cluster.isStatic ? Infinity : this.#claims.termMax;
  }

  /** One sync may store both the epoch and the first transactions, which are then recorded in any order. */
  #onApply(replica: Replica, record: PointRecord): void {
    const epoch = intOf(record.fields["stream"]);
    if (epoch <= replica.storedEpoch) return;
    if (replica.first?.epoch !== epoch) replica.first = { epoch, time: record.time };
    if (replica.first.time === record.time) return;
    reportStep(this.#context, record, {
      did: `applied transaction ${textOf(record.fields["txid"])} from the primary of epoch ${epoch}`,
      although: "it had not stored that epoch",
      expected: "the epoch on its disk first",
    });
  }

  #onAck(head: RowHead, position: string): void {
    const tip = this.#replication.tip(head.member);
    const txid = Number.parseInt(position, 16);
    if (tip < 0 || txid <= this.#replication.txid(tip)) return;
    reportStep(this.#context, head, {
      did: `acknowledged transaction ${txid}`,
      although: `its disk had only ${this.#replication.txid(tip)} transactions`,
      expected: "an acknowledgement after the sync",
    });
  }
}
