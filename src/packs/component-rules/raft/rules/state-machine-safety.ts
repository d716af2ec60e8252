import type { PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RecordPlace, type RowHead } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { IntList } from "../../group/views/int-list.ts";
import { APPLY, STORE_COMMIT, type Apply, type StoreCommit } from "../../group/views/layouts.ts";
import { LOGS, STORE } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext, RAFT } from "../../group/rule.ts";

export const stateMachineSafety = defineClusterRule("state-machine-safety", {
  invariant: "I04",
  title: "Nodes apply the same commands, once",
  headline: "Nodes applied different commands, or one twice",
  rule: "All nodes apply the same commands in the same order, and no command twice.",
  details: ["A snapshot contains exactly the committed commands."],
  needs: RAFT,
  live: "safety",
  triggers: ["point:raft.apply", "point:store.commit", "point:raft.snapshot", "point:raft.restore", "state:process"],
  create: (context) => new StateMachineSafety(context),
});

class StateMachineSafety implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #store;
  readonly #logs;
  readonly #hash = new IntList();
  readonly #term = new IntList();
  readonly #record = new IntList();
  /** Last applied index of each member's incarnation; −1 before the first. */
  readonly #last: Int32Array;
  /** By index: the first snapshot with a state that was seen. */
  readonly #snapshots = new Map<number, { readonly hash: number; readonly node: string; readonly record: number }>();
  readonly rowReaders = [
    rowReader(APPLY, (head, row) => this.#onApply(head, row)),
    rowReader(STORE_COMMIT, (head, row) => this.#onCommit(head, row)),
  ];

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#store = context.views.of(STORE);
    this.#logs = context.views.of(LOGS);
    this.#last = new Int32Array(context.cluster.size).fill(-1);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "state") {
      if (record.origin === "world" && record.value === "down") this.#last[member] = -1;
    } else if (record.kind === "point") {
      this.#context.judged();
      this.#onSnapshot(member, record);
    }
  }

  #onApply(head: RowHead, row: Apply): void {
    this.#context.judged();
    this.#onEntry(head, row);
    if (row.hasEffect) this.#onEffect(head, row);
  }

  #onCommit(head: RowHead, row: StoreCommit): void {
    this.#context.judged();
    this.#onEffect(head, row);
  }

  #onEntry(record: RowHead, { index, term, hash }: Apply): void {
    const { member } = record;
    const last = this.#last[member] as number;
    if (last >= 0 && index !== last + 1) {
      this.#violated(
        { ...record, index },
        `${record.node} applied entry ${index} at ${formatSeconds(record.time)} right after entry ${last}`,
        `entry ${last + 1}`,
        `entry ${index}`,
      );
      return;
    }
    this.#last[member] = index;
    if (this.#term.get(index) === 0) {
      this.#term.set(index, term);
      this.#hash.set(index, hash);
      this.#record.set(index, record.id);
    } else if (this.#term.get(index) !== term || this.#hash.get(index) !== hash) {
      const first = `term ${this.#term.get(index)}, hash ${this.#hash.get(index)}`;
      const second = `term ${term}, hash ${hash}`;
      this.#violated(
        { ...record, index },
        `${record.node} applied another command at index ${index} at ${formatSeconds(record.time)} than was applied there before: ${second} instead of ${first}`,
        first,
        second,
        this.#record.get(index),
      );
    }
  }

  #onSnapshot(member: number, record: PointRecord): void {
    const { node, fields, id, time, name } = record;
    const index = intOf(fields["index"]);
    const term = intOf(fields["term"]);
    const hash = intOf(fields["hash"]);
    const committed = this.#logs.committedTerm(index);
    const does = name === "raft.restore" ? "goes on from" : "took";
    if (name === "raft.restore") this.#last[member] = index;
    if (committed !== term) {
      const known = committed === 0 ? "nothing" : `an entry of term ${committed}`;
      this.#violated(
        { ...record, index },
        `${node} ${does} a snapshot of index ${index}, term ${term}, at ${formatSeconds(time)}, where ${known} was committed`,
        "a snapshot of what is committed",
        `term ${term} at index ${index}`,
      );
      return;
    }
    // A witness keeps no state.
    if (fields["isBare"] === true) return;
    const first = this.#snapshots.get(index);
    if (first === undefined) this.#snapshots.set(index, { hash, node, record: id });
    else if (first.hash !== hash)
      this.#violated(
        { ...record, index },
        `${node} ${does} another snapshot of index ${index} at ${formatSeconds(time)} than ${first.node} had: one of the two applied something else`,
        `hash ${first.hash}`,
        `hash ${hash}`,
        first.record,
      );
  }

  #onEffect(record: RecordPlace, { index, client, seq }: Apply | StoreCommit): void {
    if (client === "") return;
    const command = this.#store.number(client, seq);
    const first = this.#store.index(command);
    if (first === 0 || first === index) return;
    const name = `${client}#${seq}`;
    this.#violated(
      { ...record, index },
      `command ${name} took effect at index ${index} on ${record.node} at ${formatSeconds(record.time)}, but also at index ${first}`,
      `${name} takes effect once, at index ${first}`,
      `an effect at index ${index} too`,
      // Entries that no node has applied have no record.
      this.#term.get(first) === 0 ? undefined : this.#record.get(first),
    );
  }

  #violated(
    record: RecordPlace & { readonly index: number },
    message: string,
    expected: string,
    observed: string,
    related?: number,
  ): void {
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message,
      expected,
      observed,
      ...(related === undefined ? {} : { related: [related] }),
      facts: { index: record.index },
    });
  }
}
