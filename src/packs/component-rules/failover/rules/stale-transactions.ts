import type { Fields } from "../../../../data/plain.ts";
import type { Micros, PointRecord, RecordId, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import type { ClusterContext } from "../../group/rule.ts";
import type { Assumption } from "../../../../lab/checkers/assumption.ts";

/** The largest epoch that a database knows, and the record that says so. */
interface Known {
  readonly epoch: number;
  readonly record: RecordId;
  readonly time: Micros;
}

export const DATABASE_KEEPS_DISK: Assumption = {
  text: "A database keeps its disk, which has the newest epoch that it has seen.",
  brokenBy: ["wipe"],
};

const NOTHING: Known = { epoch: -1, record: -1, time: 0 };

/** Records of chained databases that the rule `no-stale-epoch` reads. */
export const STALE_TRANSACTION_TRIGGERS: readonly string[] = [
  "point:repl.commit",
  "point:repl.apply",
  "point:repl.snapshot",
  "point:repl.rollback",
  "point:repl.epoch",
  "point:halt.grant",
  "point:halt.post",
  "point:disk.lost",
];

/**
 * Epochs at the databases of the members. Each record is written when its content is durable, in that order. A later
 * life therefore knows it too, unless its disk was wiped.
 *
 * The relevant epoch is that of the responsible primary. For a commit, a halt lock and its posts it is the primary's
 * own; for a transaction, a snapshot or a rollback it is the sender's.
 */
export class StaleTransactions implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #known: Known[];
  /** What each knew before its disk was wiped. */
  readonly #forgotten: Known[];

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#known = context.cluster.ids.map(() => NOTHING);
    this.#forgotten = [...this.#known];
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0 || record.kind !== "point") return;
    const known = this.#known[member] as Known;
    if (record.name === "disk.lost") {
      if (textOf(record.fields["what"]) !== "wipe" || known === NOTHING) return;
      this.#forgotten[member] = known;
      this.#known[member] = NOTHING;
      return;
    }
    if (!record.name.startsWith("repl.") && !record.name.startsWith("halt.")) return;
    const forgotten = this.#forgotten[member] as Known;
    const epoch = epochOf(record.name, record.fields);
    if (record.name !== "repl.epoch") this.#judge(record, epoch, epoch < known.epoch ? known : forgotten);
    if (epoch <= known.epoch) return;
    this.#known[member] = { epoch, record: record.id, time: record.time };
    this.#context.covers(record.node);
  }

  #judge(record: PointRecord, epoch: number, known: Known): void {
    this.#context.judged();
    if (epoch >= known.epoch) return;
    const { node, time, id } = record;
    this.#context.violated(
      {
        record: id,
        time,
        nodes: [node],
        message: `the database of ${node} ${describe(record)} under epoch ${epoch} at ${formatSeconds(time)}, but it knows epoch ${known.epoch} since ${formatSeconds(known.time)}`,
        expected: `an epoch of at least ${known.epoch}`,
        observed: `epoch ${epoch}`,
        related: [known.record],
        facts: { epoch, floor: known.epoch },
      },
      { assumption: DATABASE_KEEPS_DISK, from: known.time },
    );
  }
}

function epochOf(name: string, fields: Fields): number {
  return intOf(fields[name === "repl.apply" ? "stream" : "epoch"]);
}

function describe({ name, fields }: PointRecord): string {
  const txid = textOf(fields["txid"]);
  switch (name) {
    case "repl.commit":
      return `made transaction ${txid}`;
    case "repl.apply":
      return `applied transaction ${txid}`;
    case "repl.rollback":
      return `went back to transaction ${txid}`;
    case "halt.grant":
      return `granted ${textOf(fields["by"])} a halt lock at transaction ${txid}`;
    case "halt.post":
      return `let in transaction ${txid} of ${textOf(fields["by"])}, which holds its halt lock,`;
    default:
      return `took a snapshot that ends with transaction ${txid}`;
  }
}
