import type { Pack } from "../../lab/pack/pack.ts";
import { hlcCausal } from "./rules/hlc-causal.ts";
import { hlcDrift } from "./rules/hlc-drift.ts";
import { hlcEncoding } from "./rules/hlc-encoding.ts";
import { hlcStrict } from "./rules/hlc-strict.ts";
import { HLC_NAME, HlcStory } from "./story.ts";

/** Hybrid logical clocks. */
export const hybridClocks: Pack = {
  name: "hybrid-clocks",
  checkers: [hlcCausal, hlcDrift, hlcEncoding, hlcStrict],
  story: ({ log }) => Promise.resolve(new HlcStory(log)),
  page: { components: [{ name: HLC_NAME }] },
};
