import { seesRaftSteps } from "../visible-steps.ts";
import type { TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RecordPlace, type RowHead } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { APPEND, COMMIT, type Append, type Commit } from "../../group/views/layouts.ts";
import { CLAIMS, LOGS } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext, RAFT } from "../../group/rule.ts";
import { InformedVotes } from "../steps/informed-votes.ts";

/**
 * A leader's log is compared with what was committed when it is elected and at each entry it makes durable afterwards: entries
 * it holds only in memory at its election are seen then, since a leader never replaces one.
 */
export const leaderCompleteness = defineClusterRule("leader-completeness", {
  invariant: "I03",
  title: "A leader has all committed entries",
  headline: "A leader lacked a committed entry, or committed one unsafely",
  rule: "A leader has every entry that was committed in an earlier term.",
  details: [
    "It commits an entry by counting its copies only if the entry is from its own term.",
    "No node votes for a log that is behind its own.",
  ],
  needs: RAFT,
  live: "safety",
  triggers: ["state:role", "point:raft.append", "point:raft.commit"],
  create: (context) => new LeaderCompleteness(context),
});

class LeaderCompleteness implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #logs;
  readonly #claims;
  readonly rowReaders = [
    rowReader(APPEND, (head, row) => this.#onAppend(head, row)),
    rowReader(COMMIT, (head, row) => this.#onCommit(head, row)),
  ];

  constructor(context: ClusterContext) {
    this.#context = context;
    if (seesRaftSteps(context, "single votes and commits")) context.views.addStep(new InformedVotes(context));
    this.#logs = context.views.of(LOGS);
    this.#claims = context.views.of(CLAIMS);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member >= 0 && record.kind === "state" && record.value === "leader") this.#onElected(member, record);
  }

  #onAppend(head: RowHead, { index }: Append): void {
    if (this.#claims.isLeader(head.member)) this.#compare(head.member, index, head);
  }

  #onElected(member: number, record: TraceRecord): void {
    const top = Math.min(this.#logs.length(member), this.#logs.commitMax);
    if (this.#logs.commitMax > 0) this.#context.judged();
    this.#compare(member, top, record);
  }

  #onCommit(record: RowHead, { index, term, entryTerm }: Commit): void {
    const { member } = record;
    const first = this.#logs.committedTerm(index);
    this.#context.judged();
    if (first !== 0 && first !== entryTerm) {
      this.#violated(
        record,
        `${record.node} takes entry ${index} of term ${entryTerm} as committed at ${formatSeconds(record.time)}, but that of term ${first} was committed before`,
        index,
        first,
        entryTerm,
      );
      return;
    }
    if (this.#claims.isLeader(member) && this.#claims.term[member] === term && entryTerm < term) {
      // §5.4.2: only entries of the leader's own term are committed by counting replicas.
      this.#violated(
        record,
        `${record.node}, leader of term ${term}, committed entry ${index} of term ${entryTerm} by itself at ${formatSeconds(record.time)}`,
        index,
        term,
        entryTerm,
      );
      return;
    }
    if (term >= this.#claims.leaderTermMax) return;
    for (let other = 0; other < this.#context.cluster.size; other++) {
      if (other === member || !this.#claims.isLeader(other) || (this.#claims.term[other] as number) <= term) continue;
      if (index <= this.#logs.length(other)) this.#compare(other, index, record, term);
    }
  }

  /** Compares one entry of a leader's log with what is committed there. */
  #compare(member: number, index: number, record: RecordPlace, committedIn = this.#logs.committedIn(index)): void {
    if (index < 1 || index > this.#logs.commitMax) return;
    const committed = this.#logs.committedTerm(index);
    const own = this.#logs.term(member, index);
    // A commit in a later term says nothing about this leader's election, even if the entry is older.
    if (committed === 0 || own === committed || committedIn > (this.#claims.term[member] as number)) return;
    const id = this.#context.cluster.id(member);
    const term = String(this.#claims.term[member]);
    this.#violated(
      record,
      `${id}, leader of term ${term}, does not hold entry ${index} of term ${committed}, which was committed before: its own is of term ${own} (seen at ${formatSeconds(record.time)})`,
      index,
      committed,
      own,
      id,
    );
  }

  #violated(
    record: RecordPlace,
    message: string,
    index: number,
    expected: number,
    observed: number,
    node = record.node,
  ): void {
    const by = this.#logs.committedBy(index);
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [node],
      message,
      expected: `entry ${index} of term ${expected}`,
      observed: `entry ${index} of term ${observed}`,
      related: by >= 0 && by !== record.id ? [by] : [],
      facts: { index, expectedTerm: expected, observedTerm: observed },
    });
  }
}
