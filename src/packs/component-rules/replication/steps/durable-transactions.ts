import { textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader } from "../../../../trace/rows.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { SYNC } from "../../group/views/layouts.ts";

interface Log {
  /** `undefined` for a program that has never synced such a file, and so keeps its transactions elsewhere. */
  hasSynced: boolean | undefined;
  /** The instant at which it last took transactions for durable. */
  reportedAt: Micros;
}

/** Each round of transactions follows a sync of their file. So do those of a start, which a killed process may have left in the page cache. */
export class DurableTransactions implements TraceListener {
  readonly triggers = [
    ...SYNC.triggers,
    "point:repl.commit",
    "point:repl.apply",
    "point:repl.recover",
    "state:process",
  ];
  readonly rowReaders = [
    rowReader(SYNC, ({ member }, { path }) => {
      if (path.startsWith("replication/")) (this.#logs[member] as Log).hasSynced = true;
    }),
  ];
  readonly #context: ClusterContext;
  readonly #logs: readonly Log[];

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#logs = context.cluster.ids.map(() => ({ hasSynced: undefined, reportedAt: -1 }));
  }

  on(record: TraceRecord): void {
    const log = this.#logs[this.#context.cluster.number(record.node)];
    if (log?.hasSynced === undefined) return;
    if (record.kind === "point") this.#onTransaction(log, record);
    else if (record.kind === "state" && record.value === "down") log.hasSynced = false;
  }

  #onTransaction(log: Log, record: PointRecord): void {
    const isDurable = log.hasSynced === true || log.reportedAt === record.time;
    log.hasSynced = false;
    log.reportedAt = record.time;
    if (isDurable) return;
    reportStep(this.#context, record, {
      did: `treated transaction ${textOf(record.fields["txid"])} as durable`,
      although: "it had not synced its file",
      expected: "a sync first",
    });
  }
}
