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
