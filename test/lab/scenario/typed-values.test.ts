import { describe, expect, it } from "vitest";
import { readYaml } from "../../../src/lab/scenario/load-yaml.ts";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";
import { createCatalog } from "../../../src/catalog/catalog.ts";

const names = { programs: new Map([["p", {}]]), workloads: new Map([["kv", { waits: true }]]), checks: new Map() };
const known = { ...createCatalog(), names };

function check(text: string) {
  return checkScenario(readYaml(`name: typed\nnodes: [{ program: p }]\nduration: 9s\n${text}`).value, known, "file");
}

describe("values as people type them", () => {
  it("a bare duration is a constant latency", () => {
    const { loaded } = check("network: { latency: 2ms }\ndisk: { sync: 1ms }");
    expect(loaded?.scenario.network.latency).toEqual({ constant: 2_000 });
    expect(loaded?.scenario.disk.sync).toEqual({ constant: 1_000 });
  });

  it("merge keys take what another entry has", () => {
    const { loaded } = check(`faults:
  - &first { id: down, kind: crash, nodes: [n1], at: 2s, for: 1s }
  - { <<: *first, id: again, at: 5s }
`);
    expect(loaded?.scenario.faults.map(({ id, kind, at }) => [id, kind, at])).toEqual([
      ["down", "crash", 2_000_000],
      ["again", "crash", 5_000_000],
    ]);
  });

  it.each([
    ["duration: 5 seconds", "5s"],
    ["duration: 10S", "10s"],
    ["duration: 1,5s", "1500ms"],
    ["duration: 1h30m", "90m"],
    ["duration: 2 days", "48h"],
    ["duration: soon", undefined],
  ])("%s is refused with the spelling to use", (text, near) => {
    const { problems } = checkScenario(
      { name: "typed", nodes: [{ program: "p" }], ...(readYaml(text).value as object) },
      known,
    );
    expect(problems.map(({ code, nearest }) => [code, nearest])).toEqual([["SCENARIO_DURATION", near]]);
  });

  it.each([
    ["clients: 2, rate: 2000/s", "clients reach at most 500/s. Each waits for its answers, which take 4ms."],
    ["clients: 2, rate: 500/s", undefined],
    ["clients: 1, rate: 20000/min", "has a rate of 20000/m, but its clients reach at most 250/s"],
  ])("a rate that clients cannot reach is mentioned: %s", (workload, warning) => {
    const { loaded } = check(`network: { latency: 2ms }\nworkload: [{ kind: kv, ${workload} }]`);
    expect(loaded?.warnings).toEqual(warning === undefined ? [] : [expect.stringContaining(warning)]);
  });

  it("a program in place of its name is told to whom it is given", () => {
    const raw = { name: "typed", nodes: [{ program: { name: "p", start: () => ({}) } }], duration: "1s" };
    const { problems } = checkScenario(raw, known);
    expect(problems.map(({ expected }) => expected)).toEqual([expect.stringContaining("defineScenario({ … })")]);
  });
});
