import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { PointRecord, SentRecord, TraceRecord } from "../../../../trace/record.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { CLAIMS, REPLICATION, REQUESTS } from "../../group/views/views.ts";

/** Transactions that one search goes back. A read of an older value is not judged, so that no run takes quadratic time. */
const DEPTH_MAX = 200;

interface Write {
  readonly client: string;
  readonly key: string;
  /** As JSON. */
  readonly value: string | undefined;
  /** The largest number of its client on the chain up to it; `undefined` if that is not known. */
  readonly seqMax: number | undefined;
  /** True if its client had used this number or a larger one before, so that it has no effect. */
  readonly isRepeat: boolean;
}

/**
 * The rules about chains see only positions. This compares the data: a read shows the last write of its key on the node's own chain, also
 * after a snapshot, a rollback or a restart. A write that was tried again counts once.
 */
export class LocalReads implements TraceListener {
  readonly triggers = ["sent:kv.request", "sent:kv.reply", "point:repl.*", "state:process"];
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #replication;
  readonly #requests;
  /** Values as JSON, by client and number. */
  readonly #values = new Map<string, string>();
  readonly #writes = new Map<number, Write>();
  /** 1 from the end of a process until the next one records its position. */
  readonly #isUnplaced: Uint8Array;

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#claims = context.views.of(CLAIMS);
    this.#replication = context.views.of(REPLICATION);
    this.#requests = context.views.of(REQUESTS);
    this.#isUnplaced = new Uint8Array(context.cluster.size);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (record.kind === "sent" && record.message.type === "kv.request") this.#onRequest(record);
    else if (member < 0) return;
    else if (record.kind === "sent") this.#onReply(member, record);
    else if (record.kind === "point") this.#onChain(member, record);
    else if (record.kind === "state" && record.value === "down") this.#isUnplaced[member] = 1;
  }

  #onRequest({ message }: SentRecord): void {
    if (message["operation"] !== "write") return;
    this.#values.set(`${textOf(message["client"])}#${intOf(message["seq"])}`, JSON.stringify(message["value"]));
  }

  #onChain(member: number, { name, fields }: PointRecord): void {
    if ("checksum" in fields) this.#isUnplaced[member] = 0;
    if (name !== "repl.commit") return;
    const transaction = this.#replication.at(fields);
    const client = textOf(fields["client"]);
    const seq = intOf(fields["seq"]);
    const earlier = this.#findLast(this.#replication.parent(transaction), (write) => write.client === client);
    const before = earlier === "none" ? -Infinity : earlier?.seqMax;
    const isKnown = before !== undefined && client !== "";
    this.#writes.set(transaction, {
      client,
      key: textOf(fields["key"]),
      value: isKnown ? this.#values.get(`${client}#${seq}`) : undefined,
      seqMax: isKnown ? Math.max(before, seq) : undefined,
      isRepeat: isKnown && seq <= before,
    });
  }

  #onReply(member: number, record: SentRecord): void {
    const { message } = record;
    // A node without a coordinator is still reading its disk.
    const isPlaced = this.#isUnplaced[member] === 0 && this.#claims.value(member, "coordinator") !== "";
    const read = message["outcome"] === "ok" && isPlaced ? this.#requests.of(record.to, message) : undefined;
    if (read?.isWrite !== false) return;
    const tip = this.#replication.tip(member);
    const last = this.#findLast(tip, ({ key, isRepeat }) => key === read.key && !isRepeat);
    const expected = last === "none" ? "null" : last?.value;
    const shown = JSON.stringify(message["value"]);
    if (expected === undefined || shown === expected) return;
    reportStep(this.#context, record, {
      did: `showed ${shown} for "${read.key}"`,
      although: `its ${this.#replication.txid(tip)} transactions leave the value ${expected}`,
      expected,
    });
  }

  /** @returns `undefined` if the search meets a transaction that no commit has described, or goes too far. */
  #findLast(end: number, fits: (write: Write) => boolean): Write | "none" | undefined {
    let at = end;
    for (let depth = 0; at > 0 && depth < DEPTH_MAX; depth++) {
      const write = this.#writes.get(at);
      if (write === undefined || fits(write)) return write;
      at = this.#replication.parent(at);
    }
    return at === 0 ? "none" : undefined;
  }
}
