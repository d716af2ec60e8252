import { expect, it } from "vitest";
import { consoleReport } from "../../../src/output/console/console-report.ts";
import { defineProgram, defineScenario, runScenario } from "../../../src/index.ts";
import { registerWorkload } from "../../../src/catalog/register.ts";

const silent = defineProgram("silent", () => {});

function runOf(change: object) {
  return runScenario(
    defineScenario({ name: "empty", nodes: [{ program: silent, count: 2 }], duration: "2s", ...change }),
    { seed: "1" },
  );
}

it("is not green where all rules are asked for and none judges anything", async () => {
  const { result } = await runOf({ checks: "all" });
  expect(result).toMatchObject({ outcome: "inconclusive", exitCode: 3 });
  expect(result.unproven).toEqual([expect.stringContaining("None of the rules")]);
  expect(consoleReport({ result })).toContain("None of the rules");
});

it("says that nothing was judged where no rule is asked for", async () => {
  const { result } = await runOf({});
  expect(result).toMatchObject({ outcome: "holds", exitCode: 0 });
  expect(consoleReport({ result })).toContain("Nothing was checked");
});

it("is not green where a workload makes no operation", async () => {
  registerWorkload({ name: "idlers", program: silent });
  const { result } = await runOf({ workload: [{ kind: "idlers", clients: 2 }] });
  expect(result).toMatchObject({ outcome: "inconclusive", exitCode: 3 });
  expect(result.unproven).toEqual(['The workload "idlers" (c1 … c2) made no operation.']);
});
