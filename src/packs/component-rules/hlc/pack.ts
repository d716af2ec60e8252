// Rules for hybrid logical clocks (HLC). They judge any node that records its stamps.
//
// An example. The wall clock of a point of sale goes back by three seconds, and its receipts must still keep their order:
//
//   nodes:
//     - { program: pos-adapter, name: pos }
//     - { program: redis, prefix: redis }
//     - { program: ofd, prefix: ofd }
//   workload: [{ kind: receipts, rate: 5/s }]
//   faults: [{ kind: skew, node: pos, offset: -3s, at: 4s, for: 4s }]
//   duration: 15s
//
// A *stamp* has the milliseconds of a wall clock and a counter. Each stamp of a node is larger than its earlier ones, and larger than
// every stamp that the node has received. Its *drift* is the distance from the wall clocks, which must stay bounded.
import { aboutComponents } from "../../../lab/checkers/checker.ts";
import type { Pack } from "../../../lab/pack/pack.ts";
import { hlcCausal } from "./rules/hlc-causal.ts";
import { hlcDrift } from "./rules/hlc-drift.ts";
import { hlcEncoding } from "./rules/hlc-encoding.ts";
import { hlcStrict } from "./rules/hlc-strict.ts";
import { HLC_NAME, HlcStory } from "./story.ts";
import { explainHlc } from "./reactions.ts";
import { hlcMeter } from "./metrics.ts";

/** Hybrid logical clocks. */
export const hybridClocks: Pack = {
  name: "hybrid-clocks",
  checkers: aboutComponents([hlcCausal, hlcDrift, hlcEncoding, hlcStrict]),
  meters: [hlcMeter],
  story: ({ log }) => Promise.resolve(new HlcStory(log)),
  page: {
    explainReaction: explainHlc,
    components: [{ name: HLC_NAME }],
    events: {
      hlc: "issues the HLC stamp {stamp}",
      "hlc.reject": "rejects an HLC stamp that is {aheadMs} ms ahead",
      "hlc.jump": "sees its wall clock jump {direction} by {byMs} ms",
    },
  },
};
