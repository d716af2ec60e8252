import { describe, expect, it } from "vitest";
import { drawPlan } from "../../src/runner/plans/random-plan.ts";
import { toLoadedScenario } from "../../src/runner/run-scenario.ts";
import { defineScenario, type ScenarioDefinition } from "../../src/lab/catalog/define-scenario.ts";
import type { FaultInput } from "../../src/lab/scenario/model.ts";

const seeds = Array.from({ length: 60 }, (_, i) => String(i + 1));

function drawnOf(nodes: ScenarioDefinition["nodes"], incidents?: string): readonly FaultInput[] {
  const plan = { kinds: ["skew" as const], count: 1, ...(incidents === undefined ? {} : { incidents }) };
  const template = toLoadedScenario(defineScenario({ name: "template", nodes, plan, duration: "40s" }));
  return seeds.flatMap((seed) => drawPlan(template, seed).input.faults ?? []);
}
const wordOf = (fault: FaultInput): string => {
  const { order } = fault as { order?: Readonly<Record<string, unknown>> };
  return order === undefined ? fault.kind : `${String(order["type"])} ${Object.keys(order).slice(1).join(" ")}`.trim();
};

describe("incidents of a plan", () => {
  it("are hand-overs, replaced members, lost disks and power losses of everybody", () => {
    const words = new Set(drawnOf([{ program: "ha-node", count: 5 }], "1..3").map(wordOf));
    for (const word of ["raft.transfer", "raft.reconfigure remove", "raft.reconfigure addVoters", "wipe"])
      expect([...words]).toContain(word);
    const crashes = drawnOf([{ program: "ha-node", count: 5 }], "1..3").filter(({ kind }) => kind === "crash");
    expect(crashes.some((fault) => JSON.stringify(fault).includes('"nodes":["all"]'))).toBe(true);
  });

  it("leave the membership of a group alone in which nobody votes", () => {
    const config = { durability: "async", election: "static", primary: "n1" };
    const words = new Set(drawnOf([{ program: "ha-node", count: 5, config }], "1..3").map(wordOf));
    expect([...words].filter((word) => word.startsWith("raft.reconfigure") || word === "wipe")).toEqual([]);
  });

  it("are restarts of the server that keeps locks, but not of one whose leases say who leads", () => {
    const kinds = (program: string, config: Record<string, unknown> = {}): Set<string> =>
      new Set(
        drawnOf(
          [
            { program, count: 3, config },
            { program: "redis", prefix: "redis" },
          ],
          "1..3",
        ).map(({ kind }) => kind),
      );
    expect(kinds("pos-adapter")).toContain("redis-down");
    expect(kinds("ha-node", { durability: "async", election: "lease", leaseStore: "redis1" })).not.toContain(
      "redis-down",
    );
  });

  it("take no disk whose loss ends the group for good", () => {
    const lost = (config: Record<string, unknown>): boolean =>
      drawnOf([{ program: "ha-node", count: 3, config }], "1..3").some(({ kind }) => kind === "wipe");
    expect(lost({})).toBe(true);
    for (const config of [{ learners: ["n3"] }, { witnesses: ["n2"] }, { weights: { n1: 2 } }])
      expect(lost(config)).toBe(false);
  });

  it("add nothing that was not asked for, and move no fault that was drawn before them", () => {
    const nodes = [{ program: "ha-node", count: 5 }];
    const skewsOf = (faults: readonly FaultInput[]): readonly FaultInput[] =>
      faults.filter(({ kind }) => kind === "skew");
    expect(skewsOf(drawnOf(nodes, "0..3"))).toEqual(skewsOf(drawnOf(nodes)));
    expect(drawnOf(nodes).some(({ kind }) => kind === "order" || kind === "wipe")).toBe(false);
  });
});
