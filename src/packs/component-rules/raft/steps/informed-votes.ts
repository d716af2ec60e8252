import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { DeliveredRecord, SentRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RowHead } from "../../../../trace/rows.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { COMMIT } from "../../group/views/layouts.ts";
import { CLAIMS, LOGS } from "../../group/views/views.ts";

interface LogEnd {
  readonly term: number;
  readonly index: number;
}

/** Raft §5.4.1: a member votes only for a log that is at least as complete as its own. And only a leader decides on a commit. */
export class InformedVotes implements TraceListener {
  readonly triggers = [...COMMIT.triggers, "delivered:raft.vote", "sent:raft.vote-reply"];
  readonly rowReaders = [rowReader(COMMIT, (head, { index }) => this.#onCommit(head, index))];
  readonly #context: ClusterContext;
  readonly #logs;
  readonly #claims;
  /** By voter and candidate: the last request, if its log was behind the voter's when it arrived. */
  readonly #behind = new Map<string, { readonly term: number; readonly end: LogEnd }>();

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#logs = context.views.of(LOGS);
    this.#claims = context.views.of(CLAIMS);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "delivered") this.#onRequest(member, record);
    else if (record.kind === "sent" && record.message["granted"] === true) this.#onVote(member, record);
  }

  #onRequest(member: number, { node, from, message }: DeliveredRecord): void {
    const end = { term: intOf(message["lastTerm"]), index: intOf(message["lastIndex"]) };
    const key = `${node} ${from}`;
    if (end.index >= 0 && this.#isAhead(member, end)) this.#behind.set(key, { term: intOf(message["term"]), end });
    else this.#behind.delete(key);
  }

  /** The disk may still have had entries that were truncated in memory, so the log is compared again when the vote leaves. */
  #onVote(member: number, record: SentRecord): void {
    const request = this.#behind.get(`${record.node} ${record.to}`);
    if (request?.term !== intOf(record.message["term"]) || !this.#isAhead(member, request.end)) return;
    const own = this.#endOf(member);
    // Entries of the new term came after the vote.
    if (own.term >= request.term) return;
    reportStep(this.#context, record, {
      did: `voted for ${record.to}, whose log ends with ${describe(request.end)},`,
      although: `its own log ends with ${describe(own)}`,
      expected: "a vote only for a log that is at least as complete",
    });
  }

  #onCommit(head: RowHead, index: number): void {
    if (this.#logs.committedBy(index) !== head.id || this.#claims.isLeader(head.member)) return;
    reportStep(this.#context, head, {
      did: `treated entry ${index} as committed`,
      although: "no leader had committed it",
      expected: "a leader's commit first",
    });
  }

  #endOf(member: number): LogEnd {
    const index = this.#logs.length(member);
    return { term: this.#logs.term(member, index), index };
  }

  #isAhead(member: number, other: LogEnd): boolean {
    const own = this.#endOf(member);
    return own.term === other.term ? own.index > other.index : own.term > other.term;
  }
}

function describe({ index, term }: LogEnd): string {
  return `entry ${index} of term ${term}`;
}
