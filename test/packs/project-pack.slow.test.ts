import { describe, expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { runScenario, searchPlans, sweep } from "../../src/index.ts";
import { SEARCH_FAMILIES } from "../../src/sim/faults/actions.ts";

const [loaded] = await loadFile("test/packs/fixtures/notes/notes.yaml");
const only = (family: string) => ({
  ...loaded!.input,
  explore: { without: SEARCH_FAMILIES.filter((one) => one !== family) },
});

describe("a pack of a project", () => {
  it("finds the files of its settings beside the scenario", async () => {
    expect(loaded!.input.nodes[0]?.config).toEqual({ first: "./test/packs/fixtures/notes/first.txt" });
    expect((await runScenario(loaded!, { seed: "1" })).result.outcome).toBe("holds");
  });

  it("has its fault tried at the calls of its program, and at no others", async () => {
    const { plan, tallies } = await sweep([only("errors")], { seeds: "1..2", plans: "search" });
    expect(plan.scenarios[0]?.aims).toEqual([
      { actions: ["smudge the note"], sites: ["api -> notes PEEK", "api -> notes SCRIBBLE"] },
    ]);
    expect(tallies[0]?.families).toEqual({ errors: { violated: 2 } });
    const { found } = await searchPlans(only("errors"), { seed: 1, runs: 3 });
    expect(found?.input.faults).toMatchObject([{ kind: "note-smudge", node: "callee" }]);
    expect(found?.run.result.story[0]?.text).toContain("notes smudges its notes");
  });

  it("gives the explanation its values and its remedy", async () => {
    const { found } = await searchPlans(only("delays"), { seed: 1, runs: 5 });
    const { pattern, lede, remedy } = found!.run.result.explanation!;
    expect([pattern, remedy]).toEqual(["lost-update", "Use `TALLY`, which counts in the server."]);
    expect(lede[0]).toMatch(/read note page 10\d/);
  });
});
