// The faults of one seed, as plain data that both simulators play. Each seed has its own kinds and rates. Times are in ms.
export const STORM_MS = 10_000;
export const END_MS = 12_000;
export const TICK_MS = 50;
/** The delay of a message that is overtaken. */
export const LATE_MS = 300;

/** mulberry32. @returns a function that gives numbers from 0 to 1. */
export function createRandom(seed) {
  let state = Math.imul(seed, 0x9e3779b1);
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

export function drawStorm(seed, ids) {
  const random = createRandom(seed);
  const pick = (list) => list[Math.floor(random() * list.length)];
  const spread = (mean) => Math.ceil(-mean * Math.log(1 - random()));
  const drawPercent = () => pick([0, 0, 2, 20]);
  const drawGap = () => pick([Infinity, 200, 600, 2_000]);

  const cuts = [];
  const cutEvery = drawGap();
  for (let at = spread(cutEvery); at < STORM_MS;) {
    const length = Math.min(spread(cutEvery), STORM_MS - at);
    if (random() < 0.75)
      cuts.push({ at, length, node: pick(ids), shape: pick(["isolate", "isolate", "deaf", "mute"]) });
    at += length + 1;
  }
  const crashes = [];
  const crashEvery = drawGap();
  const downFor = pick([10, 100, 1_000]);
  const upAt = new Map();
  for (let at = spread(crashEvery); at < STORM_MS; at += spread(crashEvery)) {
    const crash = { at, length: Math.min(spread(downFor), STORM_MS - at), node: pick(ids) };
    if (at <= upAt.get(crash.node)) continue;
    crashes.push(crash);
    upAt.set(crash.node, at + crash.length + 1);
  }
  return {
    percents: { loss: drawPercent(), duplicate: drawPercent(), reorder: drawPercent() },
    jitterMs: pick([2, 10, 60]),
    syncMs: pick([1, 5, 30]),
    requestMs: pick([20, 60, 150]),
    cuts,
    crashes,
  };
}
