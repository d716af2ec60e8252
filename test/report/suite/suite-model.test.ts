import { globSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { incidentsHtml } from "../../../src/report/suite/incidents-html.ts";
import { sumCounts } from "../../../src/report/suite/suite-model.ts";
import { renderSuite } from "../../../src/report/suite/suite-page.ts";
import { groupLetter } from "../../../src/report/words.ts";
import type { WrittenFinding } from "../../../src/output/console/explore-findings.ts";
import type { Failure } from "../../../src/examine/failure/failure.ts";
import { countVerdicts, parseSweep, runsIn, type SweepResult } from "../../../src/search/sweep/result.ts";
import { EMPTY_STATISTICS } from "../../../src/search/sweep/statistics.ts";
import { listFacts } from "../../../src/output/page-facts.ts";
import { buildSweepPage } from "../../output/formats.ts";
import { plural } from "../../../src/text/words.ts";
import { brokenResult } from "../../output/results.ts";
import { groupFailures } from "../../../src/search/findings/groups.ts";

const failure = (place: number, fingerprint: string): Failure => ({
  place,
  seed: String((place % 1000) + 1),
  outcome: "violated",
  exitCode: 1,
  fingerprint,
  what: ["single-primary"],
  message: "Two nodes had write access.",
  time: 1,
  records: 100 + place,
  digest: "00",
});

/** A thousand seeds of two scenarios, of which the last hundred did not run. */
function swept(failures: readonly Failure[]): SweepResult {
  const scenario = (name: string): SweepResult["plan"]["scenarios"][0] => ({ name, path: `${name}.yaml`, hash: name });
  const tally = {
    ...EMPTY_STATISTICS,
    runs: 1000,
    checkers: {
      "single-primary": { judged: 5, holds: 998, violated: 2, inconclusive: 0, "not-exercised": 0 },
      "lock-mutex": { judged: 0, holds: 0, violated: 0, inconclusive: 0, "not-exercised": 1000 },
    },
    faults: { cut: { planned: 1000, started: 1000, touched: 0, touches: 0 } },
    probes: { "a leader was fenced": 7 },
  };
  return {
    schema: 1,
    kind: "sweep",
    tool: { name: "faultline", version: "0.1.0" },
    plan: { scenarios: [scenario("calm"), scenario("storm")], seeds: "1..1000", plans: "scenario" },
    total: 2000,
    spans: [{ from: 0, to: 1900 }],
    tallies: [EMPTY_STATISTICS, tally],
    failures,
    groups: groupFailures(failures),
  };
}

const command = (seed: number) => `faultline run storm.yaml --seed ${seed}`;

it("shows the backticks of a remedy as code, and leaves those of a program's error as text", () => {
  const model = buildSweepPage(swept([]));
  const row = {
    title: "redis fails over",
    target: "redis",
    state: "failed",
    verdictText: "failed",
    reason: "w threw Error: no table `<b>jobs</b>`",
    advice: ["Usual remedy: Connect again with `(error) => true`."],
    metrics: {},
    run: undefined,
  } as const;
  const scenario = { ...model.scenarios[0]!, incidents: { rows: [row], summary: "", notes: [] } };
  const html = incidentsHtml({ ...model, scenarios: [scenario] }, false);
  expect(html).toContain("<small>Usual remedy: Connect again with <code>(error) =&gt; true</code>.</small>");
  expect(html).toContain("<small>w threw Error: no table `&lt;b&gt;jobs&lt;/b&gt;`</small>");
});

describe("the page of a sweep", () => {
  const inert = { ...failure(1600, "c"), outcome: "inert-fault", exitCode: 5 } as const;
  const result = swept([failure(1000, "a"), failure(1001, "a"), failure(1500, "b"), inert]);
  const model = buildSweepPage(result);
  const [, storm] = model.scenarios;

  it("counts inconclusive runs apart from failures", () => {
    expect(storm?.counts).toEqual({ passed: 996, failed: 3, inconclusive: 1, warned: 0 });
    expect(model.failures.map(({ scenarios, count, run }) => [scenarios, count, run.command])).toEqual([
      [["storm"], 2, command(1)],
      [["storm"], 1, command(501)],
    ]);
    expect(model.notes).toMatchObject([{ verdict: "inconclusive", count: 1, run: { seed: "601" } }]);
  });

  it("has cells only for the runs that did not pass, above 100 seeds", () => {
    expect(storm?.cells.map(({ seed, verdict, failure }) => `${seed} ${failure ?? verdict}`)).toEqual([
      "1 0",
      "2 0",
      "501 1",
      "601 inconclusive",
    ]);
    expect(renderSuite(model)).toContain("996 passed</span></div>");
  });

  it("has a cell for each of a few seeds, also for those that did not run", () => {
    const plan = { ...result.plan, seeds: "1..3" };
    const few = { ...swept([{ ...failure(3, "a"), seed: "1" }]), plan, total: 6, spans: [{ from: 0, to: 5 }] };
    expect(buildSweepPage(few).scenarios[1]?.cells).toEqual([
      { seed: "1", command: command(1), verdict: "failed", failure: 0 },
      { seed: "2", command: command(2), verdict: "passed" },
      { seed: "3", command: command(3), verdict: "not-run" },
    ]);
  });

  it("gives a card and a cell the report of their own seed, when a longer run was shrunk", async () => {
    const run = { seed: "2", command: "faultline replay small-2", report: "small-2/timeline.html" };
    const files = { scenario: "small.yaml", folder: "small-2" };
    const shrunk = { run: { result: await brokenResult() }, files, faultsBefore: 4, isShrunk: true };
    const findings = [{ failure: failure(1001, "a"), ...shrunk } as WrittenFinding];
    const { failures, scenarios } = buildSweepPage(result, { findings });
    expect(result.groups[0]?.quickest).toBe("1");
    expect(failures[0]).toMatchObject({ run, count: 2, plan: { shrunkFrom: 4 } });
    expect(scenarios[1]?.cells.filter(({ report }) => report !== undefined)).toMatchObject([run]);
  });

  it("tells what was checked, and at the end what never happened", () => {
    expect(storm?.rules).toEqual([
      { name: "single-primary", text: "failed in 2 runs, checked 5 times in 1,000 runs", state: "failed" },
      { name: "lock-mutex", text: "nothing to check", state: "untested" },
    ]);
    expect(storm?.faults).toEqual([{ name: "cut", text: "no effect in 1,000 runs", state: "untested" }]);
    expect(storm?.coverage).toEqual([{ name: "a leader was fenced", text: "in 7 runs", state: "passed" }]);
  });
});

it("lists each recipe once, also one that only a stored search has", () => {
  const counts = { tactics: { cut: 1, "of 0.6.0": 2 }, tacticEffects: { cut: 1, pause: 0 } };
  const names = listFacts({ ...EMPTY_STATISTICS, ...counts }).coverage.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(["cut", "pause", "of 0.6.0"]));
  expect(names).toEqual([...new Set(names)]);
});

it.each(globSync("test/releases/*/sweeps/*/sweep.json"))("opens %s of an earlier release", (file) => {
  const result = parseSweep(readFileSync(file, "utf8"), file);
  const model = buildSweepPage(result);
  expect(sumCounts(model.scenarios)).toMatchObject(countVerdicts(result));
  expect(renderSuite(model)).toContain(`of ${plural(runsIn(result), "run")} failed</h1>`);
});

it("goes on with letters after Z", () => {
  expect([0, 25, 26, 27, 701, 702].map(groupLetter)).toEqual(["A", "Z", "AA", "AB", "ZZ", "AAA"]);
});
