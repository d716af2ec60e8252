// The metric `lost-writes` of a database with `durability: async`. With a quorum, the rule `no-lost-ack` counts them.
import type { NodeFacts } from "../../../../lab/checkers/facts.ts";
import type { Meter, MeterFold, MetricValues } from "../../../../lab/checkers/meter.ts";
import { configEntry, intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { defineView } from "../../../../lab/checkers/views/views.ts";
import { groupByCluster } from "../../../../topology/clusters.ts";
import type { PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { RequestView } from "../../group/views/request-view.ts";
import { LOST_WRITES } from "../../replication/rules/no-lost-ack.ts";

interface Transaction {
  readonly txid: number;
  /** The position before it. */
  readonly parent: string;
  readonly client: string;
  /** Names the write, which a client may retry at another primary. */
  readonly write: string;
}

interface Database {
  /** By position. */
  readonly transactions: Map<string, Transaction>;
  /** The last transaction of the newest primary. It stays known when that node has become a replica. */
  last: { readonly epoch: number; readonly position: string } | undefined;
}

/** A write is lost if it is not in the history of the newest primary, whether or not `lost+found` has it yet. */
export class LostWritesFold implements MeterFold {
  readonly triggers = [
    ...["commit", "apply", "snapshot", "rollback", "recover"].map((name) => `point:repl.${name}`),
    "state:writable",
    "sent:kv.request",
    "delivered:kv.reply",
  ];
  readonly #databases = new Map<string, Database>();
  readonly #positions = new Map<string, string>();
  readonly #requests = new RequestView();
  /** The clients whose answers the records show. For any other, a commit stands for the acknowledgement that follows it. */
  readonly #observedClients = new Set<string>();
  readonly #acknowledged = new Set<string>();

  constructor(nodes: readonly NodeFacts[]) {
    for (const members of groupByCluster(nodes).values()) {
      const database = { transactions: new Map<string, Transaction>(), last: undefined };
      for (const { id } of members) this.#databases.set(id, database);
    }
  }

  on(record: TraceRecord): void {
    if (record.kind === "sent") {
      this.#requests.on(record);
      this.#observedClients.add(textOf(record.message["client"]));
    } else if (record.kind === "delivered") {
      const write = this.#requests.acknowledged(record.node, record.message);
      if (write !== undefined) this.#acknowledged.add(`${write.client}#${write.seq}`);
    } else if (record.kind === "point") this.#onPosition(record);
    else if (record.kind === "state" && record.value === "yes") this.#lead(record.node, intOf(record.fields["epoch"]));
  }

  #onPosition({ node, name, fields }: PointRecord): void {
    const txid = Number(fields["txid"]);
    const position = `${txid}/${textOf(fields["checksum"])}`;
    this.#positions.set(node, position);
    if (name !== "repl.commit") return;
    const client = textOf(fields["client"]);
    const write = client === "" ? position : `${client}#${intOf(fields["seq"])}`;
    const parent = `${txid - 1}/${textOf(fields["pre"])}`;
    this.#databases.get(node)?.transactions.set(position, { txid, parent, client, write });
    this.#lead(node, intOf(fields["epoch"]));
  }

  #lead(node: string, epoch: number): void {
    const database = this.#databases.get(node);
    if (database !== undefined && epoch >= (database.last?.epoch ?? 0))
      database.last = { epoch, position: this.#positions.get(node) ?? "0/" };
  }

  read(): MetricValues {
    const databases = [...new Set(this.#databases.values())].filter(({ transactions }) => transactions.size > 0);
    if (databases.length === 0) return {};
    return { "lost-writes": { value: databases.reduce((sum, database) => sum + this.#countLost(database), 0) } };
  }

  #countLost({ transactions, last }: Database): number {
    const kept = new Set<string>();
    let position = last?.position ?? "0/";
    for (let next = transactions.get(position); next !== undefined; next = transactions.get(position)) {
      kept.add(next.write);
      position = next.parent;
    }
    // A transaction that became durable as its process ended has no record. Nothing is known to be lost before it.
    const unknownUpTo = parseInt(position);
    const lost = [...transactions.values()]
      .filter(({ txid, write }) => txid > unknownUpTo && !kept.has(write))
      .filter(({ client, write }) => !this.#observedClients.has(client) || this.#acknowledged.has(write));
    return new Set(lost.map(({ write }) => write)).size;
  }
}

export const lostWritesMeter: Meter = {
  metrics: LOST_WRITES,
  view: defineView(({ run }) => new LostWritesFold(run.nodes)),
  applies: ({ nodes }) =>
    nodes.some(
      ({ role, components, config }) =>
        role === "node" && (components === undefined || configEntry(config, "durability") === "async"),
    ),
};
