import { formatSeconds } from "../../../text/units.ts";
import { defineChecker } from "../checker.ts";
import { NEVER_READS_BACKWARDS } from "./backward-reads.ts";
import { historyView } from "./recorded-operations.ts";
import { SESSION_RULE, SessionRegistry } from "./session-registry.ts";

export const monotonicReads = defineChecker("monotonic-reads", {
  invariant: "I21",
  unexercised: "no session read a key twice",
  title: "A session's reads never go back in time",
  headline: "A session read an older value than before",
  rule: "A session never reads an older value of a key than it has read before.",
  details: ["If a failover lost the newer value, the session receives an error (409)."],
  ...SESSION_RULE,
  forRegisters: NEVER_READS_BACKWARDS,
  create(context) {
    const book = new SessionRegistry(context.views.of(historyView));
    return {
      on(record) {
        const call = book.take(record);
        if (call?.isRead !== true || record.kind !== "complete") return;
        const floor = book.floor(record.node, call.key, record.time);
        const { exposures = [] } = floor ?? {};
        if (floor !== undefined && exposures.length === 0) context.judged();
        // After a loss, the session goes on from what it is shown.
        if (exposures.length > 0) book.raise(record, call);
        // A first value after none is progress; unwritten values belong to another rule.
        if (call.version >= (floor?.version ?? -1)) {
          book.raise(record, call);
          return;
        }
        const before = JSON.stringify(floor?.value ?? null);
        const shown = JSON.stringify(call.value);
        context.violated(
          {
            record: record.id,
            time: record.time,
            nodes: [record.node],
            message: `${record.node} saw ${before} of "${call.key}" at ${formatSeconds(floor?.time ?? 0)}, and the older ${shown} at ${formatSeconds(record.time)}`,
            expected: `${before}, a later value, or an error`,
            observed: shown,
            related: [floor?.record ?? -1, call.invoke],
          },
          ...exposures,
        );
      },
    };
  },
});
