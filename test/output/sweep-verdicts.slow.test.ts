import { describe, expect, it } from "vitest";
import { sweepHtml, sweepJsonl, sweepText } from "../../src/output/sweep-reporters.ts";
import { sweepJunit } from "./formats.ts";
import { searchPlans, sweep, type SweepResult } from "../../src/index.ts";
import { mergeSweeps } from "../../src/search/sweep/merge.ts";
import { project } from "../lab/stack/project.ts";

const { load } = project({
  "proxy.mjs": `import { createServer } from "node:http";
    createServer((_, response) =>
      fetch("http://rates/today", { signal: AbortSignal.timeout(500) }).then(() => response.end(), () => response.writeHead(502).end()),
    ).listen(80);`,
  // Its data serves only the first round, so no longer run can make up for a request that a fault has ended.
  "once.mjs": `import { createServer } from "node:http";
    createServer((request, response) => fetch("http://rates/today").then(
      () => response.writeHead(request.url === "/1" ? 200 : 409).end(),
      () => response.writeHead(503).end(),
    )).listen(80);`,
  "sidecar.mjs": `import { createServer } from "node:http";
    await fetch("http://rates/today");
    createServer((_, response) => response.end()).listen(81);
    createServer((_, response) => fetch("http://localhost:81/").then(() => response.end())).listen(80);`,
  // One error, which a timer or an answer leads to; sometimes the data is wrong too.
  "fragile.mjs": `import { createServer } from "node:http";
    const fail = () => { throw new Error("already exists"); };
    if (process.env.FAILS && Math.random() < 0.5) setTimeout(fail, 50);
    else if (process.env.FAILS) fetch("http://rates/today").then(fail);
    const count = Math.random() < 0.5 ? 1 : 2;
    createServer((_, response) => response.end(JSON.stringify({ count }))).listen(80);`,
});
const RATES = "{ name: rates, program: http-stub, config: { routes: { GET /today: { status: 200 } } } }";
const report = (result: SweepResult) => ({
  result,
  exitCode: 0,
  isCoverageRequired: false,
  startedAt: "2026-01-01T00:00:00Z",
});

describe("the undecided runs of a search", async () => {
  const loaded = await load(`
    nodes: [${RATES}, { name: api, run: ./once.mjs }]
    workload: [{ kind: http, target: "http://api", clients: 1, rounds: 1, steps: [{ request: "GET /{n}", expect: 200 }] }]`);
  const options = { seeds: "1..12", plans: "search" } as const;
  const result = await sweep([loaded], options);
  const seeds = result.undecided!.map(({ seed }) => seed);
  const passed = 12 - seeds.length;
  const open = seeds.length;

  it("are never shown as passed", () => {
    expect(result.failures).toEqual([]);
    expect(sweepText(report(result))).toContain(`${passed} passed, ${open} inconclusive`);
    expect(sweepHtml(report(result), ".")).toContain(`${passed} runs passed, ${open} inconclusive`);
    for (const seed of seeds) expect(sweepHtml(report(result), ".")).toContain(`Seed ${seed}: inconclusive`);
  });

  it("have their seeds, their reasons and a command in every format", () => {
    const { seed, message } = result.undecided![0]!;
    expect(sweepText(report(result))).toContain(message);
    for (const text of [sweepText, sweepJunit, sweepJsonl].map((format) => format(report(result))))
      expect(text).toMatch(new RegExp(`explore \\S+ --seeds ${seed}\\b`));
  });

  it("are the same in merged shards, and searchPlans returns them", async () => {
    const shards = [
      await sweep([loaded], { ...options, shard: "2/2" }),
      await sweep([loaded], { ...options, shard: "1/2" }),
    ];
    expect(mergeSweeps(shards.map((one) => ({ file: "", result: one })))).toEqual(result);
    const [first] = (await searchPlans(loaded, { seed: 1, runs: 12 })).undecided!;
    await expect(searchPlans(loaded, { seed: 1, path: first!.path, runs: 1 })).rejects.toThrow(first!.reason);
  });
});

it("a search names the traffic at which no fault can start", async () => {
  const loaded = await load(`
    nodes: [${RATES}, { name: api, run: ./sidecar.mjs, after: rates }]
    workload: [{ kind: http, target: "http://api", after: api, rounds: 2, steps: [{ request: GET / }] }]`);
  const { plan } = await sweep([loaded], { seeds: "1", plans: "search" });
  expect(plan.scenarios[0]?.unreachable).toEqual([
    "api -> rates (only before or after the clients' work)",
    "api -> api (within one machine)",
  ]);
});

describe("the groups of a sweep", () => {
  const FINALLY = `finally: [{ request: "GET http://api/", equals: { json.count: 1 }, wait: 1s }]`;

  it("are one for one error, and one for the runs whose wrong data says more than that error", async () => {
    const loaded = await load(`
      nodes: [${RATES}, { name: api, run: ./fragile.mjs }, { name: job, run: ./fragile.mjs, env: { FAILS: 1 }, after: rates }]
      ${FINALLY}`);
    const { failures, groups } = await sweep([loaded], { seeds: "1..8" });
    const broken = failures.filter(({ what }) => what.includes("finally"));
    expect(groups.toSorted((a, b) => a.what.length - b.what.length)).toMatchObject([
      { count: 8 - broken.length, message: expect.stringContaining("already exists") as string },
      { count: broken.length, first: broken[0]?.seed, fingerprint: expect.stringMatching(/^finally/) as string },
    ]);
  });

  it("have one with a seed for a rule that only broke after another", async () => {
    const loaded = await load(`
      nodes: [{ name: api, run: ./fragile.mjs }]
      checks: [{ never: { process: up } }]
      ${FINALLY}`);
    const result = await sweep([loaded], { seeds: "1..8" });
    const broken = result.failures.filter(({ what }) => what.includes("finally"));
    expect(result.groups).toMatchObject([
      { count: 8, fingerprint: expect.stringMatching(/^never/) as string },
      { what: ["finally"], count: broken.length, first: broken[0]?.seed, isSecondary: true },
    ]);
    expect(sweepText(report(result))).toMatch(new RegExp(`finally.* first seed ${broken[0]?.seed ?? ""}`));
  });
});
