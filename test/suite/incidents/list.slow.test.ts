// The rows that a scenario gets, and the moments at which they strike.
import { describe, expect, it } from "vitest";
import { generatePlan } from "../../../src/examine/draw-faults.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import { project } from "../../lab/stack/project.ts";
import { createStack, listRows, LOAD, SERVICES } from "./play.ts";

const PAY = { program: "http-stub", config: { routes: { "POST /charges": { status: 201 } } } };
const REDIS = { program: "redis" };

const { load } = project({
  "feed.mjs": `
    import { createServer, get } from "node:http";
    if (process.argv[2] === "serve")
      createServer((_, response) => setInterval(() => response.write("data: x\\n\\n"), 1_000)).listen(80);
    else get("http://feed/all", (response) => response.resume());`,
});

describe("the rows of a service", () => {
  it("have no length that is a multiple of half a second", async () => {
    const { incidents } = await listRows(createStack("stuck breaker", PAY, { workload: LOAD }));
    expect(incidents.length).toBeGreaterThan(12);
    // The length of storms is their scale, and no fault's.
    const single = incidents.filter(({ isStorm }) => !isStorm);
    expect(single.filter(({ length }) => length > 0 && length % 500_000 === 0)).toEqual([]);
  });

  it("strike just after the call that a check names, and later just before it", async () => {
    const checks = ["all", { "at-most-once": { call: "db POST /charges", by: "body" } }];
    const { play } = await listRows(
      createStack("charges twice", PAY, { nodes: [{ name: "store", ...REDIS }], checks }),
    );
    const findStart = async (timing: number) =>
      (await play("app is killed", timing)).trial.written().input.faults?.at(-1)?.at;
    expect(await findStart(1)).toMatchObject({ after: "app -> db POST /charges" });
    expect(await findStart(5)).toMatchObject({ before: "app -> db POST /charges" });
  });

  it("never wait for a call that came only at the start", async () => {
    const { incidents, names } = await listRows({ ...createStack("rare call", REDIS), duration: "30s" });
    expect(new Set(incidents.flatMap(({ sites }) => sites.map(({ name }) => name)))).toEqual(
      new Set(["app -> db INCR ticks"]),
    );
    expect(names).not.toContain("reconnects to db are reset too");
  });

  it("count no downtime for a lull", async () => {
    const { play } = await listRows(createStack("idle", REDIS, { workload: LOAD, env: { FIXED: "1" } }));
    const { metrics, trial } = await play("idle connections of app are dropped");
    expect(trial.result.counts.ok).toBeLessThan(60);
    expect(metrics?.["unserved"]?.value).toBe(0);
    expect(metrics?.["downtime"]?.value).toBeLessThan(1e6);
  });

  it("treat entries that run one file alike as replicas, also behind a balancer and without a dependency", async () => {
    const backends = ["backend01", "backend02", "backend03"];
    const { incidents, play } = await listRows({
      name: "compose",
      nodes: [
        ...backends.map((name) => ({ name, run: SERVICES, args: ["alone"], aliases: ["backends"] })),
        { name: "app", program: "load-balancer", config: { to: "backends:80" } },
      ],
      workload: [{ ...LOAD[0], rate: "3/s" }],
    });
    expect(incidents.filter(({ id }) => id.startsWith("kill "))).toMatchObject([
      { name: "backend is killed", nodes: backends },
    ]);
    const { verdict, trial } = await play("backend is deployed");
    expect(verdict).toBe("passed");
    expect(trial.result.faults[0]?.touched).toBe(3);
    expect(trial.result.verdicts.map(({ checker }) => checker)).toContain("work-resumes");
  });

  it("keep entries apart that one file gives different work", async () => {
    const other = { name: "other", run: SERVICES, args: ["gives up"], after: "db" };
    const { names } = await listRows(createStack("no listener", REDIS, { nodes: [other] }));
    expect(names).toEqual(expect.arrayContaining(["app is killed", "other is killed"]));
  });

  it("do not take an event stream within one file for a cluster", async () => {
    const nodes = "[{ name: feed, run: ./feed.mjs, args: [serve] }, { name: app, run: ./feed.mjs, after: feed }]";
    expect((await listRows(await load(`nodes: ${nodes}\nduration: 10s`))).names).toContain(
      "connections to feed are reset",
    );
  });
});

describe("the rows of a cluster", () => {
  const cluster = (count: number, more = {}) => ({
    name: "cluster",
    nodes: [{ program: "ha-node", name: "db", count }],
    workload: [{ kind: "kv", rate: "5/s" }],
    duration: "8s",
    ...more,
  });

  it("exist only where the scenario asks for incidents, and fit its size", async () => {
    expect((await listRows(cluster(3))).names).toEqual(["storms"]);
    const { names } = await listRows(cluster(3, { incidents: "all" }));
    expect(names.filter((name) => !/member|^all of|^storms/.test(name))).toHaveLength(13);
    expect(names).toEqual(expect.arrayContaining(["a member of db is killed", "all of db loses power twice"]));
    expect((await listRows(cluster(5, { incidents: "all" }))).names).toContain("the leader of db is in a minority");
  });

  it("hit the leader, in a run that repeats from its written form", async () => {
    const { play } = await listRows(cluster(3, { incidents: "all" }));
    const { verdict, metrics, trial } = await play("the leader of db is killed");
    expect(verdict).toBe("passed");
    expect(metrics?.["downtime"]?.value).toBeGreaterThan(100_000);
    expect((await runScenario(trial.written(), { seed: trial.result.seed })).result.digest).toBe(trial.result.digest);
  });
});

it("random plans of a service let its stub answer with errors, unless the stub is spared", async () => {
  const listKinds = async (more: object) => {
    const loaded = toLoadedScenario(createStack("stuck breaker", PAY, { workload: LOAD, plan: {}, ...more }));
    const kinds = new Set<string>();
    for (let seed = 1; seed <= 60; seed++)
      for (const { kind } of (await generatePlan(loaded, String(seed))).scenario.faults) kinds.add(kind);
    return [...kinds].filter((kind) => kind.startsWith("stub-")).sort();
  };
  expect(await listKinds({})).toEqual(["stub-errors", "stub-rate-limit", "stub-slow"]);
  expect(await listKinds({ explore: { spare: ["db"] } })).toEqual([]);
});

it.each([
  [{}, undefined],
  [{ save: "" }, expect.stringContaining("would lose data")],
])("restarts a Redis with %o if SIGTERM keeps its data", async (config, obstacle) => {
  const { incidents } = await listRows(createStack("loading", { program: "redis", config }));
  expect(incidents.find(({ name }) => name === "db restarts")!.obstacle).toEqual(obstacle);
});
