import type { TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { defineChecker } from "../../../../lab/checkers/checker.ts";
import { textOf } from "../../../../lab/checkers/views/fields.ts";
import { RECEIPT_RECORDS, RECEIPTS } from "../views/receipt-view.ts";
import type { Assumption } from "../../../../lab/checkers/assumption.ts";

const NOT_ABANDONED: Assumption = {
  text: "A receipt was not abandoned. An attempt that was still under way may deliver such a receipt late.",
  brokenBy: ["announced-loss"],
  isExpected: true,
};

/** The last acceptance of a till that was in order. */
interface Last {
  readonly key: string;
  readonly receiptHlc: string;
  readonly record: number;
}

/**
 * Judges the first acceptance of each receipt by the text of its stamp; texts and stamps have the same order. The
 * only exception is an abandoned receipt (`sync.dead`), which may arrive late if an attempt was still under way.
 */
export const receiptOrder = defineChecker("receipt-order", {
  invariant: "I36",
  unexercised: "no receipt was accepted",
  title: "Receipts arrive in their order",
  headline: "Receipts arrived out of order",
  rule: "The OFD accepts the receipts of one point of sale in the order of their timestamps, except those that were abandoned.",
  assumptions: [NOT_ABANDONED],
  needs: RECEIPT_RECORDS,
  live: "safety",
  triggers: ["point:ofd.accept", "point:ofd.recover"],
  create(context) {
    const receipts = context.views.of(RECEIPTS);
    const last = new Map<string, Last>();
    return {
      on(record: TraceRecord) {
        if (record.kind !== "point") return;
        const key = textOf(record.fields["key"]);
        if (receipts.acceptance(key) !== undefined) return;
        const pos = textOf(record.fields["pos"]);
        const receiptHlc = textOf(record.fields["receiptHlc"]);
        const before = last.get(pos);
        const isAbandoned = receipts.isDead(key);
        if (!isAbandoned) context.judged();
        if (before === undefined || before.receiptHlc < receiptHlc) {
          if (!isAbandoned) last.set(pos, { key, receiptHlc, record: record.id });
          return;
        }
        const what = `receipt "${key}" had been abandoned when it arrived`;
        const disturbance = {
          kind: "announced-loss",
          nodes: [record.node],
          from: record.time,
          until: record.time,
          what,
        } as const;
        context.violated(
          {
            record: record.id,
            time: record.time,
            nodes: [record.node],
            message: `${record.node} accepted receipt "${key}" of ${pos} at ${formatSeconds(record.time)}, after "${before.key}", which has the later stamp`,
            expected: `a stamp above ${before.receiptHlc}`,
            observed: receiptHlc,
            related: [before.record],
          },
          ...(isAbandoned ? [{ assumption: NOT_ABANDONED, disturbance }] : []),
        );
      },
    };
  },
});
