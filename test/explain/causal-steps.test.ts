import { stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import { consoleReport } from "../../src/output/console/console-report.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { bullies } from "../results/why/planted-programs.ts";

describe("the console's report of a violation", () => {
  it("says under it which fault, which missing message and which timer led to it", async () => {
    const { result, trace } = await runScenario(bullies, { seed: "1", keepTrace: true });
    const faults = result.faults.map((fault) => ({ ...fault, isNeeded: true }));
    expect(consoleReport({ result, trace })).toMatch(/Context, not shown to be a cause[^]*fault cut/);
    const lines = stripVTControlCharacters(consoleReport({ result: { ...result, faults }, trace })).split("\n");
    expect(lines.filter((line) => /^ {2}\d {2}/.test(line))).toEqual([
      "  1  2.000 s  fault cut (partition): the failure needs this fault, and it was still active.",
      expect.stringMatching(
        /^ {2}2 {2}2\.\d{3} s {2}n2 misses bully\.alive from n1: the fault "cut" dropped it, the last of \d lost messages/,
      ),
      expect.stringMatching(/^ {2}3 {2}2\.\d{3} s {2}n2 timer beat: n2 acted because this timer fired\.$/),
    ]);
  });

  it("says nothing of it where no records were kept", async () => {
    const { result } = await runScenario(bullies, { seed: "1" });
    const text = stripVTControlCharacters(consoleReport({ result }));
    expect(text).toContain("  one-bully failed  t=");
    expect(text).not.toContain("because");
  });
});
