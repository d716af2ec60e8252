// A cluster that can fail over must do so while a majority of it is connected.
import { defineChecker } from "../../lab/checkers/checker.ts";
import { formatSeconds } from "../../text/units.ts";
import { outageMeter } from "../outages/meter.ts";
import { servingView } from "./serving.ts";

export const failsOver = defineChecker("fails-over", {
  title: "A connected majority serves",
  headline: "A connected majority served nothing",
  rule: "While a majority of a cluster is running and connected, some node acknowledges a write within `bound`.",
  details: [
    "It needs a `bound`. The built-in incidents set one, if another node has acknowledged a write after the leader was cut off.",
  ],
  unexercised: "no cluster has acknowledged a write",
  takesBound: true,
  isAsked: true,
  triggers: [],
  premises: ({ bounds }) => (bounds["fails-over"] === undefined ? "it has no bound" : undefined),
  create(context) {
    const meter = context.views.of(outageMeter);
    const { cuts } = context.views.of(servingView);
    const bound = context.bound(Infinity);
    return {
      on: () => undefined,
      end(endTime) {
        for (const { nodes, outages } of meter.readServing(endTime)?.writers ?? []) {
          context.judged();
          for (const outage of outages) {
            const length = cuts.measureMajority(nodes, outage);
            if (length < bound) continue;
            context.violated({
              record: -1,
              time: outage.to,
              since: outage.from,
              nodes,
              message: `no node acknowledged a write for ${formatSeconds(length)} from ${formatSeconds(outage.from)} on, although a majority was running and connected`,
              hint: "A table takes its bound from the failover that it has measured. To set another, write checks: [all, { fails-over: { bound: 30s } }]. If the cluster need not fail over, add skipChecks: [fails-over]",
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
