import { ScenarioError } from "../lab/scenario/problems.ts";

const SHARDS_MAX = 10_000;

/** The index counts from 1. @throws {ScenarioError} `SHARD` */
export function parseShard(shard = "1/1"): { readonly index: number; readonly of: number } {
  const [, index, of] = (/^([1-9]\d{0,4})\/([1-9]\d{0,4})$/.exec(shard) ?? []).map(Number);
  if (index === undefined || of === undefined || index > of || of > SHARDS_MAX)
    throw new ScenarioError({
      code: "SHARD",
      file: "--shard",
      message: "Invalid shard.",
      expected: `INDEX/COUNT, such as 2/4, with at most ${SHARDS_MAX} shards`,
      got: JSON.stringify(shard),
    });
  return { index, of };
}

/** `shard-2-of-4` */
export function nameShard(shard: string): string {
  return `shard-${shard.replace("/", "-of-")}`;
}

/** The tests of a whole command, and those that one shard runs. A test is a row of a suite, or any other scenario. */
export interface Split {
  readonly names: readonly string[];
  /** Indexes into `names`. */
  readonly chosen: readonly number[];
}

/**
 * Gives each test, from the heaviest, to the shard that has least so far. Tests of equal weight go to the shards in turn.
 *
 * @returns the shard of each test, from 1.
 */
export function assignShards(weights: readonly number[], count: number): number[] {
  const loads = Array.from({ length: Math.min(count, weights.length) }, () => 0);
  const shards = weights.map(() => 1);
  for (const [test, weight] of [...weights.entries()].sort(([, a], [, b]) => b - a)) {
    const lightest = loads.indexOf(Math.min(...loads));
    loads[lightest] = (loads[lightest] ?? 0) + weight;
    shards[test] = lightest + 1;
  }
  return shards;
}
