import type { Micros, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RowHead } from "../../../../trace/rows.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Cluster } from "../cluster.ts";
import { REPLY, type Reply } from "./layouts.ts";

/** When each member last got an answer from each voter to what it sent as leader: the ground under leases and quorums. */
export class ContactView implements TraceListener {
  readonly triggers = ["delivered:raft.heartbeat-reply", "delivered:raft.append-reply", "state:process"];
  readonly #cluster: Cluster;
  readonly #last: Float64Array;
  readonly #term: Int32Array;
  readonly #sentAtMs: Float64Array;
  /** The disk it answered from; `""` for a founder's. */
  readonly #disk: string[];
  readonly rowReaders = [rowReader(REPLY, (head, row) => this.#onReply(head, row))];

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#last = new Float64Array(cluster.size * cluster.size).fill(-1);
    this.#term = new Int32Array(cluster.size * cluster.size).fill(-1);
    this.#sentAtMs = new Float64Array(cluster.size * cluster.size).fill(-1);
    this.#disk = new Array<string>(cluster.size * cluster.size).fill("");
  }

  /** True if `peer` answered `member` in `term` at `since` or later. */
  hasAnswered(member: number, peer: number, term: number, since: Micros): boolean {
    const cell = member * this.#cluster.size + peer;
    return this.#term[cell] === term && (this.#last[cell] as number) >= since;
  }
  /** When `member` sent the newest message that `peer` answered in its last term, by its own clock; −1 if the answers do not say. */
  answeredSentAtMs(member: number, peer: number): number {
    return this.#sentAtMs[member * this.#cluster.size + peer] as number;
  }
  /** The disk from which `peer` last answered `member`. */
  diskOf(member: number, peer: number): string {
    return this.#disk[member * this.#cluster.size + peer] as string;
  }

  on(record: TraceRecord): void {
    const member = this.#cluster.number(record.node);
    if (member < 0 || record.kind !== "state" || record.origin !== "world" || record.value !== "down") return;
    const n = this.#cluster.size;
    this.#term.fill(-1, member * n, member * n + n);
  }

  #onReply({ member, time, peerMember: peer }: RowHead, { term, disk, sentAtMs }: Reply): void {
    if (peer < 0) return;
    const cell = member * this.#cluster.size + peer;
    // A late answer of an earlier term takes nothing back.
    if (term < (this.#term[cell] as number)) return;
    if (term > (this.#term[cell] as number) || sentAtMs > (this.#sentAtMs[cell] as number))
      this.#sentAtMs[cell] = sentAtMs;
    this.#last[cell] = time;
    this.#term[cell] = term;
    this.#disk[cell] = disk;
  }
}
