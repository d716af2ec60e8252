import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { DeliveredRecord, Micros, SentRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RowHead } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { sideWithoutQuorum } from "../../group/views/config-view.ts";
import { LEADER_MESSAGE } from "../../group/views/layouts.ts";
import { CLAIMS, CONFIGS, CONTACTS, LEASES, LOGS, REQUESTS } from "../../group/views/views.ts";

/** Clocks show whole milliseconds, so two messages that are further apart have different times. */
const ROUNDING: Micros = 1_100;
const LEASE_ROUNDING: Micros = 2_000;

/** A leader answers a read under its lease, or after a majority has answered a message that it sent after the read arrived. */
export class ConfirmedReads implements TraceListener {
  readonly triggers = ["sent:kv.reply"];
  readonly rowReaders = [rowReader(LEADER_MESSAGE, (head, { sentAtMs }) => this.#onSent(head, sentAtMs))];
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #configs;
  readonly #contacts;
  readonly #leases;
  readonly #logs;
  readonly #requests;
  readonly #lastSentAt: Float64Array;
  readonly #lastSentAtMs: Float64Array;
  /** The last read of each client at each member, with the least send time of a message that can confirm it. */
  readonly #reads = new Map<string, { readonly id: number; readonly time: Micros; readonly sentAtMsMin: number }>();

  constructor(context: ClusterContext) {
    const { views, cluster } = context;
    this.#context = context;
    this.#claims = views.of(CLAIMS);
    this.#configs = views.of(CONFIGS);
    this.#contacts = views.of(CONTACTS);
    this.#leases = views.of(LEASES);
    this.#logs = views.of(LOGS);
    this.#requests = views.of(REQUESTS);
    this.#lastSentAt = new Float64Array(cluster.size);
    this.#lastSentAtMs = new Float64Array(cluster.size).fill(-1);
    if (cluster.settings.some(({ readsByQuorum }) => readsByQuorum))
      this.triggers.push("delivered:kv.request", ...LEADER_MESSAGE.triggers);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "delivered") this.#onRequest(member, record);
    if (record.kind !== "sent" || record.message["outcome"] !== "ok") return;
    if (this.#requests.of(record.to, record.message)?.isWrite !== false) return;
    const although = this.#findDoubt(member, record);
    if (although !== undefined)
      reportStep(this.#context, record, { did: `answered a read of ${record.to}`, although, expected: "a refusal" });
  }

  #onSent({ member, time }: RowHead, sentAtMs: number): void {
    this.#lastSentAt[member] = time;
    this.#lastSentAtMs[member] = sentAtMs;
  }

  #onRequest(member: number, { node, from, time, message }: DeliveredRecord): void {
    const key = `${node} ${from}`;
    const id = intOf(message["id"]);
    if (message["operation"] !== "read" || id <= (this.#reads.get(key)?.id ?? -1)) return;
    const isLater = time - (this.#lastSentAt[member] as Micros) > ROUNDING;
    this.#reads.set(key, { id, time, sentAtMsMin: (this.#lastSentAtMs[member] as number) + (isLater ? 1 : 0) });
  }

  #findDoubt(member: number, { node, to, time, message }: SentRecord): string | undefined {
    if (!this.#claims.isLeader(member)) return "it did not lead";
    const term = this.#claims.term[member] as number;
    if (this.#logs.committedTerm(this.#logs.commit(member)) !== term) return "it had committed no entry of its term";
    if (!this.#context.cluster.of(member).readsByQuorum) {
      const hasLease = this.#leases.mayBeHeld(member, time) && time < this.#leases.deadline(member) + LEASE_ROUNDING;
      return hasLease ? undefined : "it held no lease";
    }
    const read = this.#reads.get(`${node} ${to}`);
    if (read?.id !== intOf(message["id"]) || read.time < this.#claims.since(member, "role")) return undefined;
    const has = (voter: number): boolean =>
      voter === member ||
      (this.#contacts.hasAnswered(member, voter, term, read.time) &&
        this.#contacts.answeredSentAtMs(member, voter) >= read.sentAtMsMin);
    const isConfirmed = this.#configs
      .since(member, read.time)
      .some((config) => sideWithoutQuorum(config, has) === undefined);
    return isConfirmed
      ? undefined
      : `no majority had answered a message sent since the read arrived at ${formatSeconds(read.time)}`;
  }
}
