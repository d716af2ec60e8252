// The recipes for locks and leaders, each against the mutant that it was made for.
import { expect, it } from "vitest";
import { SEARCH_FAMILIES } from "../../src/sim/faults/actions.ts";
import { explore, listSources, mutants } from "./services.mjs";

it("finds the place of each mutant in the sources", () => {
  for (const mutant of mutants) expect(listSources(mutant).size).toBe(1);
});

it.each([
  ["trusts-old-primary", "errors", "A fencing token did not grow"],
  ["waits-for-disk", "delays", "No node can write"],
])("finds %s within a few runs of the family %s", async (id, family, headline) => {
  const without = SEARCH_FAMILIES.filter((other) => other !== family && other !== "no-faults");
  const mutant = mutants.find((one) => one.id === id) as (typeof mutants)[number];
  expect(await explore(mutant, { without, runs: 10 })).toContain(headline);
});
