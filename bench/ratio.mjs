// Decides from noisy pairs whether a ratio is within its limit.

/** Student's t for a two-sided 90 % interval, by the number of pairs. A number between two rows takes the wider interval. */
const T_BY_PAIRS = [
  [2, 6.31],
  [4, 2.35],
  [6, 2.02],
  [8, 1.89],
  [12, 1.8],
  [24, 1.71],
];

/**
 * The geometric mean of the ratios, and its 90 % confidence interval.
 *
 * @param {number[]} ratios  One for each pair; at least one.
 * @param {number} limit
 * @returns `verdict` is "within" or "above" if the whole interval is on that side of the limit, and otherwise "undecided".
 */
export function judgeRatios(ratios, limit) {
  const count = ratios.length;
  const logs = ratios.map(Math.log);
  const mean = logs.reduce((sum, log) => sum + log, 0) / count;
  const squares = logs.reduce((sum, log) => sum + (log - mean) ** 2, 0);

  const t = T_BY_PAIRS.findLast(([pairs]) => pairs <= count)?.[1];
  const margin = t === undefined ? Infinity : t * Math.sqrt(squares / (count - 1) / count);
  const low = Math.exp(mean - margin);
  const high = Math.exp(mean + margin);
  let verdict = "undecided";
  if (high <= limit) verdict = "within";
  else if (low > limit) verdict = "above";
  return { ratio: Math.exp(mean), low, high, verdict };
}

/**
 * Whether a series of pairs may end. Only "within" ends it early. "Above" is thus tested once, on all pairs, because each further
 * look would be a further chance of a false alarm. The count is even, so that each side has run first equally often.
 *
 * @param {number[][]} figures  For each figure, such as CPU time, the ratios of all pairs so far.
 * @param {{ limit: number, pairsMin: number, pairsMax: number }} options
 */
export function hasEnoughPairs(figures, { limit, pairsMin, pairsMax }) {
  const count = figures[0].length;
  if (count >= pairsMax) return true;
  if (count < pairsMin || count % 2 === 1) return false;
  return figures.every((ratios) => judgeRatios(ratios, limit).verdict === "within");
}
