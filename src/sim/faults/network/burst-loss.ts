import type { Micros } from "../../../trace/record.ts";
import type { RngStream } from "../../kernel/rng.ts";
import { defineFault } from "../define-fault.ts";
import { affectLinks } from "./links.ts";
import { sampleDuration, refuseTurnedRound, shareSchema, durationRangeSchema, type DurationRange } from "../units.ts";

const ALWAYS_PPM = 1_000_000;

interface Bursts {
  readonly burst: DurationRange;
  readonly gap: DurationRange;
  readonly rate?: number | undefined;
}

/** Alternating states of one link, loss and no loss (Gilbert 1960); they advance with each message. */
function burstsOf(
  { burst, gap, rate = ALWAYS_PPM }: Bursts,
  from: Micros,
): (random: RngStream, now: Micros) => boolean {
  let isBurst = false;
  let until = from;
  return (random, now) => {
    while (now >= until) {
      isBurst = !isBurst;
      until += sampleDuration(isBurst ? burst : gap, random);
    }
    return random.chance(rate) && isBurst;
  };
}

export const burstLoss = defineFault({
  kind: "burst-loss",
  live: true,
  family: "network",
  harm: "drops",
  about: "Drops messages in bursts, starting with one, with separate times for each link.",
  touches: "A dropped message.",
  examples: [
    "{ kind: burst-loss, links: [[leader, any-follower]], burst: { min: 20ms, max: 200ms }, gap: 500ms, at: 5s, for: 10s }",
  ],
  on: "links",
  fields: {
    burst: durationRangeSchema.describe("Duration of a burst."),
    gap: durationRangeSchema.describe("Time between two bursts."),
    rate: shareSchema().optional().describe("Share of the messages in a burst; default all."),
  },
  check: refuseTurnedRound("burst", "gap"),
  start: (fault) => {
    const now = fault.cluster.kernel.now;
    return affectLinks(fault, () => ({ loses: burstsOf(fault.spec, now) }));
  },
  begins: ({ ofWhom }) => `Messages ${ofWhom} begin to get lost in bursts.`,
  draws: { fields: ({ ms, percent }) => ({ burst: ms(5, 500), gap: ms(50, 2_000), rate: percent(50, 100) }) },
});
