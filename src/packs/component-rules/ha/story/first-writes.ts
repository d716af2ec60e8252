import { OpenCalls } from "../../../../trace/open-calls.ts";
import type { CompleteRecord, DeliveredRecord, InvokeRecord, RecordId } from "../../../../trace/record.ts";

/** Follows the clients' writes: which is the first one that a new leader acknowledges. */
export class FirstWrites {
  readonly #writes = new OpenCalls<true>();
  /** Last answer each client got: its record and who sent it. */
  readonly #answers = new Map<string, { readonly record: RecordId; readonly from: string }>();
  #hasAcknowledged = false;
  #awaited = "";

  begun({ id }: InvokeRecord): void {
    this.#writes.add(id, true);
  }

  answered(record: DeliveredRecord): void {
    this.#answers.set(record.node, { record: record.id, from: record.from });
  }

  /** The next write this node acknowledges is its first as leader. */
  await(leader: string): void {
    this.#awaited = leader;
  }

  /** @returns the leader, if this is the first write under a new leader, and an earlier leader has acknowledged one. */
  ended(record: CompleteRecord): string | undefined {
    if (this.#writes.take(record.invoke) === undefined) return undefined;
    const isFirstOfRun = !this.#hasAcknowledged;
    this.#hasAcknowledged = true;
    const answer = this.#answers.get(record.node);
    const from = answer?.record === record.cause ? answer.from : "";
    const leader = this.#awaited;
    // An answer of the old leader that was still under way is not the new one's first.
    if (leader === "" || (from !== "" && from !== leader)) return undefined;
    this.#awaited = "";
    return isFirstOfRun ? undefined : leader;
  }
}
