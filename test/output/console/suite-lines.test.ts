import { describe, expect, it } from "vitest";
import { formatIncidents } from "../../../src/output/console/incident-lines.ts";
import { adviseOnUpdate, suiteReport } from "../../../src/output/console/suite-lines.ts";
import type { SuiteIncident } from "../../../src/report/suite/suite-model.ts";
import { measureByWork } from "../../../src/results/metrics.ts";
import { compareCosts } from "../../../src/suite/compare.ts";
import { adviseOnIds, describeCost, formatAmount } from "../../../src/suite/incidents/row-words.ts";
import { createRange } from "../../../src/suite/ranges.ts";
import { listShownDifferences, type Cost, type SuiteResult } from "../../../src/suite/suite.ts";
import type { EndedSuite } from "../../../src/suite/tests.ts";
import { formatRounded } from "../../../src/text/words.ts";

const createRow = (title: string, change: Partial<SuiteIncident> = {}): SuiteIncident => ({
  title,
  target: "",
  state: "failed",
  verdictText: "failed",
  reason: undefined,
  metrics: {},
  run: { seed: "1", command: "faultline run shop.yaml --seed 1", report: "timeline.html" },
  ...change,
});

describe("a table", () => {
  it("has the whole reason of a row, however long its path is", () => {
    const reason = `POST /users/u${crypto.randomUUID()} got 403: ${"x".repeat(200)}; expected 201`;
    const lines = formatIncidents({ rows: [createRow("db is down", { reason })], notes: [] });
    expect(lines.join("\n")).toMatch(/u[\da-f]{8}… got 403: x{200}; expected 201/);
  });

  it("leaves out a column that is 0 in all rows, and says so", () => {
    const rows = ["1 s", "0 s"].map((downtime) => createRow("a", { metrics: { downtime, recovery: "0 s" } }));
    const lines = formatIncidents({ rows, notes: [] });
    expect(lines.filter((line) => line.includes("recovery"))).toEqual(["  No row has more than 0 for recovery."]);
    expect(lines).toContainEqual(expect.stringMatching(/^ +incident +verdict +downtime +seed$/));
  });

  it.each([1, 4, 7, 12])("fits %i metrics into 120 columns, and loses no figure", (count) => {
    const names = Array.from({ length: count }, (_, i) => `time with metric ${i}`);
    const rows = [1, 2].map((row) =>
      createRow("the leader of n is isolated for 11.3 s while its clock goes back by an hour", {
        verdictText: "known failure at 2 of 2 timings",
        metrics: Object.fromEntries(names.map((name, i) => [name, `${row}${i}.5 s`])),
        run: { seed: `incident.${"long-".repeat(9)}.${row}`, command: "", report: undefined },
      }),
    );
    const lines = formatIncidents({ rows, notes: [] });
    expect(lines.filter(({ length }) => length > 120)).toEqual([]);
    const text = lines.join(" ").replace(/ +/g, " ");
    for (const cell of rows.flatMap(({ metrics }) => Object.values(metrics))) expect(text).toContain(` ${cell}`);
    expect(text).toMatch(/ row\.[a-f\d]{5}\.2 /);
  });

  it.each([3_245_000, 3_249_999, 3_250_001, 3_351_000, 2_149_000, 996_000])(
    "prints %i µs as its reason and its accepted value do",
    (time) => {
      expect(formatAmount(time, "us")).toBe(formatRounded(time));
      expect(formatAmount(createRange([time], "us").most, "us")).toBe(formatRounded(time));
    },
  );

  it("lists what it has measured only on request", () => {
    const table = { rows: [], notes: ["Measured.", "Act."], measured: ["Measured."] };
    expect(formatIncidents(table)).toEqual(["  Act."]);
    expect(formatIncidents(table, { listsMeasured: true })).toEqual(["  Measured.", "  Act."]);
  });

  it("asks for ids only if a timing that passed has counted nothing", () => {
    expect(adviseOnIds([{ verdict: "failed", workCounts: [] }])).toEqual([]);
    expect(adviseOnIds([{ verdict: "passed", workCounts: [] }])).toEqual([expect.stringContaining("not counted")]);
  });

  it("says that a client gave up", () => {
    const wait = measureByWork("us", [["GET /prices", { value: 9_900_000, hasGivenUp: true }]]);
    expect(describeCost({ metrics: { wait } })).toEqual({
      "longest extra wait": "9.9 s, gave up",
      affected: "GET /prices",
    });
  });
});

it("says that an update has left out the inconclusive rows", () => {
  const advise = (...verdicts: string[]) =>
    adviseOnUpdate({
      accepted: "a.accepted",
      update: "written",
      rows: verdicts.map((verdict) => ({ verdict })),
    } as unknown as SuiteResult);
  expect(advise("passed", "failed")).toEqual(["Wrote a.accepted. Commit it."]);
  expect(advise("passed", "inconclusive")[1]).toMatch(/^Not accepted: 1 inconclusive row\./);
});

describe("the message of a regression", () => {
  it("has everyday words, whole requests and no gains", () => {
    const createCost = (unserved: number, wait: number, leaderless: number): Cost => ({
      fails: [],
      metrics: {
        unserved: createRange([unserved], "requests"),
        wait: createRange([wait], "us"),
        "no-writer": createRange([leaderless], "us"),
      },
    });
    const definitions = new Map([["no-writer", { unit: "us", title: "Time without a leader" } as const]]);
    const margins = { own: {}, requestRate: 1 };
    const comparison = compareCosts(createCost(6.5, 5e6, 1e6), createCost(59, 1e6, 4e6), margins, { definitions });
    expect(comparison.gains).toEqual(["longest extra wait 5 s → 1 s (−80%)"]);
    expect(listShownDifferences(comparison)).toEqual([
      "time without a leader 1 s → 4 s (+300%)",
      "failed requests 7 → 59 (+808%)",
    ]);
  });

  it("shows the typical values of a gain if the highest one has hardly moved", () => {
    const createCost = (...seconds: number[]): Cost => ({
      fails: [],
      metrics: {
        downtime: createRange(
          seconds.map((value) => value * 1e6),
          "us",
        ),
      },
    });
    const findGains = (now: Cost) => compareCosts(createCost(5, 5, 5, 5), now, { own: {}, requestRate: 1 }).gains;
    expect(findGains(createCost(0, 0, 0, 4.97))).toEqual([
      expect.stringMatching(/^downtime 5 s → .* at a typical timing$/),
    ]);
    expect(findGains(createCost(0, 0, 0, 2))).toEqual(["downtime 5 s → 2 s (−60%)"]);
  });

  it("keeps its conclusion and its commands in 15 lines, among many costs, changed lines and rows", () => {
    const many = (text: string): string[] => Array.from({ length: 12 }, (_, i) => `${text} ${i}`);
    const hunk = { file: "api.js", line: 3, lines: many("code").map((text) => ({ sign: "+" as const, text })) };
    const blame = {
      base: "main",
      status: "proven",
      hunks: [hunk],
      hunkCount: 2,
      uses: [],
      conclusion: "Proven.",
    } as const;
    const change = {
      title: "shop › db is down got worse",
      details: many("cost"),
      cause: { rank: 0, others: many("row"), blame },
    };
    const result = { scenario: "shop", path: "shop.yaml", rows: [], doubts: [], checked: [], exitCode: 1 };
    const table = { rows: [createRow("db is down", { change })], notes: [], summary: "13 worse" };
    const [message = ""] = suiteReport({ result, table, explained: [] } as unknown as EndedSuite).split("\n\n");
    expect(message.split("\n")).toHaveLength(15);
    expect(message).toMatch(
      /cost 2[^]*caused by api.js:3[^]*Proven.\n.*12 more rows got worse.*\n {2}replay .*\n {2}report /,
    );
  });
});
