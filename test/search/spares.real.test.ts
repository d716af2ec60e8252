import { describe, expect, it } from "vitest";
import { recheck } from "../../src/plans/generate-plan.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { findGoal } from "../../src/search/confirm/goal.ts";
import { judgeViolations } from "../../src/runner/failures/judges.ts";
import { shrinkFailure } from "../../src/search/shrink/finding.ts";
import { project } from "../lab/stack/project.ts";
import { IS_SUPPORTED } from "../hosts/threaded/installed.ts";

const { load, run } = project({
  "server.sh": `
    if [ -e started ]; then echo "Assertion failed: lock is free"; echo "end of the report"; exit 134; fi
    : > started
    exec sleep 1000`,
});

describe.runIf(IS_SUPPORTED)("a kill that names a spare", () => {
  const SPARE = `
    nodes: [{ name: n, count: 3, command: [sh, ./server.sh], operator: { join: { exec: ["true"] } } }]
    faults: [{ kind: kill, nodes: [n2, n4], at: 1s, for: 100ms }]
    duration: 3s`;

  it("is told without it, and its crash by the assertion alone", async () => {
    const { result } = await run(SPARE);
    const story = result.story.map(({ text }) => text).join(" ");
    expect(story).toContain("The process of n2 is killed. n2 starts again.");
    expect(result.verdicts.find(({ violation }) => violation)?.violation?.message).toBe(
      'n2 exited with code 134 at 1.100 s. It failed with "Assertion failed: lock is free".',
    );
  });

  it("loses it in a finding, whose fixed crash confirm still knows", async () => {
    const loaded = await load(SPARE);
    const { input } = (await shrinkFailure(loaded, { seed: "1", judge: judgeViolations, goal: "cause" }))!;
    expect(input.faults).toMatchObject([{ nodes: ["n2"] }]);
    const fixed = recheck(loaded, { ...input, faults: [] });
    expect(findGoal(fixed, await runScenario(fixed, { seed: "1" }))?.name).toBe("no-failed-exit");
  });
});
