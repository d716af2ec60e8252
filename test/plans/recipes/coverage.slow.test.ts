// What the survey sees, what the first runs of a search try, and what becomes of a finding when little time is left.
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { runScenario } from "../../../src/examine/examine.ts";
import { surveyScenario } from "../../../src/examine/discovery.ts";
import { judgeEveryExit } from "../../../src/runner/failures/judges.ts";
import { shrinkFailure } from "../../../src/search/shrink/finding.ts";
import { project } from "../../lab/stack/project.ts";
import { openRecipes } from "./open-recipes.ts";

const { load, run } = project({
  "package.json": '{ "type": "module" }',
  "kit.js": readFileSync("test/clusters/kit.js"),
  "member.js": readFileSync("test/plans/recipes/member.js"),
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
  expect(survey.cluster?.role).toBe("under-test");
  expect(survey.sites.map(({ name }) => name)).toContain("db -> leases POST /renew");
});

it("has no recipe that needs a second member for a single server", async () => {
  const listNames = async (count: number) => {
    const loaded = await load(`
      nodes: [{ name: n, count: ${count}, run: ./member.js, env: { PEERS: "{peers}", FILES: "yes" } }]
      workload: [{ ${CLIENTS}, until: 1s }]`);
    return (await openRecipes(loaded)).names.join();
  };
  expect(await listNames(3)).toMatch(/swap.*links/);
  expect(await listNames(1)).not.toMatch(/swap|links|cut off/);
});

describe("a cluster with a leader", () => {
  async function openSearch(rest = "") {
    const loaded = await load(`
      nodes:
        - { name: n, count: 3, run: ./member.js, env: { PEERS: "{peers}", MODE: refuses, FILES: "yes" }, observe: { role: 'now (\\w+)' } }
      workload: [{ ${CLIENTS}, until: 1s }]
      ${rest}`);
    return openRecipes(loaded, { evidence: "role", takeover: 800_000, survivesCut: true });
  }

  it("meets each main kind of fault in its first ten runs", async () => {
    const { search } = await openSearch();
    const runs = await Promise.all(Array.from({ length: 10 }, (_, i) => search.draw(String(i + 1))));
    expect(runs.flatMap(({ loaded }) => loaded.scenario.faults.map(({ kind }) => kind))).toEqual(
      expect.arrayContaining(["partition", "crash", "kill", "stop", "pause", "skew", "jitter", "loss"]),
    );
  });

  it("gets its leader's clock stepped back during a cut", async () => {
    const runs = [];
    for await (const run of (await openSearch()).listRuns("cut off the leader")) if (runs.push(run) === 10) break;
    const { faults } = runs.find((run) => run.faults.some(({ kind }) => kind === "skew"))!;
    const { id } = faults[0]!;
    expect(faults[0]).toMatchObject({ kind: "partition", groups: [["leader"], ["rest"]] });
    expect(faults.at(-1)).toMatchObject({ node: `${id}.node`, since: `${id}.start`, until: `${id}.stop` });
    expect(faults.at(-1)).toMatchObject({ offset: expect.stringMatching(/^-/) as string });
  });

  it("gets old messages after its leader has resumed, in a run that replays", async () => {
    const { result, written, own, seed } = await (await openSearch()).play("hold messages");
    const pause = own.find(({ kind }) => kind === "pause")!;
    const held = own.filter(({ kind }) => kind === "hold")[1]!;
    expect(held.groups[1]).toEqual(pause.groups[0]);
    expect(held.startedAt).toBeLessThan(pause.startedAt);
    expect(held.stoppedAt).toBeGreaterThan(pause.stoppedAt);
    expect(result.outcome).toBe("holds");
    expect((await runScenario(written(), { seed })).result.digest).toBe(result.digest);
  });

  it.each(["pauses", "delays", "losses", "mixed"])("gets no such messages without %s", async (family) => {
    const { names } = await openSearch(`explore: { without: [${family}] }`);
    expect(names.filter((name) => name.startsWith("hold messages"))).toEqual([]);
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
