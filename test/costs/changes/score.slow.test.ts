// Counts the misses and the false alarms of the comparison, on timings that `record.mjs` has recorded. A change of the rule that makes
// either count worse fails here. Judge a new rule by a set that you have not seen before.
import { expect, it } from "vitest";
import { readRecording, scoreRecording } from "./score.ts";

it("finds longer outages, and passes harmless changes, in rows with a single length", () => {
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

it("does the same in rows whose length varies", () => {
  const recording = readRecording(new URL("ranges.jsonl", import.meta.url));
  const { harmless, longerByHalf, doubled, fourfold } = scoreRecording(recording);
  expect(harmless).toEqual({ red: 1, of: 66, rows: 900 });
  expect(longerByHalf).toEqual({ red: 15, of: 15 });
  expect(doubled).toEqual({ red: 24, of: 24 });
  expect(fourfold).toEqual({ red: 33, of: 33 });
  // A longer fault hides some of a setting's effect from the log's measure too. So this counts every doubled setting.
  const byFactor = recording.map((row) => ({ ...row, truth: 100 * row.factor }));
  expect(scoreRecording(byFactor).doubled).toEqual({ red: 31, of: 33 });
});
