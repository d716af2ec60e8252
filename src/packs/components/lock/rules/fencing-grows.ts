import type { Micros, RecordId, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../trace/units.ts";
import { defineChecker } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { LOCK_RECORDS, LOST_WRITES } from "../lock-view.ts";

interface Last {
  readonly fencing: bigint;
  readonly token: string;
  readonly node: string;
  readonly record: RecordId;
  readonly time: Micros;
}

/**
 * A server that lost its memory is no excuse, because the number must include an epoch that survives it. There is one
 * exception: if a store's lease decides the leadership, the store is the only memory of numbers that no member has
 * seen.
 */
export const fencingGrows = defineChecker("fencing-grows", {
  invariant: "I25",
  unexercised: "no lock used",
  title: "Fencing tokens grow",
  headline: "A fencing token did not grow",
  rule: "Every grant of a lock has a larger fencing token than all earlier ones, also after crashes and failovers of its server.",
  needs: LOCK_RECORDS,
  triggers: ["point:lock.grant", "point:lock.apply", "point:lock.forget", "state:process"],
  create(context) {
    // For the assumptions that packs add to this rule.
    context.views.of(LOST_WRITES);
    const highest = new Map<string, Last>();
    /** Last entry of a group's log that some copy applied: each counts once. */
    let applied = 0;
    return {
      on(record: TraceRecord) {
        if (record.kind !== "point" || record.name === "lock.forget") return;
        if (record.name === "lock.apply") {
          const index = intOf(record.fields["index"]);
          if (index <= applied) return;
          applied = index;
          if (textOf(record.fields["what"]) !== "grant") return;
        }
        const key = textOf(record.fields["key"]);
        const fencing = BigInt(textOf(record.fields["fencing"]));
        const token = textOf(record.fields["token"]);
        const last = highest.get(key);
        context.judged();
        if (last === undefined || fencing > last.fencing) {
          highest.set(key, { fencing, token, node: record.node, record: record.id, time: record.time });
          return;
        }
        // One grant of several servers, each of which counts for itself.
        if (token === last.token && record.node !== last.node) return;
        context.violated({
          record: record.id,
          time: record.time,
          since: last.time,
          nodes: [...new Set([record.node, textOf(record.fields["by"]) || record.node])],
          message: `${record.node} granted the lock "${key}" with fencing token ${fencing.toString()} at ${formatSeconds(record.time)}, but ${last.node} had granted it with ${last.fencing.toString()} at ${formatSeconds(last.time)}`,
          expected: `a number larger than ${last.fencing.toString()}`,
          observed: fencing.toString(),
          related: [last.record],
          facts: { key, fencing: fencing.toString() },
        });
      },
    };
  },
});
