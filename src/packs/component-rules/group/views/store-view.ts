import type { PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RowHead } from "../../../../trace/rows.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Cluster } from "../cluster.ts";
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { IntList } from "./int-list.ts";
import { APPLY, STORE_COMMIT, type Apply, type StoreCommit } from "./layouts.ts";

/**
 * Effects of client commands. Commands are numbered from 1 in order of appearance, once for each (client, seq).
 *
 * Uses `store.commit` (the resource) and `raft.apply`, which also has the entry's term. A node that restored a
 * snapshot has the data of any member with an equal snapshot; another rule checks that equal snapshots have equal
 * indexes.
 */
export class StoreView implements TraceListener {
  readonly triggers = ["point:store.commit", "point:raft.apply", "point:raft.snapshot", "point:raft.restore"];
  readonly #cluster: Cluster;
  /** By client and seq. */
  readonly #numbers = new Map<string, number[]>();
  #count = 0;
  /** The command asked for last: all who judge one record ask for the same. */
  #lastClient = "";
  #lastSeq = -1;
  #lastNumber = 0;
  readonly #indexOf = new IntList();
  readonly #termOf = new IntList();
  readonly #at: readonly IntList[];
  readonly #applied: Int32Array;
  /** By index and hash of a snapshot: a member that took it. */
  readonly #takenBy = new Map<string, number>();
  readonly rowReaders = [
    rowReader(APPLY, (head, row) => this.#onApply(head, row)),
    rowReader(STORE_COMMIT, (head, row) => this.#onCommit(head, row)),
  ];

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#at = cluster.ids.map(() => new IntList());
    this.#applied = new Int32Array(cluster.size);
  }

  /** Number of a command, given to it when it is first asked for. */
  number(client: string, seq: number): number {
    if (this.#lastNumber === 0 || seq !== this.#lastSeq || client !== this.#lastClient) {
      this.#lastNumber = this.#find(client, seq);
      this.#lastClient = client;
      this.#lastSeq = seq;
    }
    return this.#lastNumber;
  }
  #find(client: string, seq: number): number {
    let numbers = this.#numbers.get(client);
    if (numbers === undefined) this.#numbers.set(client, (numbers = []));
    return (numbers[seq] ??= ++this.#count);
  }
  /** Log index at which it first took effect anywhere; 0 for none. */
  index(command: number): number {
    return this.#indexOf.get(command);
  }
  /** Term of that entry. */
  term(command: number): number {
    return this.#termOf.get(command);
  }
  /** The command a member last applied at `index`; 0 for none. */
  at(member: number, index: number): number {
    return (this.#at[member] as IntList).get(index);
  }
  /** The highest index it has ever applied. */
  applied(member: number): number {
    return this.#applied[member] as number;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "point") return;
    const member = this.#cluster.number(record.node);
    const index = intOf(record.fields["index"]);
    if (member >= 0 && index >= 0) this.#onSnapshot(member, index, record);
  }

  #onApply({ member }: RowHead, { index, term, client, seq, hasEffect }: Apply): void {
    if (index < 0) return;
    this.#reach(member, index);
    const command = client === "" ? 0 : this.number(client, seq);
    (this.#at[member] as IntList).set(index, command);
    if (command !== 0 && hasEffect) this.#noteEffect(command, index, term);
  }

  #onCommit({ member }: RowHead, { index, epoch, client, seq }: StoreCommit): void {
    this.#reach(member, index);
    if (index < 0 || client === "") return;
    const command = this.number(client, seq);
    (this.#at[member] as IntList).set(index, command);
    this.#noteEffect(command, index, epoch);
  }

  #reach(member: number, index: number): void {
    if (index > (this.#applied[member] as number)) this.#applied[member] = index;
  }

  #noteEffect(command: number, index: number, term: number): void {
    if (this.#indexOf.get(command) !== 0) return;
    this.#indexOf.set(command, index);
    this.#termOf.set(command, term);
  }

  #onSnapshot(member: number, index: number, { name, fields }: PointRecord): void {
    // A witness's, which has no state.
    if (fields["isBare"] === true) return;
    const key = `${index}/${intOf(fields["hash"])}`;
    const source = this.#takenBy.get(key);
    if (name === "raft.snapshot") {
      if (source === undefined) this.#takenBy.set(key, member);
      return;
    }
    if (source !== undefined && source !== member)
      for (let at = 1; at <= index; at++) (this.#at[member] as IntList).set(at, this.at(source, at));
    this.#reach(member, index);
  }
}
