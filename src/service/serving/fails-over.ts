// A cluster that can fail over must do so while a majority of it is connected.
import { defineChecker } from "../../lab/checkers/checker.ts";
import { formatSeconds } from "../../text/units.ts";
import { outageMeter } from "../outages/meter.ts";
import { servingLog } from "./serving-log.ts";

export const failsOver = defineChecker("fails-over", {
  title: "A connected majority serves",
  headline: "A connected majority served nothing",
  rule: "While a majority of a cluster is running and connected, some node acknowledges a write within `bound`.",
  details: ["It needs a `bound`. The built-in incidents set one, if the cluster has been seen to fail over."],
  unexercised: "no cluster has acknowledged a write",
  takesBound: true,
  isAsked: true,
  triggers: [],
  premises: ({ bounds }) => (bounds["fails-over"] === undefined ? "it has no bound" : undefined),
  create(context) {
    const meter = context.views.of(outageMeter);
    const log = context.views.of(servingLog);
    const bound = context.bound(Infinity);
    return {
      on: () => undefined,
      end(endTime) {
        for (const { nodes, outages } of meter.readServing(endTime)?.writers ?? []) {
          context.judged();
          for (const outage of outages) {
            const length = log.cuts.measureMajority(nodes, outage);
            if (length < bound) continue;
            context.violated({
              record: -1,
              time: outage.to,
              since: outage.from,
              nodes,
              message: `no node acknowledged a write for ${formatSeconds(length)} from ${formatSeconds(outage.from)} on, although a majority was running and connected`,
              hint: "If the cluster need not fail over then, add skipChecks: [fails-over]",
              expected: `an acknowledged write within ${formatSeconds(bound)}`,
              observed: `none for ${formatSeconds(length)}`,
              facts: { check: "" },
            });
          }
        }
      },
    };
  },
});
