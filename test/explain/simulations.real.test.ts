// How many simulations a command makes. V8 counts the calls of `runOnce`, so the product needs no counter of its own.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { run } from "../e2e/npm.ts";

interface Coverage {
  readonly result: { functions: { functionName: string; ranges: { count: number }[] }[] }[];
}

function countSimulations(args: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-simulations-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const coverage = join(folder, "coverage");
  const command = [process.execPath, "dist/cli/start.js", ...args, "--reports", folder];
  const { code } = run(".", command, { NODE_V8_COVERAGE: coverage });

  const counts = readdirSync(coverage)
    .flatMap((file) => (JSON.parse(readFileSync(join(coverage, file), "utf8")) as Coverage).result)
    .flatMap(({ functions }) => functions.filter(({ functionName }) => functionName === "runOnce"))
    .map(({ ranges }) => ranges[0]?.count);
  return { code, counts, folder };
}

it("passes a service that has lost locks with the run and its baseline, and its page adds only the run for the variables", () => {
  const { code, counts, folder } = countSimulations(["run", "test/explain/fixtures/paused-jobs.yaml", "--seed", "1"]);
  expect(code).toBe(0);
  expect(counts).toEqual([3]);
  expect(readFileSync(join(folder, "paused-jobs-1/origins.json"), "utf8")).toContain("tasks.mjs");
});

it("needs no further simulation for the long run, the printed lines, or the rules of a second process", () => {
  const { code, counts } = countSimulations([
    "run",
    "test/explain/fixtures/early-end.yaml",
    "--seed",
    "1",
    "--logs",
    "--verify",
  ]);
  expect(code).toBe(0);
  expect(counts).toHaveLength(2);
  expect(counts).toEqual(expect.arrayContaining([3, 1]));
});

it("judges and explains late writes with the run, its baseline, its variables and one run without faults", () => {
  const { code, counts, folder } = countSimulations(["run", "examples/billing/draft.yaml", "--seed", "1"]);
  expect(code).toBe(1);
  expect(counts).toEqual([4]);
  expect(JSON.parse(readFileSync(join(folder, "billing-draft-1/result.json"), "utf8"))).toMatchObject({
    faults: [{ kind: "partition", isNeeded: true }],
  });
});
