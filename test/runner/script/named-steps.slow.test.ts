import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { defineProgram, type Sim } from "../../../src/index.ts";
import { attempt, CLUSTER } from "./helpers.ts";

const reports = mkdtempSync(join(tmpdir(), "faultline-steps-"));
afterAll(() => rmSync(reports, { recursive: true }));

function readSummary(error: Error | undefined): string {
  const page = readFileSync(/report +(\S+timeline.html)/.exec(error?.message ?? "")![1]!, "utf8");
  return page
    .replace(/<(script|style)[^]*?<\/\1>/g, "")
    .replace(/<[^>]+>/g, " ")
    .replace(/\s+/g, " ");
}

describe("sim.step", () => {
  it("returns the value of its function, nests, and leaves the run as it is", async () => {
    const play = (step: Sim["step"], sim: Sim) =>
      step("outer", async () => {
        const leader = await step("elect", () => sim.until(() => sim.leader()));
        await Promise.all([step("short", () => sim.sleep("1s")), step("long", () => sim.sleep("2s"))]);
        await step("cut", () => sim.isolate(leader));
      });
    const named = await attempt(CLUSTER, (sim) => play(sim.step, sim));
    const plain = await attempt(CLUSTER, (sim) => play(async (_, body): Promise<never> => body() as never, sim));
    expect(named.error).toBeUndefined();
    expect(named.run.result.digest).toBe(plain.run.result.digest);
    expect(plain.run.result.test).toBeUndefined();
    const steps = named.run.result.test?.steps ?? [];
    expect(steps.map(({ name, depth }) => `${depth} ${name}`)).toEqual([
      "0 outer",
      "1 elect",
      "1 short",
      "1 long",
      "1 cut",
    ]);
    expect(steps[3]!.to - steps[3]!.from).toBeCloseTo(2_000_000, -4);
  });

  it("refuses wrong arguments, and a call that is not awaited", async () => {
    const wrong = await attempt(CLUSTER, (sim) => sim.step("no function", undefined as never));
    expect(wrong.error?.message).toContain("sim.step() needs a name and a function");
    const skipped = await attempt(CLUSTER, (sim) => void sim.step("forgotten", () => sim.sleep("1s")));
    expect(skipped.error?.message).toContain('sim.step("forgotten") was still under way');
  });

  const fail = async (sim: Sim) => {
    await sim.step("start", () => sim.sleep("100ms"));
    await sim.step("count <nodes>", () => {
      expect(sim.nodes.length).toBe(4);
    });
  };
  const LINE = String.raw`\S*named-steps.slow.test.ts:\d+`;
  const CODE = String.raw`expect\(sim.nodes.length\).toBe\(4\);`;

  it("shows the steps on the page, and a failed expect with its line", async () => {
    const summary = readSummary((await attempt(CLUSTER, fail, { reports })).error);
    expect(summary).toMatch(new RegExp(`passed: start took 0.10\\d s · ${LINE} .* failed: count &lt;nodes&gt;`));
    expect(summary).toMatch(new RegExp(`expected 3 to be 4.* ${LINE} ${CODE}`));
  });

  it("keeps them beside the explanation of a broken rule", async () => {
    const leader = defineProgram({
      name: "leader",
      start: ({ observer }) => (observer.state("role", "leader", { term: 1 }), {}),
    });
    const { error } = await attempt(
      { nodes: [{ program: leader, count: 3 }], checks: ["all", "election-safety"] },
      fail,
      { reports },
    );
    expect(readSummary(error)).toMatch(
      new RegExp(`Steps of the test.*expected 3 to be 4.*Your code.* ${LINE} &ensp;the test fails ${CODE}`),
    );
  });
});
