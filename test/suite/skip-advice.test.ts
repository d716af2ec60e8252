import { expect, it } from "vitest";
import { describeRow } from "../../src/suite/suite-table.ts";

const SKIP = 'If its clocks never jump that far, leave this row out: incidents: { skip: ["clock"] }';

function createRow(name: string, advice: string[], sameFailureAs?: string) {
  const worst = { verdict: "failed", seed: "1", advice };
  return { name, title: name, verdict: "failed", exitCode: 1, ran: 1, timings: 1, failed: 1, worst, sameFailureAs };
}

function advise(...rows: object[]) {
  return describeRow(rows.at(-1) as never, { scenario: "s", path: "s.yaml", flags: {}, rows } as never).advice;
}

it("offers to leave a row out only if no usual fault has the same failure", () => {
  const kill = createRow("kill", []);
  expect(advise(kill, createRow("clock", [SKIP]))).toEqual([SKIP]);
  expect(advise(kill, createRow("clock", ["Usual remedy: …", SKIP], "kill"))).toEqual(["Usual remedy: …"]);
  expect(advise(createRow("skew", [SKIP]), createRow("clock", [SKIP], "skew"))).toEqual([SKIP]);
});
