import { expect, it } from "vitest";
import { listSearchedRules } from "../../../src/output/console/checked.ts";

const checkers = { "no-failed-exit": { judged: 9 }, "work-resumes": { judged: 9 }, recovers: { judged: 0 } };
const leftOpen = (runs: number) => ({
  "work-resumes": { runs, place: 0, seed: "1", note: "whether work resumes, because" },
});

it.each([
  ["some run has judged it", { faults: { kill: { touched: 5 } }, unchecked: leftOpen(2) }, ["work-resumes"]],
  ["every run with a fault left it open", { faults: { kill: { touched: 5 } }, unchecked: leftOpen(5) }, []],
  ["no fault had an effect", { faults: { kill: { touched: 0 } } }, []],
])("says whether a search has checked stopped work when %s", (_, tally, rules) => {
  expect(listSearchedRules({ checkers, ...tally })).toEqual(["no-failed-exit", ...rules]);
});
