// Counts the misses and the false alarms of the comparison, on timings that `record.mjs` has recorded. A change of the rule that makes
// either count worse fails here. Judge a new rule by a set that you have not seen before.
import { expect, it } from "vitest";
import { readRecording, scoreRecording } from "./score.ts";

it("finds longer outages, and passes harmless changes", () => {
  const score = scoreRecording(readRecording(new URL("timings.jsonl", import.meta.url)));
  console.log(JSON.stringify(score, undefined, 2));
  const { harmless, longerByHalf, doubled, fourfold } = score;
  expect(doubled.red / doubled.of).toBeGreaterThanOrEqual(0.8);
  expect({ harmless, longerByHalf, doubled, fourfold }).toMatchInlineSnapshot(`
    {
      "doubled": {
        "of": 33,
        "red": 33,
      },
      "fourfold": {
        "of": 33,
        "red": 33,
      },
      "harmless": {
        "of": 66,
        "red": 4,
        "rows": 900,
      },
      "longerByHalf": {
        "of": 26,
        "red": 25,
      },
    }
  `);
});
