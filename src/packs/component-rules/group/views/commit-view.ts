import type { Micros, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RowHead } from "../../../../trace/rows.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Cluster } from "../cluster.ts";
import type { ClaimView } from "./claim-view.ts";
import type { LogView } from "./log-view.ts";
import { APPEND, COMMIT, type Commit } from "./layouts.ts";

/** Leader of the newest term, and the time for which entries have waited without any commit. */
export class CommitView implements TraceListener {
  readonly triggers = ["state:role", "state:process", "point:raft.append", "point:raft.commit"];
  readonly #cluster: Cluster;
  readonly #claims: ClaimView;
  readonly #logs: LogView;
  #term = -1;
  #commitMax = 0;
  /** Leader of the newest term; −1 for none. */
  leader = -1;
  leaderSince: Micros = Infinity;
  /** `Infinity` while no entry waits. The wait continues under the next leader. */
  waitingSince: Micros = Infinity;
  readonly rowReaders = [
    rowReader(APPEND, (head) => this.#onAppend(head)),
    rowReader(COMMIT, (head, row) => this.#onCommit(head, row)),
  ];

  constructor(cluster: Cluster, claims: ClaimView, logs: LogView) {
    this.#cluster = cluster;
    this.#claims = claims;
    this.#logs = logs;
  }

  on(record: TraceRecord): void {
    const member = this.#cluster.number(record.node);
    if (member >= 0) this.#onState(member, record.time);
  }

  #onAppend({ member, time }: RowHead): void {
    if (member === this.leader && this.waitingSince === Infinity && this.#hasMore) this.waitingSince = time;
  }

  #onCommit({ time }: RowHead, { index }: Commit): void {
    if (index <= this.#commitMax) return;
    this.#commitMax = index;
    this.waitingSince = this.#hasMore ? time : Infinity;
  }

  get #hasMore(): boolean {
    return this.leader >= 0 && this.#logs.length(this.leader) > this.#commitMax;
  }

  #onState(member: number, time: Micros): void {
    const isLeader = this.#claims.isLeader(member);
    const term = this.#claims.term[member] as number;
    if (!isLeader) {
      if (member === this.leader) this.leader = -1;
    } else if (term > this.#term) {
      this.#term = term;
      this.leader = member;
      this.leaderSince = time;
      if (this.waitingSince === Infinity && this.#hasMore) this.waitingSince = time;
    }
  }
}
