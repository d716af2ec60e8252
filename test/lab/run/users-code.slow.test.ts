import { describe, expect, it } from "vitest";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { defineChecker, defineProgram, defineScenario, runScenario } from "../../../src/index.ts";
import { registerChecker } from "../../../src/catalog/register.ts";

describe("code of a user", () => {
  it("is judged by the fields that it recorded, although it uses their object again", async () => {
    const program = defineProgram("one-object", ({ id, observer }) => {
      const fields = { index: 1, term: 1, hash: id === "n1" ? 1 : 2 };
      observer.point("raft.apply", fields);
      fields.hash = 0;
    });
    const scenario = defineScenario({
      name: "reuse",
      nodes: [{ program, count: 2 }],
      checks: ["state-machine-safety"],
      duration: "1s",
    });
    const { result } = await runScenario(scenario, { seed: "1" });
    expect(result.verdicts).toMatchObject([{ verdict: "violated" }]);
  });

  const seen = { byRule: 0, late: 0 };
  const create = () => ({ on: ({ id }: { id: number }) => void (seen.byRule = id) });
  registerChecker(defineChecker("sees-timers", { title: "Timers", rule: "None.", triggers: ["timer"], create }));
  const listeners = [{ triggers: ["timer"], on: ({ id }: { id: number }) => void (seen.late += id - seen.byRule) }];

  it.each(["mutants/lost-answers", "receipts/kleppmann-gc"])(
    "as a rule of %s sees records at once, and changes no other result",
    async (name) => {
      const [{ input }] = (await loadFile(`scenarios/${name}.yaml`)) as [Awaited<ReturnType<typeof loadFile>>[0]];
      const batched = (await runScenario({ ...input, checks: "all" }, { seed: "1" })).result;
      const { result } = await runScenario({ ...input, checks: ["all", "sees-timers"] }, { seed: "1", listeners });
      expect(seen.byRule).toBeGreaterThan(0);
      expect(seen.late).toBe(0);
      expect(result.verdicts.filter(({ checker }) => checker !== "sees-timers")).toEqual(batched.verdicts);
      for (const key of ["digest", "story", "summary", "expects", "counts"] as const)
        expect(result[key]).toEqual(batched[key]);
    },
  );
});
