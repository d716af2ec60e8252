import { formatSeconds } from "../../../text/units.ts";
import { defineChecker } from "../checker.ts";
import { SEES_OWN_WRITES } from "./overwritten-reads.ts";
import { historyView } from "./recorded-operations.ts";
import { SESSION_RULE, SessionRegistry } from "./session-registry.ts";

/**
 * A write with an unknown outcome (`info`) requires nothing. A session that received a reply about a loss (409) starts
 * again.
 */
export const readYourWrites = defineChecker("read-your-writes", {
  invariant: "I20",
  unexercised: "no session read what it had written",
  title: "Sessions see their own writes",
  headline: "A session did not see its own write",
  rule: "After an acknowledged write, a session reads that value or a later one, at any node.",
  details: ["The session may receive an explicit error instead: 409, 503 or 504."],
  ...SESSION_RULE,
  forRegisters: SEES_OWN_WRITES,
  create(context) {
    const book = new SessionRegistry(context.views.of(historyView));
    return {
      on(record) {
        const call = book.take(record);
        if (call === undefined || record.kind !== "complete") return;
        if (!call.isRead) {
          book.raise(record, call);
          return;
        }
        const floor = book.floor(record.node, call.key, record.time);
        if (floor === undefined) return;
        if (floor.exposures.length === 0) context.judged();
        if (call.version >= floor.version) return;
        const mine = JSON.stringify(floor.value);
        const shown = JSON.stringify(call.value);
        context.violated(
          {
            record: record.id,
            time: record.time,
            nodes: [record.node],
            message: `${record.node} wrote ${mine} to "${call.key}", acknowledged at ${formatSeconds(floor.time)}, and was shown ${shown} at ${formatSeconds(record.time)}`,
            expected: `${mine}, a later value, or an error`,
            observed: shown,
            related: [floor.record, call.invoke],
          },
          ...floor.exposures,
        );
      },
    };
  },
});
