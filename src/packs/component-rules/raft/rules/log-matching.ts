import { seesRaftSteps } from "../visible-steps.ts";
import type { PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RecordPlace, type RowHead } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { APPEND, type Append } from "../../group/views/layouts.ts";
import { CLAIMS, LOGS } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext, RAFT } from "../../group/rule.ts";
import { MatchedLogs } from "../steps/matched-logs.ts";

interface Entry {
  readonly term: number;
  readonly hash: number;
  readonly prevTerm: number;
  readonly type: string;
  readonly node: string;
  readonly record: number;
  readonly time: number;
  /** Entry of another term that was seen at this index before. */
  readonly earlier: Entry | undefined;
}

/** Facts of a violation that is about no single entry. */
const NO_ENTRY = { index: -1, term: -1 };

/**
 * If every (index, term) has one content and one term before it, equal (index, term) means equal prefix, by induction over the
 * index: so each entry is judged in O(1), against the first one seen with its index and term.
 */
export const logMatching = defineClusterRule("log-matching", {
  invariant: "I02",
  title: "Logs match",
  headline: "Raft logs contradict each other",
  rule: "If two logs have an entry with the same index and term, they are equal up to that entry.",
  details: [
    "Logs have no gaps, and a leader never removes an entry of its own term.",
    "A follower acknowledges and commits only entries that it shares with its leader.",
  ],
  needs: RAFT,
  live: "safety",
  triggers: ["point:raft.append", "point:raft.truncate"],
  create: (context) => new LogMatching(context),
});

class LogMatching implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #logs;
  readonly #claims;
  /** The entry seen last at each index. */
  readonly #entries: Entry[] = [];
  readonly rowReaders = [rowReader(APPEND, (head, row) => this.#onAppend(head, row))];

  constructor(context: ClusterContext) {
    this.#context = context;
    const { isLeased, isStatic } = context.cluster;
    if (seesRaftSteps(context, "the answers of followers against their logs") && !isLeased && !isStatic)
      context.views.addStep(new MatchedLogs(context));
    this.#logs = context.views.of(LOGS);
    this.#claims = context.views.of(CLAIMS);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "point") return;
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    this.#context.judged();
    this.#onTruncate(member, record);
  }

  #onAppend(head: RowHead, row: Append): void {
    const { member, node, time, id } = head;
    const { index, term, prevTerm, hash, type } = row;
    this.#context.judged();
    const fit = this.#logs.lastFit;
    if (fit === "gap" || fit === "overwrite") {
      const length = String(this.#logs.lastLength);
      this.#violated(head, row, {
        message: `${node} appended entry ${index} at ${formatSeconds(time)} to a log that ended at ${length}`,
        expected: `entry ${this.#logs.lastLength + 1} next`,
        observed: fit === "gap" ? `a gap before entry ${index}` : `entry ${index} replaced without a truncation`,
      });
      return;
    }
    if (index > 1 && this.#logs.term(member, index - 1) !== prevTerm) {
      const own = String(this.#logs.term(member, index - 1));
      this.#violated(head, row, {
        message: `${node} appended entry ${index} at ${formatSeconds(time)} after an entry of term ${own}, but it follows one of term ${prevTerm}`,
        expected: `prevTerm ${own}`,
        observed: `prevTerm ${prevTerm}`,
      });
      return;
    }
    const newest = this.#entries[index];
    let same = newest;
    while (same !== undefined && same.term !== term) same = same.earlier;
    if (same === undefined)
      this.#entries[index] = { term, hash, prevTerm, type, node, record: id, time, earlier: newest };
    else if (same.hash !== hash || same.prevTerm !== prevTerm || same.type !== type) this.#differ(head, same, row);
  }

  #differ(record: RecordPlace, first: Entry, second: Append): void {
    const place = `(${second.index}, term ${second.term})`;
    this.#violated(record, second, {
      message: `${record.node} holds another entry at ${place} since ${formatSeconds(record.time)} than ${first.node} since ${formatSeconds(first.time)}`,
      expected: describe(first),
      observed: describe(second),
      other: first,
    });
  }

  #onTruncate(member: number, record: PointRecord): void {
    if (!this.#claims.isLeader(member)) return;
    const from = intOf(record.fields["from"]);
    const term = this.#claims.term[member] as number;
    // Terms never decrease along a log, so the last removed entry has the highest term.
    const last = this.#logs.truncatedLength;
    if (from > last || this.#logs.term(member, last) !== term) return;
    this.#violated(record, NO_ENTRY, {
      message: `${record.node} removed entries ${from}…${last} of its own log at ${formatSeconds(record.time)} while it leads term ${term} since ${formatSeconds(this.#claims.since(member, "role"))}`,
      expected: "a leader only appends",
      observed: `entries of term ${term} removed`,
    });
  }

  #violated(
    record: RecordPlace,
    { index, term }: typeof NO_ENTRY,
    { other, ...what }: { message: string; expected: string; observed: string; other?: Entry },
  ): void {
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: other === undefined || other.node === record.node ? [record.node] : [other.node, record.node],
      ...what,
      ...(other === undefined ? {} : { related: [other.record] }),
      facts: { index, term },
    });
  }
}

function describe(entry: Entry | Append): string {
  return `${entry.type} with hash ${entry.hash} after term ${entry.prevTerm}`;
}
