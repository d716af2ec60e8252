// Rules for circuit breakers. They judge any node that records a breaker's states and calls, such as a point of sale.
//
// An example. The tax service fails for three seconds, so the breaker of the point of sale opens:
//
//   nodes:
//     - { program: pos-adapter, name: pos, config: { failureThreshold: 2, recoveryTimeout: 4s } }
//     - { program: redis, prefix: redis }
//     - { program: ofd, prefix: ofd }
//   workload: [{ kind: receipts, rate: 5/s }]
//   faults: [{ kind: partition, shape: isolate, node: ofd1, at: 2s, for: 3s }]
//   duration: 30s
//
// A breaker is *closed* while it lets calls through. After `failureThreshold` failures in a row it is *open*, and makes no call. After
// `recoveryTimeout` it is *half-open*, and lets a few *probes* through to see whether the service has recovered. `breaker-view.ts`
// follows each breaker, and each file in `rules` checks one of these promises.
import { aboutComponents } from "../../../lab/checkers/checker.ts";
import type { Pack } from "../../../lab/pack/pack.ts";
import { onState, onStates } from "../../../lab/pack/probe.ts";
import { breakerEdges } from "./rules/breaker-edges.ts";
import { breakerExact } from "./rules/breaker-exact.ts";
import { breakerOpenZero } from "./rules/breaker-open-zero.ts";
import { breakerProbeLimit } from "./rules/breaker-probe-limit.ts";
import { BREAKER, BreakerStory } from "./story.ts";
import { explainBreaker } from "./reactions.ts";
import { breakerMeter } from "./metrics.ts";

/** Circuit breakers. */
export const breakers: Pack = {
  name: "breakers",
  checkers: aboutComponents([breakerEdges, breakerExact, breakerOpenZero, breakerProbeLimit]),
  meters: [breakerMeter],
  story: ({ log }) => Promise.resolve(new BreakerStory(log)),
  page: {
    events: {
      "breaker.call": 'makes a call through the breaker "{name}"',
      "breaker.result": 'reports the result of a call to the breaker "{name}": {result}',
      "breaker.refuse": 'has a call refused by the breaker "{name}"',
    },
    explainReaction: explainBreaker,
    components: [
      {
        name: BREAKER,
        state: {
          key: "breaker",
          words: { open: "makes no calls", "half-open": "probes" },
          repeated: { value: "open", verb: "opens" },
        },
      },
    ],
  },
  probes: [
    onState("a breaker opened", "breaker", "open"),
    onState("a breaker probed", "breaker", "half-open"),
    onStates("a breaker was open while its node held the lock", { breaker: "open", lock: "held" }),
  ],
};
