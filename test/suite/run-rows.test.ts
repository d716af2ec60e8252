import { expect, it } from "vitest";
import { runRows } from "../../src/suite/run-rows.ts";

/** @param counts  The timings that each row needs, by its name. */
function createRows(counts: Record<string, number>, log: string[]) {
  const rows = Object.entries(counts).map(([name, count]) => ({
    name,
    planned: { isStorm: name === "storm" },
    outcomes: [] as object[],
    get isDone() {
      return this.outcomes.length === count;
    },
    async runNext() {
      log.push(`${name}${this.outcomes.push({})}`);
      return true;
    },
  }));
  const explain = async (row: object) => void log.push(`explain ${(row as { name: string }).name}`);
  return { rows: rows as never, explain };
}

it("runs the first timing of every row, then explains the rows that have ended, and then finishes one row after another", async () => {
  const log: string[] = [];
  const { rows, explain } = createRows({ a: 3, b: 1, c: 2 }, log);
  await runRows(rows, { workers: 1, explain });
  expect(log).toEqual(["a1", "b1", "c1", "explain b", "a2", "a3", "explain a", "c2", "explain c"]);
});

it("runs all storms before any other row", async () => {
  const log: string[] = [];
  await runRows(createRows({ storm: 3, a: 1 }, log).rows, { workers: 1 });
  expect(log).toEqual(["storm1", "storm2", "storm3", "a1"]);
});

it("runs all timings of the rows that failed last before the storms", async () => {
  const log: string[] = [];
  const { rows } = createRows({ storm: 2, a: 2, b: 2 }, log);
  await runRows(rows, { workers: 1, failedLast: new Set([rows[2]]) });
  expect(log).toEqual(["b1", "b2", "storm1", "storm2", "a1", "a2"]);
});

it("starts no further timing when it is told to stop", async () => {
  const log: string[] = [];
  await runRows(createRows({ a: 2, b: 2, c: 2 }, log).rows, { workers: 1, onTiming: () => log.length < 2 });
  expect(log).toEqual(["a1", "b1"]);
});
