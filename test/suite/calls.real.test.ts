// The rows that break single calls, the counts that retries hide, and the error handlers that never ran.
import { spawnSync } from "node:child_process";
import { rolldown } from "rolldown";
import { expect, it } from "vitest";
import { createFolder } from "./folder.ts";

const API = `import { createServer } from "node:http";

async function post(path, order, key) {
  for (let attempt = 1; attempt < 3; attempt++) {
    try {
      const headers = { "content-type": "application/json", ...(key && { "idempotency-key": key }) };
      const options = { method: "POST", headers, body: JSON.stringify({ order }), signal: AbortSignal.timeout(500) };
      const response = await fetch("http://erp" + path, options);
      await response.text();
      if (response.ok) return true;
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
  return false;
}

createServer(async (request, response) => {
  const order = request.url.slice(1);
  let isDone = await post("/invoices", order, "invoice-" + order);
  isDone &&= await post("/vouchers", order, "voucher-" + order);
  response.writeHead(isDone ? 201 : 503).end();
})
  .on("error", (error) => {
    console.error(error);
  })
  .listen(80);
`;
/** Counted by hand, with the first lines of the two handlers. */
const STATEMENT_LINES = [4, 5, 6, 7, 8, 9, 10, 11, 12, 15, 18, 19, 20, 21, 22, 24, 25];
const write = { status: 201, idempotencyKey: "Idempotency-Key" };
const createShop = (only: string[]) => ({
  "api.mjs": API,
  "shop.yaml": JSON.stringify({
    nodes: [
      { name: "erp", program: "http-stub", config: { routes: { "POST /invoices": write, "POST /vouchers": write } } },
      { name: "api", run: "./api.mjs" },
    ],
    workload: [
      {
        kind: "http",
        target: "http://api",
        rate: "1/s",
        until: "10s",
        steps: [{ request: "POST /{uuid}", expect: 201 }],
      },
    ],
    incidents: { only, timings: 1 },
  }),
});

it("breaks each call in each way, and names the line of one that lacks its idempotency key", async () => {
  const folder = createFolder(createShop(["each call to erp fails once"]));
  expect((await folder.runWarm("run shop.yaml --update --no-report")).text).toContain("2 call sites were broken.");
  folder.write("api.mjs", API.replace(', "voucher-" + order', ""));
  const { code, text } = await folder.runWarm("run shop.yaml --no-report");
  expect(text).toMatch(
    /This happens if one call loses its answer: api -> erp POST \/vouchers at api\.mjs:8, from api\.mjs:21/,
  );
  expect(code).toBe(1);
});

it("finds a storm of retries", async () => {
  const folder = createFolder(createShop(["erp answers 503"]));
  await folder.runWarm("run shop.yaml --update --no-report");
  folder.write("api.mjs", API.replace("attempt < 3", "attempt < 9"));
  expect((await folder.runWarm("run shop.yaml --no-report")).text).toMatch(
    /got worse\n +calls in the outage \d+% → \d+%/,
  );
});

it("lists the error handlers that never ran, with a cold cache and a warm one, one worker and two", () => {
  const folder = createFolder(createShop(["erp refuses connections", "erp answers 503"]));
  const read = (flags: string) => {
    const { text } = folder.run(`run shop.yaml --coverage ${flags}`);
    return [/\d+ of \d+ error handlers ran.*\n(?: .*\n)*/.exec(text)?.[0], folder.read("reports/lcov.info")];
  };
  const [listed, lcov] = read("--workers 2");
  expect(listed).toBe("1 of 2 error handlers ran. These never did:\n  api.mjs:24\n");
  expect(lcov?.match(/^DA:\d+,0$/gm)).toEqual(["DA:24,0", "DA:25,0"]);
  expect(lcov?.match(/^DA:\d+/gm)?.map((line) => Number(line.slice(3)))).toEqual(STATEMENT_LINES);
  folder.run("run shop.yaml --no-report");
  expect(read("--workers 1")).toEqual([listed, lcov]);
  expect(read("-t 503")[0]).toBe("0 of 2 error handlers ran. These never did:\n  api.mjs:11\n  api.mjs:24\n");
});

it("counts a bundle by the lines of its source, in a file that genhtml reads", async ({ skip }) => {
  const folder = createFolder(createShop(["erp answers 503"]));
  const bundle = await rolldown({ input: `${folder.path}/api.mjs`, platform: "node" });
  await bundle.write({ file: `${folder.path}/dist/api.mjs`, sourcemap: true, minify: true });
  folder.edit("shop.yaml", "./api.mjs", "./dist/api.mjs");
  expect((await folder.runWarm("run shop.yaml --coverage")).text).toContain(
    "These never did:\n  api.mjs:11\n  api.mjs:24\n",
  );

  const options = { cwd: folder.path, encoding: "utf8" } as const;
  const { stdout, error } = spawnSync("genhtml", ["--branch-coverage", "-o", "html", "reports/lcov.info"], options);
  skip(error !== undefined, "genhtml is not installed");
  expect(stdout).toContain("(0 of 2 branches)");
});

it("counts the requests that fail after a break is over, as when an error is cached", async () => {
  const api = `import { createServer } from "node:http";
let rate;
setInterval(() => (rate = undefined), 4000);
createServer(async (_, response) => {
  rate ??= fetch("http://erp/invoices", { method: "POST", signal: AbortSignal.timeout(200) }).then((answer) => answer.text());
  await rate.catch(() => { response.statusCode = 503; rate = undefined; });
  response.end("ok");
}).listen(80);
`;
  const folder = createFolder({ ...createShop(["each call to erp fails once"]), "api.mjs": api });
  folder.edit("shop.yaml", '"expect":201', '"expect":200');
  folder.edit("shop.yaml", '"until":"10s"', '"until":"20s"');
  expect((await folder.runWarm("run shop.yaml --update --no-report")).code).toBe(0);
  folder.edit("api.mjs", "rate = undefined; }", "}");
  expect((await folder.runWarm("run shop.yaml --no-report")).text).toMatch(/got worse[^]* 0 → \d+[^]*api\.mjs:5/);
});

it("finds a worker without a load that stops 25 s after an outage", async () => {
  const worker = `let hasFailed = false;
const timer = setInterval(async () => {
  const answer = await fetch("http://erp/invoices", { method: "POST" }).catch(() => {});
  if (answer && hasFailed) setTimeout(() => clearInterval(timer), 25_000);
  hasFailed = !answer;
}, 1000);
setInterval(() => {}, 1000);
`;
  const { nodes, incidents } = JSON.parse(createShop(["erp refuses connections"])["shop.yaml"]);
  const folder = createFolder({
    "api.mjs": worker,
    "shop.yaml": JSON.stringify({ nodes, incidents, duration: "15s" }),
  });
  expect((await folder.runWarm("run shop.yaml --no-report")).text).toContain(
    "POST /invoices to erp never succeeded again",
  );
  folder.edit("api.mjs", "clearInterval(timer)", "{}");
  expect((await folder.runWarm("run shop.yaml --no-report")).code).toBe(0);
});

it("finds lost work in the runs of a search that are no incidents", async () => {
  const folder = createFolder({
    ...createShop(["erp answers 503"]),
    "api.mjs": API.replace("isDone ? 201 : 503", "201"),
  });
  folder.edit("api.mjs", "attempt < 3", "attempt < 2");
  const { text, code } = await folder.runWarm("explore shop.yaml --seeds 1..6 --no-report");
  expect(text).toMatch(/Finding 1: \d+ of \d+ .* never reached erp POST /);
  expect(code).toBe(1);
});

it("counts the attempts that fail in a deployment without draining, although retries cure them", async () => {
  const server = `import { createServer } from "node:http";
const server = createServer((request, response) => setTimeout(() => response.end(), 900)).listen(80);
process.once("SIGTERM", () => server.close(() => process.exit(0)));
`;
  const steps = [{ request: "GET /", expect: 200, retries: 5 }];
  const folder = createFolder({
    "api.mjs": server,
    "api.yaml": JSON.stringify({
      nodes: [
        { name: "api", run: "./api.mjs", count: 2 },
        { name: "lb", program: "load-balancer", config: { to: "api:80" } },
      ],
      workload: [{ kind: "http", target: "http://lb", rate: "8/s", clients: 8, until: "6s", steps }],
      incidents: { only: ["api is deployed"], timings: 1 },
    }),
  });
  await folder.runWarm("run api.yaml --update --no-report");
  folder.edit("api.mjs", "server.close(() => process.exit(0))", "process.exit(0)");
  expect((await folder.runWarm("run api.yaml --no-report")).text).toMatch(
    /got worse\n(.*\n)* +cured failures \d+ → \d+/,
  );
});

it("counts a connection that an error path keeps, and names the call", async () => {
  const worker = `import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ host: "db", user: "postgres", max: 10 }).on("error", () => {});
pool.on("connect", (client) => client.on("error", () => {}));
async function work() {
  const client = await pool.connect();
  try {
    await client.query("SELECT 1");
    client.release();
  } catch (error) {
    client.release(error);
  }
}
setInterval(() => work().catch(() => {}), 1000);
`;
  const nodes = [
    { name: "db", program: "postgres" },
    { name: "worker", run: "./worker.mjs", after: "db" },
  ];
  const scenario = { nodes, duration: "10s", incidents: { only: ["each call to db fails once"] } };
  const folder = createFolder({ "worker.mjs": worker, "db.yaml": JSON.stringify(scenario) });
  expect((await folder.runWarm("run db.yaml --update --no-report")).text).toContain("1 survived");
  folder.edit("worker.mjs", "client.release(error);", "");
  expect((await folder.runWarm("run db.yaml --no-report")).text).toMatch(
    /kept connections 0 → \d[^]*SELECT.* at worker\.mjs:7/,
  );
});
