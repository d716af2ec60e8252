import type { ComponentRow } from "../../../lab/pack/page.ts";

export const DETECTOR: ComponentRow = {
  name: "Split-brain detector",
  state: {
    key: "coordinator",
    // It fires at the risk of a split brain, such as a leader without a quorum. There need not have been one.
    words: { split_brain_detected: "suspects a split brain", resolved: "no longer leads" },
    repeated: { value: "split_brain_detected", verb: "suspects a split brain" },
  },
};

export const FENCER: ComponentRow = {
  name: "Write fencer",
  state: {
    key: "fence",
    words: { fenced: "is fenced until it leads again", failed: "could not be fenced" },
    repeated: { value: "fenced", verb: "is fenced" },
  },
};
