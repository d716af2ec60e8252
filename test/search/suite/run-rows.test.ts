import { expect, it } from "vitest";
import { runRows } from "../../../src/suite/run-rows.ts";

function createRows(names: string[], log: string[]) {
  return names.map((name) => ({
    outcomes: [] as object[],
    get isDone() {
      return this.outcomes.length === 2;
    },
    async runNext() {
      log.push(`${name}${this.outcomes.push({})}`);
      return true;
    },
    explain: async () => void log.push(`explain ${name}`),
  })) as never;
}

it("runs the first timing of every row before any timeline", async () => {
  const log: string[] = [];
  await runRows(createRows(["a", "b"], log), { workers: 1 });
  expect(log).toEqual(["a1", "b1", "explain a", "explain b", "a2", "explain a", "b2", "explain b"]);
});

it("still writes the timelines of the rows that have run when it is told to stop", async () => {
  const log: string[] = [];
  await runRows(createRows(["a", "b", "c"], log), { workers: 1, onTiming: () => log.length < 2 });
  expect(log).toEqual(["a1", "b1", "explain a", "explain b"]);
});
