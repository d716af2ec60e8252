import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { drawPlan } from "../../src/plans/random-plan.ts";
import { shrinkScenario } from "../../src/search/shrink/shrink-scenario.ts";
import { defineScenario, type ScenarioDefinition } from "../../src/catalog/define-scenario.ts";
import { readYaml } from "../../src/lab/scenario/load-yaml.ts";
import type { LoadedScenario, ScenarioInput } from "../../src/lab/scenario/model.ts";
import { formatProblem } from "../../src/lab/scenario/problems.ts";
import { checkScenario } from "../../src/lab/scenario/validate.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { createCatalog } from "../../src/catalog/catalog.ts";

type Vary = NonNullable<NonNullable<ScenarioDefinition["plan"]>["vary"]>;

function template(vary: Vary, more: Partial<ScenarioDefinition> = {}): ScenarioInput {
  return defineScenario({
    name: "template",
    nodes: [{ program: "ha-node", count: 3, config: { detector: "phi" } }],
    plan: { kinds: ["skew"], vary },
    duration: "3s",
    ...more,
  });
}

function loaded(input: unknown): LoadedScenario {
  const checked = checkScenario(input, createCatalog());
  if (checked.loaded === undefined) throw new Error(checked.problems.map(formatProblem).join("\n"));
  return checked.loaded;
}

const seeds = Array.from({ length: 30 }, (_, i) => String(i + 1));
const groups = (vary: Vary): readonly NonNullable<LoadedScenario["input"]["nodes"]>[number][] =>
  seeds.map(
    (seed) => drawPlan(loaded(template(vary)), seed).input.nodes[0] as LoadedScenario["input"]["nodes"][number],
  );

describe("a plan that varies its scenario", () => {
  it("draws each value at some seed and no others, the same again for the same seed", () => {
    const vary: Vary = { "nodes[0].count": "3..5", "nodes[0].config.detector": [null, "adaptive"] };
    const drawn = groups(vary);
    expect([...new Set(drawn.map(({ count }) => count))].toSorted()).toEqual([3, 4, 5]);
    expect(new Set(drawn.map(({ config }) => config?.["detector"]))).toEqual(new Set([undefined, "adaptive"]));
    expect(groups(vary)).toEqual(drawn);
  });

  it("moves no other draw by another place", () => {
    const counts = (vary: Vary): unknown[] => groups(vary).map(({ count }) => count);
    const alone = counts({ "nodes[0].count": "3..7" });
    expect(counts({ "nodes[0].config.batchMax": [1, 2, 3], "nodes[0].count": "3..7" })).toEqual(alone);
  });

  it("puts settings over those that are there", () => {
    const [group] = groups({ "nodes[0].config": [{ durability: "async", halt: { ttl: "1s" } }] });
    expect(group?.config).toEqual({ detector: "phi", durability: "async", halt: { ttl: "1s" } });
  });

  it("is the same in YAML, and lists in the result what was drawn", async () => {
    const input = template({ "nodes[0].count": [5], "nodes[0].config.reads": [null] });
    const { result } = await runScenario(input, { seed: "3" });
    expect(result.scenario).toMatchObject({ nodes: [{ count: 5 }], drawn: { "nodes[0].count": 5 } });
    const read = loaded(readYaml(stringify(input)).value);
    expect((await runScenario(read, { seed: "3" })).result.digest).toBe(result.digest);
    const again = await runScenario(result.scenario as unknown as ScenarioInput, { seed: "3" });
    expect(again.result.digest).toBe(result.digest);
  });

  it("keeps the drawn values in a shrunk failure", async () => {
    const never = { "some-of": "all", state: { role: "leader" }, never: true, by: "2s" } as const;
    const input = template({ "nodes[0].config.reads": ["read-index"] }, { expect: [never] });
    const { scenario } = await shrinkScenario(input, { seed: "1", runs: 5 });
    expect(scenario.nodes[0]?.config).toMatchObject({ reads: "read-index" });
    expect(scenario.plan).toBeUndefined();
  });

  it.each<[string, Vary, string]>([
    [
      "a place that is not there",
      { "nodes[4].count": [1] },
      'has no value "nodes[4].count": "nodes" has no such entry',
    ],
    ["a value that does not fit", { "nodes[0].config.detector": ["fixt"] }, 'Did you mean "fixed"?'],
    ["a range that is none", { "nodes[0].count": "7..3" }, "a range of integers"],
    ["no value", { "nodes[0].count": [] }, "nodes[0].count"],
    ["its own name", { name: ["other"] }, '"name": this key cannot vary'],
  ])("is refused with %s", (_, vary, text) => {
    const { problems } = checkScenario(template(vary), createCatalog());
    expect(problems.map(formatProblem).join("\n")).toContain(text);
  });
});
