import { readFileSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import { consoleReport } from "../../../src/output/console/console-report.ts";
import { nameFailedRules } from "../../../src/output/console/fingerprint-words.ts";
import type { RunResult } from "../../../src/results/result.ts";
import type { Verdict } from "../../../src/results/verdict.ts";
import { syntheticRun } from "../../report/synthetic.ts";

const { result, trace } = syntheticRun({ isFailing: true, seconds: 15 });
const violation = result.verdicts.find((verdict) => verdict.violation !== undefined)?.violation;
const text = (reportPath: string | undefined, change = {}): string =>
  consoleReport({ result: { ...result, ...change }, trace, reportPath, isVerbose: true });

it("links each violation to its moment and record in the written page", () => {
  expect(violation).toBeDefined();
  const place = `#t=${String(violation?.time)}&sel=e${String(violation?.record)}`;
  expect(text("reports/x/timeline.html")).toContain(`\n  see reports/x/timeline.html${place}\n`);
});

it("links an expected step that did not happen to the end of its window", () => {
  const expects = [
    { text: "n3 leads", held: true, at: 11_000_000 },
    { text: "n4 leads", held: false, at: 12_000_000, reason: "n3 does" },
  ];
  const lines = text("x/timeline.html", { expects }).split("\n");
  const at = lines.findIndex((line) => line.includes("n4 leads"));
  expect(lines[at + 1]).toBe("  see x/timeline.html#t=12000000");
  expect(lines.filter((line) => line.includes("#t=11000000"))).toEqual([]);
});

it.each([undefined, "reports/x"])("has no link where no page was written (%s)", (reportPath) => {
  expect(text(reportPath)).not.toContain("  see ");
});

const readSample = (name: string): RunResult =>
  JSON.parse(readFileSync(`reports/samples/${name}/result.json`, "utf8")) as RunResult;
const print = (shown: RunResult, isVerbose = false): string =>
  stripVTControlCharacters(consoleReport({ result: shown, reportPath: "r/timeline.html", isVerbose })).trimEnd();

describe("a failure", () => {
  it.each(["etcd-lost-write", "lock-twice", "one-worker", "postgres-repeatable-read", "promoted-at-once", "restarted"])(
    "is told once, in 30 lines: %s",
    (name) => {
      const sample = readSample(name);
      const printed = print(sample);
      expect(printed.split("\n").length).toBeLessThanOrEqual(30);
      expect(printed.match(/^ *[✗✓]/gm)).toEqual(["✗"]);
      expect(printed.match(/ t=/g)).toHaveLength(1);
      for (const step of sample.clusterExplanation?.steps ?? []) expect(printed).toContain(step.text);
      for (const line of sample.story) expect(print(sample, true)).toContain(line.text);
    },
  );

  it("keeps its bad step and its commands among very many steps, notes and lines of a message", () => {
    const sample = readSample("restarted");
    const { rows } = sample.explanation!;
    const routine = rows.find(({ number, isBad }) => number !== undefined && !isBad)!;
    const printed = print({
      ...sample,
      unproven: Array<string>(40).fill("a doubt"),
      verdicts: sample.verdicts.map((verdict) =>
        verdict.violation ? { ...verdict, violation: { ...verdict.violation, message: "long\n".repeat(50) } } : verdict,
      ),
      explanation: { ...sample.explanation!, rows: [...rows, ...Array.from({ length: 60 }, () => ({ ...routine }))] },
    });
    expect(printed.split("\n")).toHaveLength(30);
    expect(printed).toMatch(
      /fault: api1 is restarted[^]*\n> .*POST \/charges[^]*a doubt {2}\(39 more lines\)[^]*replay/,
    );
  });

  it("has the time of its bad step, which the rule noticed later", () => {
    const sample = readSample("etcd-lost-write");
    const { time } = sample.clusterExplanation!.steps.findLast(({ isBad }) => isBad)!;
    const seconds = `${(Math.floor(time / 1_000) / 1_000).toFixed(3)}s`;
    expect(sample.verdicts.find((verdict) => verdict.violation)?.violation?.time).toBeGreaterThan(time + 1_000);
    expect(print(sample, true)).toMatch(new RegExp(`t=${seconds}[^]*#t=${time}&[^]*--at ${seconds}`));
  });
});

describe("a pass", () => {
  const sample = readSample("split-2-3");
  const held = (checker: string, change: Partial<Verdict> = {}): Verdict => ({
    checker,
    invariant: "",
    rule: "",
    title: "",
    verdict: "holds",
    judged: 1,
    ...change,
  });
  const printPass = (verdicts: Verdict[], change: Partial<RunResult> = {}): string =>
    print({ ...sample, expects: [], verdicts: [held("no-failed-exit"), ...verdicts], ...change });

  it("has no ✗ for errors that were tolerated", () => {
    const printed = printPass([], { summary: [{ name: "POST /pay", value: "1 × 500", isGood: false }] });
    expect(printed).toContain("1 × 500");
    expect(printed).not.toContain("✗");
  });

  it("says what was checked", () => {
    expect(printPass([held("work-resumes")])).toContain("Checked only crashes and stopped work. Add rules");
    expect(printPass([held("finally")])).toContain("Checked: crashes and the final checks.\n");
  });

  it("does not count work that was not compared", () => {
    const unchecked = ["whether work resumes, because a fault lasts until the end"];
    expect(printPass([held("work-resumes", { unchecked }), held("work-stays-solo")])).toContain("only crashes.");
    expect(printPass([held("work-resumes")], { faults: [] })).toContain("only crashes.");
    expect(printPass([held("work-resumes", { verdict: "not-exercised", judged: 0 })])).toContain("only crashes.");
  });
});

it("names the rule of a fingerprint", () => {
  const sample = readSample("promoted-at-once");
  const { invariant } = sample.verdicts.find(({ checker }) => checker === "single-primary")!;
  expect(nameFailedRules(`it fails as ${invariant}:point:delivered, and so on`, sample)).toBe(
    "it fails the rule single-primary, and so on",
  );
  expect(nameFailedRules("it fails as never a=b:overdue", sample)).toBe("it fails the rule never a=b");
});
