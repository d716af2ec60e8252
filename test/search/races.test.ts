import { expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { findSearchSpace } from "../../src/plans/aimed/search-space.ts";
import { openSubject } from "../../src/plans/random-plan.ts";
import { CALL_RECIPES } from "../../src/plans/recipes/calls.ts";
import { shrink } from "../../src/search/shrink/shrink.ts";
import { surveyScenario } from "../../src/examine/discovery.ts";
import type { FaultInput, ScenarioInput } from "../../src/lab/scenario/model.ts";

it("lets writes overtake the calls whose ids another call writes, and no session look-up", async () => {
  const loaded = (await loadFile("test/search/services/stale-fill.yaml"))[0]!;
  const space = findSearchSpace(openSubject(loaded, { survey: (await surveyScenario(loaded)).survey, isSearch: true }));
  const { fits } = CALL_RECIPES.find(({ name }) => name.includes("overtake"))!;
  const races = space.targets.filter((target) => fits(target, space));
  expect(races.map(({ action, site }) => `${action.phase} ${site.name}`).sort()).toEqual([
    "after api -> cache GET cache:*",
    "after api -> outside GET /rows/*",
    "before api -> cache DEL cache:*",
    "before api -> cache SET cache:*",
    "before api -> outside PUT /rows/*",
  ]);
});

it("shrinks a chain of kills to one that leaves work open and one in the recovery", async () => {
  const kill = (at: object, id: string) => ({ id, kind: "kill", at, for: "1ms" }) as FaultInput;
  const chain = [3, 4, 5, 6].map((nth) => kill({ after: "api -> db DEL journal", nth }, `kill-${nth}`));
  const pair = [{ before: "api -> pay POST /payouts" }, { after: "api -> db DEL journal", nth: 2 }];
  const startsOf = ({ faults = [] }: Pick<ScenarioInput, "faults">) => JSON.stringify(faults.map(({ at }) => at));
  const failing = [startsOf({ faults: chain }), JSON.stringify(pair)];
  const target = { fingerprint: "lost", time: 1 };
  const { input } = await shrink({
    input: { name: "chain", nodes: [], faults: chain },
    target,
    sites: ["c -> api POST /transfers", "api -> db SADD journal", "api -> pay POST /payouts"],
    attempt: (candidate) => Promise.resolve(failing.includes(startsOf(candidate)) ? target : "passes"),
  });
  expect(input.faults?.map(({ at }) => at)).toEqual(pair);
});
