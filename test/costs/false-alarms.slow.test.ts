// Unchanged code with new seeds must not be worse than its own accepted results. Each generated program runs sixteen timings of each
// row, and each half of them is compared with the other.
import { expect, it } from "vitest";
import { loadSource } from "../../src/integrations/tests/scenario-source.ts";
import { formatAccepted, parseAccepted } from "../../src/suite/accepted-file.ts";
import { countNeededTimings, judgeRow } from "../../src/suite/judge-row.ts";
import { listNeverSeen } from "../../src/suite/ranges.ts";
import { updateCost } from "../../src/suite/row-cost.ts";
import { runRows } from "../../src/suite/run-rows.ts";
import { openSuite } from "../../src/suite/suite-run.ts";
import { longCount } from "../long-count.ts";
import { draw } from "./generate.mjs";

const TIMINGS = 8;

/** @returns for each of the two comparisons of a table, the differences of its red rows. */
async function compareHalves(index: number, only: string[]): Promise<string[][]> {
  const { scenario } = draw("alarms", index);
  const loaded = await loadSource({ ...scenario, incidents: { only, timings: 2 * TIMINGS } });
  const suite = await openSuite(loaded, { output: undefined, isUpdate: true });
  await runRows(suite.all, { workers: 1 });
  const rows = suite.all.filter(({ outcomes }) => outcomes.length === 2 * TIMINGS);
  const context = { margins: suite.plan.margins, isStrict: false, isUpdate: false };
  const tables: string[][] = [];
  for (const start of [0, TIMINGS]) {
    const costs = rows.flatMap(({ planned, outcomes }) => {
      const half = outcomes.slice(start, start + TIMINGS);
      const { cost } = judgeRow({ ...planned, timings: TIMINGS }, half, { ...context, accepted: undefined });
      return cost ? [[planned.name, updateCost(undefined, cost, { ...context, hasMoved: true })] as const] : [];
    });
    const accepted = parseAccepted(formatAccepted(new Map(costs)), "a.accepted");
    const known = [...accepted.values()].flatMap(({ fails }) => fails);
    const margins = { ...context.margins, neverSeen: listNeverSeen(accepted) };
    const red: string[] = [];
    for (const run of rows) {
      const half = run.outcomes.slice(TIMINGS - start, 2 * TIMINGS - start).map((outcome) => {
        const failures = outcome.failures.map((failure) => ({
          ...failure,
          known: known.filter((id) => id === failure.id),
        }));
        return { ...outcome, failures };
      });
      const planned = { ...run.planned, timings: TIMINGS };
      const needed = countNeededTimings(planned, half, { ...context, accepted, margins });
      while (run.outcomes.length < TIMINGS + needed) await run.runNext();
      const further = run.outcomes.slice(2 * TIMINGS, TIMINGS + needed);
      const row = judgeRow(planned, [...half, ...further], { ...context, accepted, margins });
      if (row.exitCode !== 0 && accepted.has(row.name)) red.push(`${index} ${row.name}: ${row.differences.join("; ")}`);
    }
    tables.push(red);
  }
  return tables;
}

it("at most one of fifty tables of unchanged code is red", { tags: "release", timeout: 7_200_000 }, async () => {
  const tables: string[][] = [];
  for (let index = 0; index < longCount({ release: 5, full: 50 }); index++)
    tables.push(...(await compareHalves(index, ["*"])));
  const red = tables.filter((rows) => rows.length > 0);
  expect(red.length, red.flat().join("\n")).toBeLessThanOrEqual(Math.ceil(tables.length / 50));
});
