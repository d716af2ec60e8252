import type { TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RecordPlace, type RowHead } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { LEASE_LINEAGE_TRIGGERS, LeaseLineage } from "./lease-lineage.ts";
import { STALE_ISOLATION_TRIGGERS, StaleIsolations, DEVICE_KEEPS_RUNNING } from "./stale-isolations.ts";
import { STALE_TOKEN_TRIGGERS, StaleTokens } from "./stale-tokens.ts";
import { STALE_TRANSACTION_TRIGGERS, StaleTransactions, DATABASE_KEEPS_DISK } from "./stale-transactions.ts";
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { STORE_COMMIT, type StoreCommit } from "../../group/views/layouts.ts";
import { defineClusterRule, type ClusterContext, RAFT, DATABASE } from "../../group/rule.ts";

interface Store {
  /** Epoch of the last commit in this incarnation. */
  epoch: number;
  /** Highest epoch this store ever knew, and the record that brought it. */
  epochMax: number;
  epochMaxRecord: number;
  epochMaxTime: number;
  indexMax: number;
}

/** A store that is rebuilt from the log after a restart commits old entries again: those are no news and are compared only among themselves. */
export const noStaleEpoch = defineClusterRule("no-stale-epoch", {
  invariant: "I09",
  title: "Epochs never go back",
  headline: "An outdated epoch or fencing token was accepted",
  rule: "No store or device accepts a request from an older epoch than the newest that it has seen.",
  details: ["A lease from a store only goes to a node that has the last holder's data."],
  assumptions: [DATABASE_KEEPS_DISK, DEVICE_KEEPS_RUNNING],
  needs: [...RAFT, ...DATABASE, "point:ofd.*"],
  live: "safety",
  triggers: [
    "point:store.accept",
    "point:store.commit",
    "state:process",
    ...STALE_TRANSACTION_TRIGGERS,
    ...STALE_ISOLATION_TRIGGERS,
    ...STALE_TOKEN_TRIGGERS,
    ...LEASE_LINEAGE_TRIGGERS,
  ],
  create(context) {
    const stores = new StoreEpochs(context);
    const folds = [stores, new StaleTransactions(context), new StaleIsolations(context), new StaleTokens(context)];
    const lineage = new LeaseLineage(context);
    return {
      rowReaders: stores.rowReaders,
      on(record) {
        // Most of what comes is a store's own word, which is for one of them alone.
        if (record.kind === "point" && record.name === "store.accept") {
          stores.on(record);
          return;
        }
        lineage.on(record);
        if (record.kind === "sent" || record.kind === "delivered") return;
        for (const fold of folds) fold.on(record);
      },
    };
  },
});

class StoreEpochs implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #stores: readonly Store[];
  readonly rowReaders = [rowReader(STORE_COMMIT, (head, row) => this.#onCommit(head, row))];

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#stores = context.cluster.ids.map(() => ({
      epoch: -1,
      epochMax: -1,
      epochMaxRecord: -1,
      epochMaxTime: 0,
      indexMax: 0,
    }));
  }

  on(record: TraceRecord): void {
    const store = this.#stores[this.#context.cluster.number(record.node)];
    if (store === undefined) return;
    if (record.kind === "state") {
      if (record.origin === "world" && record.value === "down") store.epoch = -1;
    } else if (record.kind === "point" && record.name === "store.accept") {
      const epoch = intOf(record.fields["epoch"]);
      this.#judge(store, record, epoch, store.epochMax, "accepted");
      this.#context.covers(record.node);
      learn(store, record, Math.max(epoch, intOf(record.fields["maxEpoch"])));
    }
  }

  #onCommit(head: RowHead, { index, epoch, maxEpoch }: StoreCommit): void {
    const store = this.#stores[head.member] as Store;
    this.#judge(store, head, epoch, index > store.indexMax ? store.epochMax : store.epoch, "committed");
    store.epoch = epoch;
    store.indexMax = Math.max(store.indexMax, index);
    learn(store, head, Math.max(epoch, maxEpoch));
  }

  #judge(store: Store, record: RecordPlace, epoch: number, floor: number, what: string): void {
    this.#context.judged();
    if (epoch >= floor) return;
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message: `the store of ${record.node} ${what} a write of epoch ${epoch} at ${formatSeconds(record.time)}, but it knows epoch ${store.epochMax} since ${formatSeconds(store.epochMaxTime)}`,
      expected: `an epoch of at least ${floor}`,
      observed: `epoch ${epoch}`,
      related: [store.epochMaxRecord],
      facts: { epoch, floor },
    });
  }
}

function learn(store: Store, record: RecordPlace, epoch: number): void {
  if (epoch <= store.epochMax) return;
  store.epochMax = epoch;
  store.epochMaxRecord = record.id;
  store.epochMaxTime = record.time;
}
