import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { formatAllAnnotations, formatJobSummary } from "../../src/output/github.ts";
import { formatAnnotation } from "../../src/output/github-text.ts";
import { fromRun } from "../../src/output/results/from-run.ts";
import type { TestResult } from "../../src/output/results/test-result.ts";
import { brokenResult, passed } from "./results.ts";
import { withSlashes } from "../../src/text/paths.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-github-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});
const path = join(folder, "bullies.yaml");
writeFileSync(
  path,
  "name: bullies\nfaults:\n  - kind: crash\n  - id: cut\n    kind: partition\nexpect:\n  - node: n1\n",
);

const violated = "one-bully";

describe("the github reporter", () => {
  it("annotates the line of the scenario that asks for what failed", async () => {
    const result = await brokenResult(path);
    const scenario = { ...(result.scenario as object), faults: [{ kind: "crash" }, { id: "cut" }] };
    const faults = result.faults.map((fault) => ({ ...fault, touched: 0 }));
    const expects = [{ text: "n1 leads", held: false, at: 1_000_000, reason: "n2 did" }];
    const tests = [fromRun({ result: { ...result, scenario, faults, expects } })];
    const lines = formatAllAnnotations(tests, folder).trimEnd().split("\n");
    expect(
      lines.map((line) =>
        /^::error file=bullies\.yaml,line=(\d+),title=bullies%3A (.*?) \(seed 7\)::/.exec(line)?.slice(1),
      ),
    ).toEqual([
      ["1", violated],
      ["7", "expect n1 leads"],
      ["4", "fault cut touches something"],
    ]);
  });

  it("keeps the replay line of a text that GitHub would cut", () => {
    const line = formatAnnotation("error", {}, `Error: ${"x".repeat(14_000)}\nreplay faultline run a.yaml`);
    const message = decodeURIComponent(line.slice("::error ::".length).trimEnd());
    expect(message.length).toBeLessThanOrEqual(4_096);
    expect(message).toMatch(/^Error: x+\n…\nx+\nreplay faultline run a\.yaml$/);
  });

  it("puts a whole text on one line, with digest and replay line", async () => {
    const result = await brokenResult(withSlashes(path));
    const verdicts = result.verdicts.map((verdict) =>
      verdict.violation === undefined
        ? verdict
        : { ...verdict, violation: { ...verdict.violation, message: "100 %\r\n::error::x" } },
    );
    const tests = [fromRun({ result: { ...result, verdicts } })];
    const text = formatAllAnnotations(tests, folder);
    expect(text.match(/^::/gm)).toHaveLength(1);
    expect(text).toContain("::100 %25%0D%0A::error::x%0A");
    expect(text).toContain(`%0Adigest ${result.digest}%0Areplay faultline run ${withSlashes(path)} --seed 7\n`);
  });

  it("writes a table for the page of the job, in which no text can break a row", async () => {
    const result = await brokenResult(path);
    const verdicts = result.verdicts.map((verdict) =>
      verdict.violation === undefined
        ? verdict
        : { ...verdict, violation: { ...verdict.violation, message: "a | b\n<img> *c*" } },
    );
    const tests = [fromRun({ result: { ...result, verdicts } }), fromRun({ result: passed(result) })];
    const page = formatJobSummary({ tests, planned: 3 });
    expect(page).toContain("## Faultline: 1 of 3 runs passed\n\n1 did not run.\n");
    expect(page).toContain(`| bullies | 7 | ${violated} | a \\| b &lt;img&gt; \\*c\\* | <code>faultline run `);
  });

  it("says in its tenth annotation how many GitHub leaves out", async () => {
    const test = fromRun({ result: await brokenResult(path) });
    const annotate = (count: number) =>
      formatAllAnnotations(
        Array.from({ length: count }, () => test),
        folder,
      )
        .trimEnd()
        .split("\n");
    expect(annotate(10)).toHaveLength(10);
    expect(annotate(12)).toHaveLength(13);
    expect(annotate(12)[9]).toMatch(/^::error title=3 more failures::.*has all 12\.$/);
  });

  it("annotates nothing when all is well", async () => {
    const tests = [fromRun({ result: passed(await brokenResult(path)) })];
    expect(formatAllAnnotations(tests, folder)).toBe("");
    expect(formatJobSummary({ tests, planned: 1 })).toBe("## Faultline: 1 of 1 runs passed\n\n");
  });

  it("names the line of the program whose error it was", async () => {
    const broken = await brokenResult(path);
    const [verdict] = broken.verdicts.filter(({ violation }) => violation !== undefined);
    const { record } = verdict!.violation!;
    const error = { node: "n1", time: 1, record, message: "x", isRejection: false, count: 1 };
    const tests = [
      fromRun({
        result: { ...broken, errors: [{ ...error, place: "src/shop.ts:12:7", stack: ["at src/shop.ts:12:7"] }] },
      }),
    ];
    expect(formatAllAnnotations(tests, ".")).toContain("::error file=src/shop.ts,line=12,title=bullies%3A ");
  });

  it("names a file without a line when the scenario is code", async () => {
    const tests = [fromRun({ result: await brokenResult("scenarios/bullies.ts") })];
    expect(formatAllAnnotations(tests, ".")).toMatch(/^::error file=scenarios\/bullies\.ts,title=/);
  });
});

describe("the summary of a job", () => {
  async function createSuite(rowCount: number, scenario = "shop"): Promise<TestResult> {
    const rows = Array.from({ length: rowCount }, (_, i) => {
      const state = i === rowCount - 1 ? ("failed" as const) : ("passed" as const);
      return {
        title: `row ${i}`,
        target: "",
        state,
        verdictText: state,
        reason: "x".repeat(100),
        metrics: {},
        run: undefined,
      };
    });
    const incidents = { table: { rows, summary: "1 failed", notes: [] }, advice: [] };
    return { ...fromRun({ result: await brokenResult() }), kind: "suite", scenario, incidents };
  }

  it("keeps the rows that fail when it shortens a table", async () => {
    const page = formatJobSummary({ tests: [await createSuite(5_000)], planned: 1 });
    expect(page.match(/^\| row /gm)).toHaveLength(200);
    expect(page).toContain("| row 4999 | failed");
    expect(page).toContain("Not shown: 4,800 more rows.");
  });

  it("leaves out whole tables to stay within GitHub's limit", async () => {
    const suite = await createSuite(200);
    const page = formatJobSummary({ tests: Array.from({ length: 100 }, () => suite), planned: 100 });
    expect(Buffer.byteLength(page)).toBeLessThan(600_000);
    expect(page).toMatch(/<\/details>\n\nNot shown, because GitHub limits the size of a summary: \d+ sections\.\n\n$/);
  });

  it("shows a name as it is, and not struck through or as a formula", async () => {
    const page = formatJobSummary({ tests: [await createSuite(1, "~~a_b~~ $x$")], planned: 1 });
    expect(page).toContain("<summary>~~a_b~~ $x$: 1 failed</summary>");
    expect(page).toContain(String.raw`| incident of \~\~a\_b\~\~ <span>$</span>x<span>$</span> |`);
  });
});
