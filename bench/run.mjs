// `npm run bench [-- LOAD …]`: fails if the CPU time or the peak memory of a load is above 1.1 times that of the last release.
// Both versions take turns, and a load gets more pairs until it is decided or has reached its bound. BENCH_RUNS sets that bound for all loads.
import { fileURLToPath } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { LOADS } from "./loads.mjs";
import { hasEnoughPairs, judgeRatios } from "./ratio.mjs";
import { prepareBase } from "./release.mjs";

const RATIO_MAX = 1.1;
/** A warm process stays as fast or as slow as V8 happened to optimise it, so a longer series uses several. */
const PAIRS_PER_OPENING = 12;
const FIGURES = { cpuMs: { label: "CPU", unit: "ms" }, peakMb: { label: "memory", unit: "MB" } };
const MARKS = { within: "✓", undecided: "?", above: "✗" };
const root = fileURLToPath(new URL("..", import.meta.url));

/** Yields `[ours, theirs]` without an end. */
async function* measurePairs({ open, warmUp = 0 }, checkouts) {
  for (;;) {
    const sides = [await open(checkouts[0]), await open(checkouts[1])];
    try {
      for (let turn = -warmUp; turn < PAIRS_PER_OPENING; turn++) {
        const pair = [];
        // The order alternates, so that neither side always follows the other's garbage collection.
        for (const side of turn % 2 === 0 ? [0, 1] : [1, 0]) pair[side] = await sides[side].measure();
        checkSameJob(pair);
        if (turn >= 0) yield pair;
      }
    } finally {
      for (const side of sides) side.close();
    }
  }
}

function checkSameJob([ours, theirs]) {
  if (isDeepStrictEqual(ours.job, theirs.job)) return;
  throw new Error(
    `The versions did different jobs.\n  this checkout  ${JSON.stringify(ours.job)}\n  the base       ${JSON.stringify(theirs.job)}`,
  );
}

/** Returns a verdict and a line of text for each figure of the series. */
async function measureSeries(series, checkouts) {
  const pairs = [];
  const listRatios = (figure) => pairs.map(([ours, theirs]) => ours[figure] / theirs[figure]);
  for await (const pair of measurePairs(series, checkouts)) {
    pairs.push(pair);
    if (hasEnoughPairs(series.figures.map(listRatios), { ...series, limit: RATIO_MAX })) break;
  }
  return series.figures.map((figure) => {
    const { label, unit } = FIGURES[figure];
    const { ratio, low, high, verdict } = judgeRatios(listRatios(figure), RATIO_MAX);
    const [ours, theirs] = [0, 1].map((side) => {
      const sum = pairs.reduce((total, pair) => total + pair[side][figure], 0);
      return (sum / pairs.length).toFixed(0).padStart(6);
    });
    const interval = `${low.toFixed(2)} to ${high.toFixed(2)}, pairs: ${pairs.length}`;
    return {
      label,
      verdict,
      text: `${label.padEnd(6)} ${ours} / ${theirs} ${unit}  ${ratio.toFixed(2)}  (${interval})`,
    };
  });
}

function refuse(message) {
  console.error(message);
  process.exit(2);
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(LOADS);
const unknown = names.find((name) => !Object.hasOwn(LOADS, name));
if (unknown !== undefined) refuse(`Unknown load "${unknown}"; expected one of ${Object.keys(LOADS).join(", ")}.`);
const { BENCH_RUNS } = process.env;
if (BENCH_RUNS !== undefined && !/^[1-9]\d*$/.test(BENCH_RUNS))
  refuse(`Invalid BENCH_RUNS "${BENCH_RUNS}"; expected an integer from 1.`);
let base;
try {
  base = prepareBase(root);
} catch (error) {
  refuse(error.message);
}

console.log(`Node ${process.version}, ratios to ${base.name} with their 90 % intervals, at most ${RATIO_MAX}`);
const named = { within: [], undecided: [], above: [] };
for (const name of names)
  for (const series of LOADS[name]) {
    const pairsMax = Number(BENCH_RUNS ?? series.pairsMax);
    const results = await measureSeries({ ...series, pairsMax }, [root, base.folder]).catch((error) =>
      refuse(`Cannot measure ${name}. ${error.message}`),
    );
    for (const { label, verdict, text } of results) {
      console.log(`${MARKS[verdict]} ${name.padEnd(15)} ${text}`);
      named[verdict].push(`${name} (${label})`);
    }
  }
if (named.undecided.length > 0)
  console.log(
    `Too close to the limit to decide: ${named.undecided.join(", ")}. A larger BENCH_RUNS measures more pairs.`,
  );
if (named.above.length > 0) {
  console.log(`Above the limit: ${named.above.join(", ")}.`);
  process.exitCode = 1;
}
