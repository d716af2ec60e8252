import { collectRuleWarnings } from "../../src/results/warnings.ts";
import { describe, expect, it } from "vitest";
import { formatPage } from "../../src/output/html.ts";
import { fromRun } from "../../src/output/results/from-run.ts";
import { brokenResult, passed } from "./results.ts";

describe("the page of many runs", () => {
  it("has a cell a run, a card for each failure, and links from where it stands", async () => {
    const broken = await brokenResult();
    const calm = { ...passed(broken), scenarioName: "calm" };
    const tests = [
      fromRun({ result: broken, reportPath: "out/bullies-7/timeline.html" }),
      fromRun({ result: { ...broken, seed: "8" }, reportPath: "out/bullies-8/timeline.html" }),
      fromRun({ result: calm }),
    ];
    const page = formatPage({ tests, planned: 4 }, { folder: "out/pages" });
    expect(page).toContain("2 of 3 runs failed</h1>");
    expect(page).toContain("1 distinct failure · 2 scenarios · 1 of 4 planned runs did not run");
    expect([...page.matchAll(/ href="([^"]*)"/g)].map(([, href]) => href)).toEqual([
      "../bullies-7/timeline.html",
      "../bullies-7/timeline.html",
      "../bullies-8/timeline.html",
    ]);
    expect(page).toContain('title="Seed 8: failed, failure A"');
    const card = /<article[^]*<\/article>/.exec(page)?.[0].replace(/<[^>]*>/g, "");
    for (const text of [
      "2 runs",
      "Open seed 7",
      "faultline run scenarios/bullies.yaml --seed 7",
      "faultline shrink out/bullies-7",
    ])
      expect(card).toContain(text);
    expect(page).toContain("seeds 7, 8");
  });

  it("counts a fault without effect and a warning apart from failures", async () => {
    const fine = passed(await brokenResult());
    const fault = { id: "cut", kind: "partition", spec: {}, startedAt: 0, stoppedAt: 1, groups: [], roles: {} };
    const faults = [{ ...fault, touched: 0, optional: false }];
    const inert = fromRun({ result: { ...fine, outcome: "inert-fault", exitCode: 5, faults } });
    const verdicts = fine.verdicts.slice(0, 1).map((verdict) => ({ ...verdict, warnings: ["n1 was late"] }));
    const warned = fromRun({
      result: { ...fine, seed: "8", verdicts, warnings: collectRuleWarnings(verdicts, fine.nodes) },
    });
    const page = formatPage({ tests: [inert, warned], planned: 2 }, { folder: "." });
    expect(page).toContain("1 run passed, 1 inconclusive</h1>");
    expect(page).toMatch(/1 run inconclusive.*had no effect\.[^]*1 run with a warning.*n1 was late/);
    expect(page).not.toContain("<article");
  });

  it("quotes nothing of a run if it is bare", async () => {
    const result = await brokenResult();
    const verdicts = result.verdicts.map((verdict) =>
      verdict.violation ? { ...verdict, violation: { ...verdict.violation, message: "Alice paid twice" } } : verdict,
    );
    const render = (isBare: boolean): string => {
      const tests = [fromRun({ result: { ...result, verdicts } })];
      return formatPage({ tests, planned: 1 }, { folder: ".", isBare });
    };
    expect(render(false)).toContain("Alice");
    expect(render(true)).not.toMatch(/alice/i);
  });

  it("is a page also when nothing ran", () => {
    expect(formatPage({ tests: [], planned: 2 }, { folder: "." })).toContain(">Nothing ran</h1>");
  });
});
