import type { ComponentRow } from "../../../lab/pack/page.ts";

export const DETECTOR: ComponentRow = {
  name: "Split-brain detector",
  state: {
    key: "coordinator",
    words: { split_brain_detected: "detects a split brain", resolved: "saw a split brain" },
  },
};

export const FENCER: ComponentRow = {
  name: "Write fencer",
  state: { key: "fence", words: { fenced: "is fenced until it leads again", failed: "could not be fenced" } },
};
