export function judgeRatios(
  ratios: readonly number[],
  limit: number,
): { ratio: number; low: number; high: number; verdict: "within" | "undecided" | "above" };

export function hasEnoughPairs(
  figures: readonly (readonly number[])[],
  options: { limit: number; pairsMin: number; pairsMax: number },
): boolean;
