import { describe, expect, it } from "vitest";
import { runScenario, searchPlans, sweep } from "../../src/index.ts";
import type { LoadedScenario } from "../../src/lab/scenario/model.ts";
import { shrinkRun } from "../../src/search/sweep/shrink-failures.ts";
import { SEARCH_FAMILIES } from "../../src/sim/faults/actions.ts";
import { project } from "../lab/stack/project.ts";

const SERVE = `import { createServer } from "node:http";
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const ask = (path, method) => fetch("http://out" + path, { method }).then((answer) => answer.text());
  const serve = (handle) =>
    createServer((request, response) =>
      handle(request).then((value) => response.end(String(value ?? "")), () => response.writeHead(502).end()),
    ).listen(80);`;

const { load, run } = project({
  "echo.mjs": `${SERVE} serve(async ({ url }) => { console.log(url); await sleep(10); console.log("end"); });`,
  // Two requests for one coupon within 15 ms both get it.
  "coupon.mjs": `${SERVE}
    const used = new Set();
    let [twice, all] = [0, 0];
    serve(async ({ url }) => {
      if (url === "/twice" || url === "/all") return url === "/all" ? all : twice;
      all++;
      await ask("/me");
      if (used.has(url)) return;
      await sleep(15);
      if (used.has(url)) twice++;
      used.add(url);
    });`,
  // A pool of ten, whose slot an error does not return.
  "leak.mjs": `${SERVE}
    let free = 10;
    serve(async () => {
      if (free === 0) await new Promise(() => {});
      free--;
      await ask("/me");
      free++;
    });`,
  // With NESTED, a request takes a second slot of the pool while it holds one.
  "pool.mjs": `${SERVE}
    let free = 10;
    const take = async () => {
      for (let waited = 0; free === 0; waited++) if (waited < 15) await sleep(10); else throw new Error("timeout");
      free--;
    };
    serve(async () => {
      await take();
      try { await sleep(100); if (process.env.NESTED) { await take(); free++; } } finally { setTimeout(() => free++, process.env.NESTED ? 200 : 0); }
    });`,
  // Serves one request in a second. With LIMITS it turns the others away, and with STUCK it never wakes them.
  "serial.mjs": `import { createServer } from "node:http";
    const queue = [];
    const work = () => setTimeout(() => (queue.shift().end(), queue.length > 0 && !process.env.STUCK && work()), 1000);
    createServer((_, response) => {
      if (process.env.LIMITS && queue.length > 1) response.writeHead(429).end();
      else if (queue.push(response) === 1) work();
    }).listen(80);`,
  // Each replica bills after ten minutes; an entry of the cache is gone by then.
  "cron.mjs": `${SERVE}
    let cached = 1;
    setTimeout(() => { cached = 0; if (process.env.BILLS) ask("/bills", "POST"); }, 600_000);
    serve(async () => cached);`,
});
const OUT = "{ name: out, program: http-stub, config: { routes: { GET /me: {}, POST /bills: {} } } }";
const only = (family: string) => `explore: { without: [${SEARCH_FAMILIES.filter((one) => one !== family).join()}] }`;
const coupons = (check: string, more = "") =>
  load(`
    nodes: [${OUT}, { name: api, run: ./coupon.mjs }]
    workload: [{ kind: http, target: "http://api", clients: 3, keys: 3, until: 1s, steps: [{ request: "POST /{key}", retries: 2 }] }]
    finally: [${check}]
    ${more}`);

describe("clients that collide", () => {
  const send = async (keys: string) => {
    const { lines, result } = await run(`
      network: { latency: 2ms }
      nodes: [{ name: api, run: ./echo.mjs }]
      workload:
        - kind: http
          target: http://api
          clients: 2
          rounds: 1
          keys: 1000
          steps: [{ request: "GET /a/{key}/{v}", keep: { v: { between: [1, 999] } } }, { request: "GET /b/{key}" }]
          ${keys.replaceAll(", ", "\n          ")}`);
    expect(result.outcome).toBe("holds");
    const paths = lines.map((line) => line.replace("api: ", ""));
    return { order: paths.map((path) => path.slice(0, 2)).join(" "), paths: paths.filter((path) => path !== "end") };
  };

  it("send one step at one moment, with the same values or their own", async () => {
    const same = await send("collide: same-values");
    const own = await send("collide: same-step");
    expect([same.order, own.order]).toEqual(["/a /a en en /b /b en en", "/a /a en en /b /b en en"]);
    expect([new Set(same.paths).size, new Set(own.paths).size]).toEqual([2, 4]);
  });

  it("send neighbouring steps on one key", async () => {
    const { order, paths } = await send("collide: neighbours");
    expect(order).toMatch(/^\/a en (\/b \/a|\/a \/b) en en \/b en$/);
    expect(new Set(paths).size).toBe(2);
  });

  it("send the same requests one after another with inTurn", async () => {
    const together = await send("collide: same-values");
    const inTurn = await send("collide: same-values, inTurn: true");
    expect(inTurn).toEqual({ order: "/a en /a en /b en /b en", paths: together.paths });
  });
});

/** Searches until the first failure. A run is dropped if its variation of the load would fail a correct service too. */
async function search(loaded: LoadedScenario, runs: number) {
  const { failures, tallies } = await sweep([loaded], { seeds: `1..${runs}`, plans: "search", bail: 1 });
  expect(tallies[0]?.outcomes.inconclusive).toBeUndefined();
  const hasDropped = Object.values(tallies[0]?.families ?? {}).some((counts) => "dropped" in counts);
  return { failures, hasDropped };
}

describe("a search", () => {
  it("finds a plain race in its first run, without a fault", async () => {
    const { runs, found } = await searchPlans(await coupons("{ request: GET /twice, equals: 0 }"), { seed: 1 });
    expect([runs, found?.input.faults ?? []]).toEqual([1, []]);
    expect(found?.input.workload).toMatchObject([{ collide: "same-values", clients: 2 }]);
    expect((await runScenario(found!.input, { seed: found!.seed })).result.exitCode).toBe(1);
  });

  it("replaces the faults of a failure by a collision that fails in the same way", async () => {
    const loaded = await coupons("{ request: GET /twice, equals: 0 }");
    for (let seed = 1; seed <= 100; seed++) {
      const { plan, failures } = await sweep([loaded], { seeds: String(seed), plans: "search" });
      const failure = failures.find(({ family }) => family !== "collisions");
      if (failure === undefined) continue;
      const finding = await shrinkRun({ plan, scenarios: [loaded] }, failure);
      expect(finding?.family).toBe("collisions");
      expect(finding?.faultsBefore).toBeGreaterThan(0);
      return;
    }
    expect.unreachable("No fault made the race fail.");
  });

  it("drops a collision with which a check that counts fails in any order", async () => {
    const loaded = await coupons("{ request: GET /all, equals: 10 }", only("collisions"));
    expect(await search(loaded, 6)).toEqual({ failures: [], hasDropped: true });
  });

  it("takes one error path more often than a pool is large", async () => {
    const loaded = await load(`
      nodes: [${OUT}, { name: api, run: ./leak.mjs }]
      workload: [{ kind: http, target: "http://api", rate: 4/s, until: 1s, steps: [{ request: POST / }] }]
      ${only("losses")}`);
    const { found } = await searchPlans(loaded, { seed: 1, runs: 10 });
    expect([found?.fingerprint.split(":")[0], found?.input.faults?.length]).toEqual(["work-resumes", 10]);
  });

  it.each([
    ["pool", "{ NESTED: 1 }", true, ""],
    ["pool", "{}", false, ""],
    ["serial", "{ STUCK: 1 }", true, "duration: 15s"],
    ["serial", "{}", false, "duration: 15s"],
    ["serial", "{ LIMITS: 1 }", false, ""],
  ])("tells a service that is stuck from one that is busy: %s %s", async (name, env, isStuck, end) => {
    const loaded = await load(`
      nodes: [{ name: api, run: ./${name}.mjs, env: ${env} }]
      ${end}
      workload: [{ kind: http, target: "http://api", rounds: 1, steps: [{ request: GET /, expect: 200 }] }]
      ${only("collisions")}`);
    const { failures, hasDropped } = await search(loaded, 6);
    expect(failures).toHaveLength(isStuck ? 1 : 0);
    expect(hasDropped).toBe(!isStuck);
  });

  const cron = (rest: string, env = "{}") =>
    load(`
      nodes: [${OUT}, { name: api, run: ./cron.mjs, count: 2, env: ${env} }]
      workload: [{ kind: http, target: "http://api", until: 1s, steps: [{ request: GET / }] }]
      ${only("timers")}
      ${rest}`);

  it("waits for a timer that replicas fire together, long after the clients", async () => {
    const loaded = await cron("checks: [all, { at-most-once: { call: out POST /bills } }]", "{ BILLS: 1 }");
    const { failures } = await search(loaded, 4);
    expect(failures).toMatchObject([{ family: "timers", what: [expect.stringContaining("at-most-once") as string] }]);
  });

  it("does not blame a service for data that has expired by then", async () => {
    const loaded = await cron("finally: [{ request: GET /, equals: 1 }]");
    expect(await search(loaded, 4)).toEqual({ failures: [], hasDropped: true });
  });
});

describe("faults at the requests of a client", () => {
  const api = (until: string, rest: string) => `
    nodes: [{ name: api, run: ./echo.mjs }]
    workload: [{ kind: http, target: "http://api", clients: 1, rate: 1/s, until: ${until}, steps: [{ request: POST /a, expect: 200 }] }]
    ${rest}`;

  it("each excuse their own request, also after one that was never sent", async () => {
    const faults = `faults:
      - { kind: reset, at: { before: c -> api POST /a, nth: 2 } }
      - { kind: reset, at: { after: c -> api POST /a, nth: 3 } }`;
    const { result } = await runScenario(await load(api("6s", faults)), { seed: "1" });
    expect([result.outcome, result.faults.map(({ touched }) => touched)]).toEqual(["holds", [1, 1]]);
  });

  it("leave no run of a search undecided because the client had no time left", async () => {
    const { tallies } = await sweep([await load(api("2s", only("losses")))], { seeds: "1..8", plans: "search" });
    expect(tallies[0]?.outcomes).toEqual({ holds: 8 });
  });
});
