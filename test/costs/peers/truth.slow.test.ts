// What Faultline says of generated clusters, against their truth. For the figures of a new set:
//
//   CLUSTER_SET=any-text npx vitest run test/costs/peers/truth
import seedrandom from "seedrandom";
import { expect, it } from "vitest";
import { draw } from "./generate.mjs";
import { agrees, isDowntimeRight, openCluster, sumScores, type ScoredTiming } from "./score.ts";

/** Runs some rows of each form, at random timings. A form with a mistake gets the rows that cut its leader off. */
async function score(set: string, { forms, rows }: { forms: number; rows: number }) {
  const timings: Omit<ScoredTiming, "trial" | "chart">[] = [];
  for (let index = 0; index < forms; index++) {
    const form = draw(set, index);
    const random = seedrandom(`${set}/${index}/rows`);
    const { names, play } = await openCluster(form);
    const fitting = names.filter(
      (name) => form["MISTAKE"] === undefined || /leader of n (is isolated|is in|can|is cut)/.test(name),
    );
    const shuffled = fitting.map((name) => ({ name, place: random() })).sort((a, b) => a.place - b.place);
    for (const { name } of shuffled.slice(0, rows)) {
      const { trial: _, chart: __, ...timing } = await play(name, 1 + Math.floor(8 * random()));
      timings.push(timing);
    }
  }
  const isOdd = ({ form, verdict, measured, truth }: (typeof timings)[number]): boolean =>
    (form["MISTAKE"] === undefined ? verdict !== "passed" : !agrees(measured.overlap, truth.overlap)) ||
    !isDowntimeRight({ measured, truth }) ||
    (form["ELECTION"] !== "quorum" && !agrees(measured.failover, truth.failover));
  const odd = timings.filter(isOdd).map((timing) => JSON.stringify(timing).replace(/(\.\d\d)\d+/g, "$1"));
  return { ...sumScores(timings), odd: odd.join("\n") };
}

it("measures a sample of clusters rightly", async () => {
  const { downtime, failover, overlapsReported, falseFailures, falseWarnings, odd } = await score("gate", {
    forms: 3,
    rows: 3,
  });
  expect(downtime.count, odd).toBeGreaterThanOrEqual(downtime.of - 1);
  expect(failover.count, odd).toBeGreaterThanOrEqual(failover.of - 1);
  expect(overlapsReported.of).toBeGreaterThan(0);
  expect(overlapsReported.count, odd).toBe(overlapsReported.of);
  expect(falseFailures.count + falseWarnings.count, odd).toBe(0);
});

it("is right in nine of ten timings", { timeout: 3_600_000 }, async () => {
  const { odd, ...scores } = await score(process.env["CLUSTER_SET"] ?? "third", { forms: 21, rows: 7 });
  console.log(`${odd}\n${JSON.stringify(scores)}`);
  const share = ({ count, of }: { count: number; of: number }): number => count / of;
  expect(share(scores.downtime)).toBeGreaterThanOrEqual(0.9);
  expect(share(scores.failover)).toBeGreaterThanOrEqual(0.9);
  expect(scores.overlapsReported.of).toBeGreaterThanOrEqual(20);
  expect(share(scores.overlapsReported)).toBeGreaterThanOrEqual(0.9);
  expect(share(scores.overlapsRight)).toBeGreaterThanOrEqual(0.75);
  expect(scores.falseFailures.count).toBe(0);
  expect(share(scores.falseWarnings)).toBeLessThanOrEqual(1 / 50);
});
