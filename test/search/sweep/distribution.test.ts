import * as fc from "fast-check";
import { expect, it } from "vitest";
import { formatCsv } from "../../../src/output/csv.ts";
import { renderSuite } from "../../../src/report/suite/suite-page.ts";
import { judgeRow } from "../../../src/suite/judge-row.ts";
import { formatAccepted, parseAccepted } from "../../../src/suite/accepted-file.ts";
import type { Accepted, RowResult } from "../../../src/suite/suite.ts";
import { addDistributions, createDistribution, findQuantile } from "../../../src/search/sweep/distribution.ts";
import { SAMPLES_MAX, type Distributions } from "../../../src/search/sweep/distribution.ts";
import { createSweepResult, type SweepResult } from "../../../src/search/sweep/result.ts";
import { EMPTY_STATISTICS } from "../../../src/search/sweep/statistics.ts";
import { buildSweepPage } from "../../output/formats.ts";

function toRun(ms: number, place: number, more = {}) {
  const facts = { place, isFailed: false, title: "Failover", order: 0 };
  return { failover: createDistribution({ value: ms * 1_000, unit: "us", ...more }, facts) };
}
const sum = (runs: Distributions[]) => runs.reduce((all, run) => addDistributions(all, run), {});

/** A sweep with one variant for each value, whose runs have these distributions. */
function sweepOf(values: string[], seeds: number, metricsOf: (index: number) => Distributions) {
  const scenarios = values.map((value, i) => {
    const variant = { name: `x=${value}`, of: "base", settings: [{ name: "x", value }] };
    return { name: `base-${i}`, path: "base.yaml", hash: "", variant };
  });
  const tallies = values.map((_, i) => ({ ...EMPTY_STATISTICS, runs: seeds, metrics: metricsOf(i) }));
  const plan = { scenarios, seeds: `1..${seeds}`, plans: "scenario" } as const;
  return createSweepResult(plan, [{ tallies, failures: [] }], { spans: [{ from: 0, to: seeds * values.length }] });
}

function pageOf(result: SweepResult) {
  return renderSuite(buildSweepPage(result));
}

it("has the exact median, 95th percentile and worst run of a small sweep", () => {
  const { rows } = sweepOf(["a"], 100, () => sum(Array.from({ length: 100 }, (_, i) => toRun(100 - i, i))));
  expect(rows![0]!.metrics.failover).toEqual({
    unit: "us",
    median: { value: 50_000, seed: "51" },
    p95: { value: 95_000, seed: "6" },
    worst: { value: 100_000, seed: "1" },
    never: 0,
    none: 0,
  });
});

it("counts the runs whose event never came, and those with nothing to measure", () => {
  const runs = [toRun(1, 0), toRun(2, 1), toRun(3, 2, { isOpen: true }), toRun(9, 3), toRun(0, 4, { isIdle: true })];
  const { median, worst, never, none } = sweepOf(["a"], 6, () => sum(runs)).rows![0]!.metrics.failover!;
  expect({ never, none }).toEqual({ never: 1, none: 2 });
  expect(median).toEqual({ value: 2_000, seed: "2" });
  expect(worst).toEqual({ value: 9_000, seed: "4", isOpen: true });
});

it("is bounded, rounds only up, and is the same however the runs are cut into shards", async () => {
  const values = fc.array(fc.integer({ min: 0, max: 5_000 }), { minLength: 300, maxLength: 400 });
  await fc.assert(
    fc.property(values, fc.nat(300), (times, cut) => {
      const runs = times.map((ms, place) => toRun(ms, place));
      const whole = sum(runs);
      expect(addDistributions(sum(runs.slice(cut).reverse()), sum(runs.slice(0, cut)))).toEqual(whole);
      expect(whole.failover!.samples.length).toBeLessThanOrEqual(SAMPLES_MAX);
      const exact = times.toSorted((a, b) => a - b)[Math.ceil(times.length / 2) - 1]! * 1_000;
      const { value } = findQuantile(whole.failover!, 0.5)!;
      expect(value).toBeGreaterThanOrEqual(exact);
      expect(value).toBeLessThanOrEqual(exact * 1.07);
      expect(findQuantile(whole.failover!, 1)!.value).toBe(Math.max(...times) * 1_000);
    }),
    { numRuns: 5 },
  );
});

it("keeps the page of a matrix small", () => {
  const spread = sum(Array.from({ length: 500 }, (_, i) => toRun(i, i)));
  expect(pageOf(sweepOf(["a", "b", "c", "d", "e"], 20_000, () => spread)).length).toBeLessThan(120_000);
});

it("keeps values text in the page and in a spreadsheet", () => {
  const values = ["<img src=x>", "=1+1", "-3s", "007", 'a,"b"', "-200", "300ms"];
  const result = sweepOf(values, 1, (i) => toRun(5, i));
  expect(pageOf(result)).not.toContain("<img");
  expect(pageOf(result)).toContain("&lt;img src=x&gt;");
  const [head, ...lines] = formatCsv(result).trimEnd().split("\r\n");
  expect(head).toMatch(/^scenario,variant,x,runs,passed,failed,inconclusive,failover median \(ms\),/);
  expect(lines.map((line) => /^base,(?:x=[^,]*|".*?[^"]"""),(.*),1,1,0,0,5,5,5,1,0,0$/.exec(line)?.[1])).toEqual([
    "<img src=x>",
    "'=1+1",
    "'-3s",
    "'007",
    '"a,""b"""',
    "-200",
    "300ms",
  ]);
});

it("compares the metric of a component by default, and by its own margin if it has one", () => {
  const judge = (changes: number, own: Record<string, number>, accepted?: Accepted) => {
    const metrics = {
      downtime: { value: 1_000_000, unit: "us" },
      "leader-changes": { value: changes, unit: "count", measuredBy: "ha" },
    } as const;
    const timing = { verdict: "passed", seed: "1", metrics, failures: [], judged: [] } as const;
    const context = { accepted, margins: { own, requestRate: 0 }, isStrict: false, isUpdate: false };
    return judgeRow({ name: "row", title: "row", target: "", timings: 1 }, [timing], context);
  };
  const accept = ({ cost }: RowResult) => parseAccepted(formatAccepted(new Map([["row", cost!]])), "a.accepted");
  const plain = accept(judge(1, {}));
  expect(Object.keys(plain.get("row")!.metrics)).toEqual(["downtime", "leader-changes"]);
  expect(judge(3, {}, plain).change).toBe("same");
  expect(judge(9, {}, plain).change).toBe("worse");

  const margin = { "leader-changes": 1 };
  expect(judge(2, margin, accept(judge(1, margin))).change).toBe("same");
  expect(judge(3, margin, accept(judge(1, margin))).differences).toEqual(["leader-changes 1 → 3 (+200%)"]);
});
