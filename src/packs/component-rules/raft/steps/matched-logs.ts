import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { type RowHead, rowReader } from "../../../../trace/rows.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { LEADER_MESSAGE, REPLY_SENT, type SentReply } from "../../group/views/layouts.ts";
import { CLAIMS, LOGS } from "../../group/views/views.ts";

/**
 * A follower's log may end with entries that its leader lacks, and those must never be committed. So it follows only the leader of its own
 * term, and acknowledges only what both logs share. A heartbeat, which compares no entries, commits no more than it has acknowledged.
 */
export class MatchedLogs implements TraceListener {
  readonly triggers = [...REPLY_SENT.triggers, ...LEADER_MESSAGE.triggers, "sent:raft.install-reply", "state:role"];
  readonly rowReaders = [
    rowReader(REPLY_SENT, (head, row) => this.#onReply(head, row)),
    rowReader(LEADER_MESSAGE, (head, { type, term, commit }) => {
      if (type === "raft.heartbeat" && commit > 0) this.#onHeartbeat(head, term, commit);
    }),
  ];
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #logs;
  readonly #leaders = new Map<number, string>();
  /** By term and member: the last entry that it has acknowledged. */
  readonly #acknowledged = new Map<number, number[]>();

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#claims = context.views.of(CLAIMS);
    this.#logs = context.views.of(LOGS);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "state") this.#onRole(record);
    else if (record.kind === "sent")
      this.#acknowledge(member, intOf(record.message["term"]), intOf(record.message["matchIndex"]));
  }

  #onRole(record: StateRecord): void {
    const term = intOf(record.fields["term"]);
    const leader = textOf(record.fields["leader"]);
    const { cluster } = this.#context;
    if (record.value === "leader") this.#leaders.set(term, record.node);
    else if (leader !== "" && cluster.number(this.#leaders.get(term) ?? "") !== cluster.number(leader))
      reportStep(this.#context, record, {
        did: `followed ${leader} in term ${term}`,
        although: `${leader} did not lead that term`,
        expected: "a refusal of messages from other terms",
      });
  }

  #onReply(head: RowHead, { term, matchIndex }: SentReply): void {
    const { member, peerMember: leader } = head;
    if (matchIndex <= 0 || leader < 0) return;
    this.#acknowledge(member, term, matchIndex);
    const own = this.#logs.term(member, matchIndex);
    const stillLeads = this.#claims.isLeader(leader) && this.#claims.term[leader] === term;
    if (own === term || own === 0 || !stillLeads) return;
    // The leader's own entries may not be on its disk yet. Those of earlier terms were before it was elected.
    const leaders = matchIndex > this.#logs.length(leader) ? term : this.#logs.term(leader, matchIndex);
    if (leaders === own || leaders === 0) return;
    reportStep(this.#context, head, {
      did: `acknowledged entry ${matchIndex} to ${head.peer}`,
      although: `its entry is of term ${own}, and the leader's of term ${leaders}`,
      expected: "an acknowledgement only of entries that both logs have",
    });
  }

  #acknowledge(member: number, term: number, index: number): void {
    let indexes = this.#acknowledged.get(term);
    if (indexes === undefined) this.#acknowledged.set(term, (indexes = this.#context.cluster.ids.map(() => 0)));
    indexes[member] = Math.max(indexes[member] as number, index);
  }

  #onHeartbeat(head: RowHead, term: number, commit: number): void {
    const acknowledged = this.#acknowledged.get(term)?.[head.peerMember] ?? 0;
    if (commit <= acknowledged || head.peerMember < 0) return;
    reportStep(this.#context, head, {
      did: `let ${head.peer} commit entry ${commit} by a heartbeat`,
      although: `${head.peer} had acknowledged only ${acknowledged} entries in term ${term}`,
      expected: "a commit only of entries that the follower is known to share",
    });
  }
}
