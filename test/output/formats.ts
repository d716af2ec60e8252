// The reporters that read test results, on the results of commands.
import { buildPage } from "../../src/output/html.ts";
import { formatJunit } from "../../src/output/junit.ts";
import type { ReportedSweep } from "../../src/output/console/sweep-report.ts";
import { fromSweep } from "../../src/output/results/from-sweep.ts";
import type { SweepResult } from "../../src/search/sweep/result.ts";

export function sweepJunit(sweep: ReportedSweep): string {
  return formatJunit(fromSweep(sweep).tests);
}

export function buildSweepPage(result: SweepResult, more: Partial<ReportedSweep> = {}) {
  const results = fromSweep({ result, exitCode: 0, startedAt: "", ...more });
  return buildPage({ ...results, planned: results.tests.length }, ".");
}
