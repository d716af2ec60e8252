import { OpenCalls } from "../../../../trace/open-calls.ts";
import type { CompleteRecord, DeliveredRecord, InvokeRecord, Micros, RecordId } from "../../../../trace/record.ts";

/** Follows the clients' writes: how long they had waited when a new leader acknowledges its first one. */
export class FirstWrites {
  readonly #writes = new OpenCalls<Micros>();
  /** Last answer each client got: its record and who sent it. */
  readonly #answers = new Map<string, { readonly record: RecordId; readonly from: string }>();
  #lastAck: Micros = -1;
  /** The start of the first write since then. Before it, nobody waited. */
  #askedAt: Micros = Infinity;
  #awaited = "";

  begun({ id, time }: InvokeRecord): void {
    this.#writes.add(id, time);
    this.#askedAt = Math.min(this.#askedAt, time);
  }

  answered(record: DeliveredRecord): void {
    this.#answers.set(record.node, { record: record.id, from: record.from });
  }

  /** The next write this node acknowledges is its first as leader. */
  await(leader: string): void {
    this.#awaited = leader;
  }

  /**
   * @returns The leader and the time for which clients have waited, if this is the first write under a new leader.
   */
  ended(record: CompleteRecord): { readonly leader: string; readonly waited: Micros } | undefined {
    const begunAt = this.#writes.take(record.invoke);
    if (begunAt === undefined) return undefined;
    const waited = this.#lastAck < 0 ? -1 : record.time - Math.max(this.#lastAck, Math.min(begunAt, this.#askedAt));
    this.#askedAt = Infinity;
    this.#lastAck = record.time;
    const answer = this.#answers.get(record.node);
    const from = answer?.record === record.cause ? answer.from : "";
    const leader = this.#awaited;
    // An answer of the old leader that was still under way is not the new one's first.
    if (leader === "" || (from !== "" && from !== leader)) return undefined;
    this.#awaited = "";
    return waited < 0 ? undefined : { leader, waited };
  }
}
