import { describe, expect, it } from "vitest";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { consoleReport } from "../../../src/output/console/console-report.ts";
import { defineProgram, defineScenario, runScenario } from "../../../src/index.ts";
import { buildModel } from "../../../src/report/model/build-model.ts";
import { renderHtml } from "../../../src/report/page/html.ts";
import { writeOverlaps } from "../../../src/lab/pack/write-spans.ts";
import { buildPageContent } from "../../../src/report/model/page-content.ts";

const POS = { program: "pos-adapter", count: 3, prefix: "pos" };
const RAFT_POS = { ...POS, config: { buffer: "replicated", lock: "raft" } };
const DB = { program: "ha-node", count: 5 };
const OFD = { program: "ofd", prefix: "ofd" };
const REDIS = { program: "redis", prefix: "redis" };
const TILLS = { kind: "receipts", clients: 2, prefix: "till", rate: "2/s", from: "1s", until: "3s" };
const EAST = { program: "ha-node", count: 3, name: "east", cluster: "east" };
const WEST = { program: "ha-node", count: 3, name: "west", cluster: "west" };
const kv = (target: string) => ({ kind: "kv", rate: "20/s", keys: 2, target });

async function run(scenario: object) {
  const input = defineScenario({ name: "clusters", duration: "5s", nodes: [], ...scenario });
  const { result, trace } = await runScenario(input, { seed: "1", keepTrace: true });
  const broken = result.verdicts.filter(({ verdict }) => verdict === "violated" || verdict === "inconclusive");
  return {
    result,
    trace: trace!,
    broken: broken.map(({ checker }) => checker),
    story: result.story.map(({ text }) => text),
  };
}

describe("a run with several clusters", () => {
  const voters = (name: string) => ({
    program: "ha-node",
    count: 3,
    name,
    config: { voters: [1, 2, 3].map((i) => `${name}${i}`) },
  });
  const shop = (name: string, config: object) => ({ ...POS, prefix: name, cluster: name, config });
  const tills = ["a", "b"].map((name) => ({ ...TILLS, prefix: `till-${name}`, target: `${name}1` }));

  it.each([
    ["a database beside adapters without Raft", [DB, POS, REDIS, OFD], [TILLS]],
    ["Raft groups of two programs", [DB, RAFT_POS, OFD], [TILLS, kv("any")]],
    ["two named databases with the same keys", [EAST, WEST], [kv("east"), kv("west")]],
    ["two databases whose voters differ", [voters("a"), voters("b")], [kv("a1"), kv("b1")]],
    [
      "a database beside proxies",
      [DB, { program: "ryw-proxy", count: 3, prefix: "p" }],
      [kv("any"), { kind: "sessions", prefix: "s", rate: "10/s" }],
    ],
    [
      "an elected database beside a leased one",
      [
        EAST,
        { ...WEST, config: { election: "lease", durability: "async", leaseStore: "redis1", leaseTtl: "1s" } },
        REDIS,
      ],
      [kv("east"), kv("west")],
    ],
    [
      "two Raft locks of one name",
      [shop("a", RAFT_POS.config), shop("b", { ...RAFT_POS.config, ofd: "ofd2" }), { ...OFD, count: 2 }],
      tills,
    ],
    [
      "locks of one name on two servers",
      [shop("a", {}), shop("b", { redis: "redis2", ofd: "ofd2" }), { ...OFD, count: 2 }, { ...REDIS, count: 2 }],
      tills,
    ],
  ])("holds with %s", async (_, nodes, workload) => {
    const { result, broken } = await run({ nodes, workload });
    expect(broken).toEqual([]);
    expect(result.exitCode).toBe(0);
  });

  it("judges the election of each Raft group", async () => {
    const { result } = await run({ nodes: [DB, RAFT_POS, OFD], workload: [TILLS] });
    expect(result.verdicts.find(({ checker }) => checker === "election-safety")?.judged).toBe(2);
  });

  it.each([["east"], ["west"]])("finds two writers within %s, and in no other cluster", async (name) => {
    const config = { durability: "async", promotion: "immediate", leases: "off" };
    const { result, trace } = await run({
      nodes: [EAST, WEST].map((entry) => (entry.name === name ? { ...entry, config } : entry)),
      workload: [kv("east"), kv("west")],
      faults: [{ kind: "partition", shape: "isolate", node: `leader(${name})`, at: "1s", for: "3s" }],
      checks: ["single-primary"],
    });
    expect(result.verdicts[0]?.violation?.nodes.map((id) => id.slice(0, -1))).toEqual([name, name]);
    const rows = buildModel(result, trace).writeRows;
    expect(rows.filter(({ spans }) => writeOverlaps(spans).length > 0).map(({ label }) => label)).toEqual([
      `${name} writer`,
    ]);
  });
});

describe("programs of a project", () => {
  /** Its nodes with these numbers claim term 1. */
  const leading = (name: string, ...numbers: string[]) =>
    defineProgram(name, ({ id, observer }) => {
      observer.state("role", numbers.includes(id.slice(-1)) ? "leader" : "follower", { term: 1 });
    });
  const entry = (prefix: string, ...numbers: string[]) => ({
    program: leading(`app-${prefix}`, ...numbers),
    count: 3,
    prefix,
  });
  const checks = ["election-safety"];

  it("are one cluster each, and a note says so", async () => {
    const { result } = await run({ nodes: [entry("a", "1"), entry("b", "1")], checks });
    expect(result.exitCode).toBe(0);
    expect(result.notes).toEqual([expect.stringContaining("app-a and app-b")]);
  });

  it.each([
    ["first", [entry("a", "1", "2"), entry("b", "1")], ["a1", "a2"]],
    ["second", [entry("a", "1"), entry("b", "2", "3")], ["b2", "b3"]],
    ["joined", [entry("a", "1"), entry("b", "1")].map((one) => ({ ...one, cluster: "both" })), ["a1", "b1"]],
  ])("break a rule with two leaders in the %s cluster", async (_, nodes, named) => {
    const { result } = await run({ nodes, checks });
    expect(result.verdicts[0]?.violation?.nodes).toEqual(named);
  });
});

describe("the roles of a fault", () => {
  const nodes = [EAST, { ...WEST, count: 5 }];

  it("are about the first cluster, or the one that they name", async () => {
    const roles = [
      "leader",
      "followers",
      "majority",
      "leader(west)",
      "followers(west)",
      "minority(west)",
      "any-follower(west)",
    ];
    const faults = roles.map((role, i) => ({
      id: `f${i}`,
      kind: "skew",
      node: role,
      offset: "1ms",
      at: "2s",
      optional: true,
    }));
    const { result } = await run({ nodes, faults });
    expect(
      result.faults.map(({ groups }) =>
        groups
          .flat()
          .map((id) => id[0])
          .join(""),
      ),
    ).toEqual(["e", "ee", "ee", "w", "wwww", "ww", "w"]);
  });

  it("wait for their own cluster while only another one has a leader", async () => {
    const faults = [
      { kind: "crash", nodes: ["east"], at: "1s", for: "1s" },
      { kind: "pause", node: "leader", at: "1500ms", for: "100ms" },
    ];
    const { result } = await run({ nodes, faults });
    expect(result.faults[1]?.groups.flat()).toEqual([expect.stringMatching(/^east/)]);
  });

  it("leave the other cluster out of the story, and can be expected", async () => {
    const { story, result } = await run({
      nodes,
      faults: [{ id: "cut", kind: "partition", shape: "isolate", node: "leader(west)", at: "1s", for: "2s" }],
      expect: [{ node: "cut.leader(west)", state: { fence: "fenced" }, within: "1s", after: "cut.start" }],
    });
    expect(result.exitCode).toBe(0);
    expect(story.join(" ")).toMatch(/west\d leads term 1.*west\d is elected leader of term 2/);
    expect(story.join(" ")).not.toContain("east");
  });
});

it.each([
  [
    { nodes: [EAST], faults: [{ kind: "kill", node: "leader(eats)", at: "1s" }] },
    /cluster "eats".*Did you mean "east"/s,
  ],
  [{ nodes: [{ ...EAST, config: { voters: ["east1", "west1"] } }, WEST] }, /"west1", which is not a peer/],
  [{ nodes: [EAST, { ...POS, cluster: "east" }, REDIS, OFD] }, /ha-node and pos-adapter cannot form one cluster/],
])("refuses a wrong use of clusters: %#", async (scenario, message) => {
  await expect(run(scenario)).rejects.toThrow(message);
});

it("names the five components in the story and on the page of their scenario", async () => {
  const [loaded] = await loadFile("scenarios/examples/five-components.yaml");
  const { result, trace } = await runScenario(loaded!, { seed: "7", keepTrace: true });
  expect(result.exitCode).toBe(0);
  const content = buildPageContent(result, trace!, { isBare: false });
  const chart = /<div class="glance".*/.exec(renderHtml(content, undefined))?.[0];
  for (const words of [
    "split-brain detector fires",
    "fences itself",
    "changes hands",
    "breaker opens",
    "HLC keeps its order",
  ]) {
    expect(consoleReport({ result })).toContain(words);
    expect(chart).toContain(words);
  }
  expect(content.glance?.rows.filter(({ bands }) => bands.length > 0)).toHaveLength(9);
});
