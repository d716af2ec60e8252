import { uniformInt } from "pure-rand/distribution/uniformInt";
import { xoroshiro128plus } from "pure-rand/generator/xoroshiro128plus";

/** A time in which both directions lose a share of their packets. A cut loses 100 %. */
export interface Outage {
  readonly fromMs: number;
  readonly toMs: number;
  readonly lossPercent: number;
}

/** The connections are made before this time. */
const START_MS = 3_000;

/** Twenty patterns: one cut, a long cut and a short one, loss, loss and a cut, and a flapping link, four times each. */
export function drawPatterns(seed = 1): Outage[][] {
  const random = xoroshiro128plus(seed);
  const draw = (min: number, max: number): number => uniformInt(random, min, max);
  const cut = (minMs: number, maxMs: number) => ({ lengthMs: draw(minMs, maxMs), lossPercent: 100 });
  const loss = () => ({ lengthMs: draw(5_000, 20_000), lossPercent: draw(10, 40) });
  const calm = (minMs: number, maxMs: number) => ({ lengthMs: draw(minMs, maxMs), lossPercent: 0 });
  const shapes = [
    () => [cut(300, 12_000)],
    () => [cut(3_000, 10_000), calm(7_000, 12_000), cut(300, 2_000)],
    () => [loss()],
    () => [loss(), calm(0, 3_000), cut(300, 3_000)],
    () => Array.from({ length: draw(3, 6) }, () => [calm(300, 2_000), cut(200, 2_000)]).flat(),
  ];
  return [...shapes, ...shapes, ...shapes, ...shapes].map((shape) => {
    let toMs = START_MS;
    return shape()
      .map(({ lengthMs, lossPercent }) => ({ fromMs: toMs, toMs: (toMs += lengthMs), lossPercent }))
      .filter(({ lossPercent }) => lossPercent > 0);
  });
}
