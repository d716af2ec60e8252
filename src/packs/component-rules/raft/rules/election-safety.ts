import type { TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RecordPlace } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { LEADER_MESSAGE } from "../../group/views/layouts.ts";
import { defineClusterRule, RAFT } from "../../group/rule.ts";

interface Leadership {
  readonly node: string;
  readonly record: number;
  readonly time: number;
}

/**
 * Judged on what went over the wire: who sends `raft.append` or `raft.heartbeat` acts as leader of that term, whatever it says
 * of itself. Claims of leadership are held against the same table.
 */
export const electionSafety = defineClusterRule("election-safety", {
  invariant: "I01",
  title: "At most one leader in each term",
  headline: "Two nodes led the same term",
  rule: "Over the whole run, restarts included, at most one node acts as leader in any one term.",
  needs: RAFT,
  live: "safety",
  triggers: ["sent:raft.append", "sent:raft.heartbeat", "state:role"],
  create(context) {
    const leaders = new Map<number, Leadership>();
    // Nearly every message repeats what its sender did last: one comparison settles it.
    const lastTerm = new Float64Array(context.cluster.size).fill(-1);
    /** @param act  Words for the message or the claim. */
    const judge = (record: RecordPlace, member: number, term: number, act: string): void => {
      const known = leaders.get(term);
      context.judged();
      if (known === undefined || known.node === record.node) {
        lastTerm[member] = term;
        if (known === undefined) leaders.set(term, { node: record.node, record: record.id, time: record.time });
        return;
      }
      const t = String(term);
      context.violated({
        record: record.id,
        time: record.time,
        nodes: [known.node, record.node],
        message: `${record.node} acted as leader of term ${t} at ${formatSeconds(record.time)}, but ${known.node} has led term ${t} since ${formatSeconds(known.time)}`,
        expected: `only ${known.node} leads term ${t}`,
        observed: `${act} by ${record.node} in term ${t}`,
        related: [known.record],
        facts: { term },
      });
    };
    const isNew = (member: number, term: number): boolean => term >= 0 && lastTerm[member] !== term;
    return {
      rowReaders: [
        rowReader(LEADER_MESSAGE, (head, { type, term }) => {
          if (isNew(head.member, term)) judge(head, head.member, term, `${type} to ${head.peer}`);
        }),
      ],
      on(record: TraceRecord) {
        if (record.kind !== "state" || record.value !== "leader") return;
        const term = intOf(record.fields["term"]);
        const member = context.cluster.number(record.node);
        if (member >= 0 && isNew(member, term)) judge(record, member, term, "claim role=leader");
      },
    };
  },
});
