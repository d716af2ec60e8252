import { IgnoredStamps } from "../steps/ignored-stamps.ts";
import type { TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { defineChecker } from "../../../../lab/checkers/checker.ts";
import { compareGiven, givenStamp, nameStamp, needsHlc, HLC_RECORDS, HLC } from "../hlc-view.ts";

/** Judged on the messages that the network delivered, not on what a node says it received. */
export const hlcCausal = defineChecker("hlc-causal", {
  invariant: "I31",
  unexercised: "no hlc used",
  title: "Stamps follow causality",
  headline: "An event was stamped no later than its cause",
  rule: "An event has a larger timestamp than all earlier events of its node, and than all events that the node learned of through timestamped messages.",
  needs: HLC_RECORDS,
  live: "safety",
  triggers: ["point:hlc"],
  premises: needsHlc,
  create(context) {
    const hlc = context.views.of(HLC);
    const ignored = new IgnoredStamps(context);
    context.views.addStep(ignored);
    return {
      end: () => ignored.end(),
      on(record: TraceRecord) {
        if (record.kind !== "point" || !hlc.hasReceived(record.node)) return;
        const given = givenStamp(record);
        const { stamp: past } = hlc.before(record.node);
        context.judged();
        if (past === undefined || compareGiven(given, past) > 0) return;
        context.violated({
          record: record.id,
          time: record.time,
          nodes: past.node === given.node ? [given.node] : [past.node, given.node],
          message: `${given.node} issued the stamp ${nameStamp(given)} at ${formatSeconds(given.time)}, though ${nameStamp(past)} of ${past.clock} at ${formatSeconds(past.time)} happened before it`,
          expected: `a stamp above ${nameStamp(past)}`,
          observed: nameStamp(given),
          related: [past.record],
        });
      },
    };
  },
});
