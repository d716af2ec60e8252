import type {
  DeliveredRecord,
  Micros,
  RecordId,
  SentRecord,
  StateRecord,
  TraceRecord,
} from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { REPLICATION } from "../../group/views/views.ts";
import type { ClusterContext } from "../../group/rule.ts";

/** Records of a store's leases that the rule `no-stale-epoch` reads. */
export const LEASE_LINEAGE_TRIGGERS: readonly string[] = ["delivered:redis.request", "sent:redis.reply", "state:role"];

/** Facts that a holder stored with its lease: epoch, end of its shared chain, and its identity. */
interface Reported {
  readonly epoch: number;
  readonly node: string;
  readonly txid: string;
  readonly checksum: string;
  readonly time: Micros;
  readonly record: RecordId;
}

const NOTE = /^([0-9]+) ([0-9a-f]{16})\/([0-9a-f]{16}) (\S+)$/;

/**
 * The holder of a store's lease must have, on its own chain, the shared data that the previous holder reported to the
 * store. Reports are read from messages, and count after the store confirmed them.
 */
export class LeaseLineage implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #replication;
  /** Requests on their way to the store, by sender, session and number. */
  readonly #asked = new Map<string, Reported>();
  /** By epoch, the last that the store took. */
  readonly #reported = new Map<number, Reported>();

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#replication = context.views.of(REPLICATION);
  }

  on(record: TraceRecord): void {
    if (!this.#context.cluster.isLeased) return;
    if (record.kind === "delivered") this.#onAsked(record);
    else if (record.kind === "sent") this.#onAnswer(record);
    else if (record.kind === "state" && record.key === "role" && record.value === "leader") this.#onLeader(record);
  }

  #onAsked(record: DeliveredRecord): void {
    const { command } = record.message;
    const text: unknown = Array.isArray(command) ? command.at(-1) : undefined;
    const match = typeof text === "string" ? NOTE.exec(text) : null;
    if (match === null) return;
    const [, epoch, txid, checksum, node] = match as unknown as [string, string, string, string, string];
    this.#asked.set(nameOf(record.from, record.message), {
      epoch: Number(epoch),
      node,
      txid: String(BigInt(`0x${txid}`)),
      checksum,
      time: record.time,
      record: record.id,
    });
  }

  #onAnswer(record: SentRecord): void {
    const name = nameOf(record.to, record.message);
    const reported = this.#asked.get(name);
    this.#asked.delete(name);
    if (reported !== undefined && record.message["value"] === 1) this.#reported.set(reported.epoch, reported);
  }

  #onLeader(record: StateRecord): void {
    const member = this.#context.cluster.number(record.node);
    const term = intOf(record.fields["term"]);
    const earlier = [...this.#reported.keys()].filter((epoch) => epoch < term);
    const last = this.#reported.get(earlier.reduce((a, b) => Math.max(a, b), -Infinity));
    if (member < 0 || last === undefined) return;
    this.#context.judged();
    const shared = this.#replication.at({ txid: last.txid, checksum: last.checksum });
    const tip = this.#replication.tip(member);
    if (shared <= 0 || tip < 0 || this.#replication.isOnChain(shared, tip)) return;
    const has = `transaction ${this.#replication.txid(tip)} of a chain without it`;
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [last.node, record.node],
      message: `${record.node} leads epoch ${term} since ${formatSeconds(record.time)} from ${has}, but ${last.node}, which led epoch ${last.epoch}, had told the lease's store at ${formatSeconds(last.time)} that transaction ${last.txid} is shared`,
      expected: `a chain with transaction ${last.txid} of ${last.node}`,
      observed: has,
      related: [last.record],
      facts: { term, lastEpoch: last.epoch },
    });
  }
}

function nameOf(client: string, message: SentRecord["message"]): string {
  return `${client} ${textOf(message["session"])} ${intOf(message["id"])}`;
}
