import { KEEPS_RUNNING, VOLATILE_CLOCKS } from "../assumptions.ts";
import type { TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { defineChecker } from "../../../../lab/checkers/checker.ts";
import { compareGiven, givenStamp, identifyClock, nameStamp, type GivenStamp, HLC_RECORDS } from "../hlc-view.ts";
import { StoredBounds } from "../steps/stored-bounds.ts";

/** Over all lives of a node: what a restart forgets is exactly what this rule is about. */
export const hlcStrict = defineChecker("hlc-strict", {
  invariant: "I30",
  unexercised: "no hlc used",
  title: "Stamps of a clock strictly increase",
  headline: "A hybrid clock did not advance",
  rule: "Every timestamp of a clock is larger than all its earlier ones, even after a restart or a jump of its wall clock.",
  details: ["It is also below the bound that the node has on its disk."],
  assumptions: [KEEPS_RUNNING],
  needs: HLC_RECORDS,
  live: "safety",
  triggers: ["point:hlc"],
  create(context) {
    if (context.run.isLive === true) context.unchecked("the bound on the disk, because the run was live");
    else context.views.addStep(new StoredBounds(context));
    const volatile = context.views.of(VOLATILE_CLOCKS);
    const last = new Map<string, GivenStamp>();
    return {
      on(record: TraceRecord) {
        if (record.kind !== "point") return;
        const given = givenStamp(record);
        const before = last.get(identifyClock(record));
        last.set(identifyClock(record), given);
        context.judged();
        if (before === undefined || compareGiven(given, before) > 0) return;
        context.violated(
          {
            record: record.id,
            time: record.time,
            nodes: [given.node],
            message: `${given.node} issued the stamp ${nameStamp(given)} at ${formatSeconds(given.time)}, after ${nameStamp(before)} at ${formatSeconds(before.time)}`,
            expected: `a stamp above ${nameStamp(before)}`,
            observed: nameStamp(given),
            related: [before.record],
          },
          ...volatile.expose(record, before.time),
        );
      },
    };
  },
});
