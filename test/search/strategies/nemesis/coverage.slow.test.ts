// What the survey sees, what the first runs of a search try, and what becomes of a finding when little time is left.
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { runScenario } from "../../../../src/examine/examine.ts";
import { surveyScenario } from "../../../../src/examine/discovery.ts";
import { judgeEveryExit } from "../../../../src/runner/failures/judges.ts";
import { shrinkFailure } from "../../../../src/search/shrink/finding.ts";
import { ClusterSearch } from "../../../../src/search/strategies/nemesis/cluster-search.ts";
import { findDefinition } from "../../../../src/search/strategies/nemesis/faults.ts";
import { project } from "../../../lab/stack/project.ts";

const { load, run } = project({
  "package.json": '{ "type": "module" }',
  "kit.js": readFileSync("test/clusters/kit.js"),
  "member.js": readFileSync("test/search/strategies/nemesis/member.js"),
  "client.js": `
    import { call } from "./kit.js";
    let node;
    export const open = (name) => void (node = name);
    export const isDefinite = (error) => error.status === 421;
    export const generate = () => call(node, "generate", []);`,
  "renewing.js": `
    import { call, serve } from "./kit.js";
    serve({ generate: () => crypto.randomUUID(), renew: () => true });
    if (process.env.RENEWS) setInterval(() => call("leases", "renew", []), 10_000), call("leases", "ping", []).catch(() => {});`,
  // Its count is only in memory.
  "counting.js": `
    let count = 0;
    setInterval(() => console.log("count " + ++count), 500);`,
});

const CLIENTS = "kind: unique-ids, client: ./client.js, rate: 6/s";

it("the survey has a site for a call that comes every ten seconds", async () => {
  const { survey } = await surveyScenario(
    await load(`
      nodes: [{ name: leases, run: ./renewing.js }, { name: db, run: ./renewing.js, env: { RENEWS: 1 }, after: leases }]
      workload: [{ ${CLIENTS}, target: db }]`),
  );
  expect(survey.cluster?.standing).toBe("subject");
  expect(survey.sites.map(({ name }) => name)).toContain("db -> leases POST /renew");
});

it("has no tactic with a follower for a single server", async () => {
  const loaded = await load(`
    nodes: [{ name: n, count: 3, run: ./member.js, env: { PEERS: "{peers}", MODE: refuses, FILES: "yes" } }]
    workload: [{ ${CLIENTS}, until: 1s }]`);
  const { survey } = await surveyScenario(loaded);
  const listNames = (peers: readonly string[]): string =>
    new ClusterSearch(loaded, { ...survey, cluster: { ...survey.cluster!, peers } }).tactics
      .map(({ name }) => name)
      .join();
  expect(listNames(["n1", "n2", "n3"])).toContain("follower");
  expect(listNames(["n1"])).not.toContain("follower");
});

describe("a cluster with a leader", () => {
  async function openSearch(rest = "") {
    const loaded = await load(`
      nodes: [{ name: n, count: 3, run: ./member.js, env: { PEERS: "{peers}", MODE: refuses, FILES: "yes" } }]
      workload: [{ ${CLIENTS}, until: 1s }]
      ${rest}`);
    const { survey } = await surveyScenario(loaded);
    const measured = { evidence: "acknowledgements", failover: 800_000, survivesCut: true } as const;
    return new ClusterSearch(loaded, { ...survey, cluster: { ...survey.cluster!, ...measured } });
  }

  it("meets each main family of faults in its first ten runs", async () => {
    const moves = (await openSearch()).rows.slice(0, 10).flatMap((row) => row.flatMap((tactic) => tactic.moves));
    const families = moves.flatMap(({ fault }) => [fault].flat().map((one) => findDefinition(one).family));
    expect(families).toEqual(
      expect.arrayContaining(["partitions", "power-loss", "kills", "pauses", "clocks", "delays", "losses"]),
    );
  });

  it("gets its leader's clock stepped back during a cut, and another tactic in the same run", async () => {
    const { result, tactics } = await (await openSearch()).run({ seed: "1" }, { number: 6, isVaried: true });
    expect(tactics?.slice(0, 2)).toEqual(["cut off the leader, and step clocks", "step clocks"]);
    const [cut, skew] = ["partition", "skew"].map((kind) => result.faults.find((fault) => fault.kind === kind)!);
    expect(skew).toMatchObject({ groups: [["n1"]], startedAt: cut!.startedAt, stoppedAt: cut!.stoppedAt });
    expect(skew!.spec).toMatchObject({ offset: expect.stringMatching(/^-/) as string });
  });

  it("gets old messages after its leader has resumed, in a run that replays", async () => {
    const search = await openSearch();
    const number = search.rows.findIndex(([first]) => first!.name.startsWith("hold messages")) + 1;
    const { result, written } = await search.run({ seed: "1" }, { number, isVaried: true });
    const pause = result.faults.find(({ kind }) => kind === "pause")!;
    const held = result.faults.filter(({ kind }) => kind === "hold")[1]!;
    expect(held.groups[1]).toEqual(pause.groups[0]);
    expect(held.startedAt).toBeLessThan(pause.startedAt);
    expect(held.stoppedAt).toBeGreaterThan(pause.stoppedAt);
    expect(result.outcome).toBe("holds");
    expect((await runScenario(written(), { seed: "1" })).result.digest).toBe(result.digest);
  });

  it.each(["pauses", "delays", "losses", "mixed"])("gets no such messages without %s", async (family) => {
    const { tactics } = await openSearch(`explore: { without: [${family}] }`);
    expect(tactics.filter(({ name }) => name.startsWith("hold messages"))).toEqual([]);
  });
});

const counting = (faults: string) => `
  nodes: [{ name: n, run: ./counting.js, observe: { count: 'count (\\d+)' } }]
  faults: [${faults}]
  checks: [{ never-decreases: count }]
  duration: 9s`;

it("a finding without time for shrinking loses the faults after its violation, and says that it is not shrunk", async () => {
  const kills = [2, 5, 7].map((second) => `{ kind: kill, node: n, at: ${second}s, for: 100ms }`);
  const loaded = await load(counting(["{ kind: pause, node: n, at: 1s, for: 10ms }", ...kills].join()));
  const finding = await shrinkFailure(loaded, { seed: "1", judge: judgeEveryExit, signal: AbortSignal.abort() });
  expect(finding).toMatchObject({ isShrunk: false, faultsBefore: 4 });
  expect(finding?.input.about).toBe("Not shrunk: found in case, seed 1, with 2 faults: kill, pause.");
  expect(finding?.input.found.needs).toBeUndefined();
});

it("a fault counts only the steps since its time", async () => {
  const { result } = await run(
    counting("{ kind: pause, at: { after: n print count *, since: 3200ms, nth: 2 }, for: 10ms }"),
  );
  expect(result.faults[0]!.startedAt / 1e6).toBeCloseTo(4, 1);
});
