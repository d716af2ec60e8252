import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, renameSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { junitProblems } from "../output/junit-schema.ts";
import { installCopy } from "../docs/installed-copy.ts";
import { commandsOf, snippetsOf } from "../docs/snippets.ts";
import { CLI, createFolder, POLLER, SHOP } from "./folder.ts";

const ends = (code: number, text: RegExp) => ({ code, text: expect.stringMatching(text) });

describe("a suite", () => {
  it("passes harmless commits, and fails a regression with its old and its new cost", async () => {
    const { path, run, read, edit } = createFolder(SHOP);
    expect(run("run shop.yaml --update")).toMatchObject(ends(0, /Wrote shop.accepted/));
    const first = read("shop.accepted");
    renameSync(join(path, "api.mjs"), join(path, "main.mjs"));
    edit("shop.yaml", "./api.mjs", "./main.mjs, env: { ZONE: a }");
    edit("shop.yaml", "/price", "/v2/price");
    edit("main.mjs", '/rate"', '/v2/rate?" + Math.random()');
    expect(run("run shop.yaml")).toMatchObject(ends(0, /GET \/v2\/price is taken to be the renamed[^]*2 unchanged/));
    expect(run("run shop.yaml --update")).toMatchObject(ends(0, /2 unchanged/));
    // The costs are within their margins, so only the name changes.
    const accepted = read("shop.accepted");
    expect(accepted).toBe(first.replaceAll("/price", "/v2/price"));

    for (const file of ["shop.yaml", "main.mjs"]) edit(file, "tax", "vat");
    edit("main.mjs", "28000", "2800");
    const worse = run("run shop.yaml --reporter default,github --output-file.junit=junit.xml");
    expect(worse).toMatchObject(
      ends(1, /^✗ shop › vat is unreachable got worse\n {2}downtime \S+ s → 5\d[^]*1 worse, 1 unchanged/),
    );
    expect(read("summary.md")).toMatch(
      /^## Faultline: 1 worse, 1 unchanged\n\n- ❌ .*failed requests \d+ → 5\d\b.*--seed incident/,
    );
    const [, unserved] = /failed requests \d+ → (\d+)/.exec(read("summary.md")) ?? [];
    expect(read("summary.md")).toMatch(new RegExp(`^\\| vat is unreachable .* \\| ${unserved} \\|`, "m"));
    expect(await junitProblems(read("junit.xml"))).toEqual([]);
    expect(read("junit.xml")).toMatch(/name="shop › vat is unreachable".*\n *<failure type="worse"/);
    const [, timeline = "?"] = /href="([^"]+)">Open timeline/.exec(read("reports/suite-shop/index.html")) ?? [];
    const { digest } = JSON.parse(read(join("reports/suite-shop", timeline, "../result.json")));
    const [, replay] = /replay faultline (.*)/.exec(worse.text) ?? [];
    expect(run(`${replay} --verify --no-report`)).toMatchObject(ends(0, new RegExp(String(digest))));

    edit("main.mjs", "2800", "280000");
    expect(run("run --last-failed")).toMatchObject(ends(0, /shop: 1 better\n[^]*--update/));
    edit("shop.yaml", '"* is unreachable", ', "");
    edit("shop.yaml", "1/s", "4/s");
    expect(run("run shop.yaml")).toMatchObject(ends(3, /the load changed[^]*1 gone, 1 not comparable/));
    expect(run("diff shop.accepted reports/suite-shop")).toMatchObject(ends(3, /tax is unreachable is gone/));
    expect(read("shop.accepted")).toBe(accepted);
  });

  it("has the same rows with any number of workers, in a shard and alone", () => {
    const { run } = createFolder(SHOP);
    const rows = (flags: string) =>
      JSON.parse(run(`run shop.yaml --json --no-report ${flags}`).stdout).suite.rows as unknown[];
    const all = rows("--workers 1");
    expect(all).toMatchObject([{ name: "tax is unreachable", ran: 3 }, { name: "api is killed" }]);
    expect(rows("--workers 2")).toEqual(all);
    expect([...rows("--shard 1/2"), ...rows("-t killed")]).toEqual(all);
    expect(run("run shop.yaml --shard 9/9")).toMatchObject(ends(0, /^Nothing to run: shard 9\/9 is empty/m));
    expect(run("list shop.yaml")).toMatchObject(ends(0, /^shop › api is killed /m));
  });

  it("knows an accepted crash after its line has moved, and still finds a second one", () => {
    const { run, edit } = createFolder(POLLER);
    expect(run("run poller.yaml -u")).toMatchObject(ends(0, /Accepted 1 failure:\n.*poller -> licence GET \/check/));
    edit("poller.mjs", "const get", "\n\nconst get");
    edit("poller.mjs", "/check", "/v2/check");
    expect(run("run poller.yaml")).toMatchObject(ends(0, /3 unchanged, 1 known failure/));
    expect(run("run poller.yaml --strict --no-report")).toMatchObject(ends(1, /exit 1/));
    expect(run("explore poller.yaml --seeds incidents-1 --no-report")).toMatchObject(ends(0, /known .*licence/));
    edit("poller.mjs", ".catch(() => {})", "");
    expect(run("run poller.yaml --no-report")).toMatchObject(ends(1, /new failure: .*poller -> bank GET \/rates/));
    expect(run("run poller.yaml -u --no-report")).toMatchObject(ends(0, /poller: 1 worse and accepted, /));
  });

  it("accepts nothing of a scenario that fails without faults, and earns nothing with an unused store", () => {
    const { path, run, edit, read } = createFolder(SHOP);
    edit("shop.yaml", "expect: 200", "expect: 201");
    expect(run("run shop.yaml -u --no-report")).toMatchObject(ends(1, /does not pass without faults/));
    edit("shop.yaml", "expect: 201", "expect: 200");
    edit("shop.yaml", "nodes:", "nodes:\n  - { name: cache, program: redis }");
    edit("shop.yaml", '"* is unreachable", "* is killed"', "cache");
    expect(run("run shop.yaml -u")).toMatchObject(
      ends(3, /not exercised[^]*request: GET[^]*No incident was exercised/),
    );
    expect(existsSync(join(path, "shop.accepted"))).toBe(false);
    edit("shop.yaml", "timings", "timing");
    expect(run("run shop.yaml --reporter github")).toMatchObject(ends(2, /^::error file=shop.yaml,line=6.*timings/));
    expect(read("summary.md")).toContain("invalid input");
  });

  it.each(["recovers", "{ recovers: { bound: 10s } }", "work-stays-solo"])(
    "runs and is searched with %s as its only rule, which needs a fault",
    (rule) => {
      const { run, write, edit } = createFolder(SHOP);
      write("api.mjs", `setInterval(() => fetch("http://tax/sum", { method: "POST" }).catch(() => {}), 1000);`);
      edit("shop.yaml", "GET /*", "POST /*");
      edit("shop.yaml", "workload:", `checks: [${rule}]\nduration: 30s\n# workload:`);
      edit("shop.yaml", ', "* is killed"], timings: 3', "], timings: 1");
      const { suite } = JSON.parse(run("run shop.yaml --json --no-report").stdout);
      expect(suite).toMatchObject({ exitCode: 0, rows: [{ verdict: "passed" }] });
      expect(suite.checked).toContain(/[\w-]+/.exec(rule)![0]);
      expect(run("explore shop.yaml --runs 3 --no-report")).toMatchObject(ends(0, /3 runs, no finding/));
    },
  );

  it("judges the recovery from a step of a clock", () => {
    const { run, edit } = createFolder(POLLER);
    edit(
      "poller.yaml",
      '"connections * are reset", "* licence go silent"',
      '"* is set back", "connections to bank are reset"',
    );
    expect(run("run poller.yaml --checks recovers --no-report")).toMatchObject(ends(0, /2 survived/));
  });

  it("says how to list a rule that only some incidents exercise", () => {
    const { run, edit } = createFolder({
      "db.yaml": `nodes: [{ program: ha-node, name: db, count: 3 }]
workload: [{ kind: kv, rate: 5/s }]
incidents: { only: ["the leader of db is isolated", "the leader of db is killed"], timings: 1 }
checks: [cut-off-leader-stops]
duration: 12s`,
    });
    const advice = /checks: \[all, cut-off-leader-stops\]/;
    expect(run("run db.yaml --no-report")).toMatchObject(ends(3, advice));
    expect(run("explore db.yaml --runs 1 --no-report")).toMatchObject(ends(3, advice));
    edit("db.yaml", "[cut-off", "[all, cut-off");
    expect(run("run db.yaml --no-report")).toMatchObject(ends(0, /2 survived/));
  });

  it("compares written faults too, and does not pass once they are gone", () => {
    const { text } = snippetsOf("docs/guides/ci.md").find(({ file }) => file === "failover.yaml")!;
    const { run, edit } = createFolder({ "failover.yaml": text });
    expect(run("run . -u --no-report").code).toBe(0);
    edit("failover.yaml", "300ms", "2s");
    expect(run("run . --no-report")).toMatchObject(ends(1, /leader is isolated for 6 s got worse\n {2}downtime/));
    edit("failover.yaml", "faults:", "# faults:");
    expect(run("run . --no-report")).toMatchObject(ends(3, /written faults is gone/));
  });

  it("keeps its rows after Ctrl-C, and accepts none", async () => {
    const { path, env, edit, read } = createFolder(SHOP);
    edit("shop.yaml", "timings: 3", "timings: 1000");
    const child = spawn(process.execPath, [CLI, "run", "shop.yaml", "-u", "--reporter", "verbose"], { cwd: path, env });
    child.stderr.on("data", (text) => String(text).includes("api is killed") && child.kill("SIGINT"));
    expect(await once(child, "exit")).toEqual([130, null]);
    expect(JSON.parse(read("reports/suite-shop/suite.json")).rows).toMatchObject([
      { verdict: "passed" },
      { verdict: "passed" },
    ]);
    expect(existsSync(join(path, "shop.accepted"))).toBe(false);
  });

  it("gives vitest a test for each row, also for a team's own incident with a limit", () => {
    const { path, node, edit } = createFolder({
      ...SHOP,
      "shop.test.mjs": 'import { simSuite } from "faultline/vitest";\nawait simSuite("shop.yaml");',
    });
    const own =
      "{ name: a long pause, faults: [{ kind: pause, node: api, for: 4s }], expect: [{ metric: downtime, max: 1s }] }";
    edit("shop.yaml", "timings: 3", `timings: 1, add: [${own}]`);
    installCopy(path);
    expect(node(resolve("node_modules/vitest/vitest.mjs"), "run")).toMatchObject(
      ends(1, /1 failed \| 2 passed[^]*shop › a long pause[^]*--seed incident.a-long-pause.1/),
    );
  });
});

it("a kept case follows its scenario, and names the nearest call once its fault no longer starts", () => {
  const { path, run, read, edit } = createFolder(POLLER);
  expect(run("shrink poller.yaml -t licence.are.reset --keep --measure-for 0s")).toMatchObject(ends(0, /extends/));
  const kept = join("scenarios/corpus", readdirSync(join(path, "scenarios/corpus"))[0]!);
  expect(read(kept)).not.toMatch(/^nodes/m);
  expect(run("explore poller.yaml --seeds incidents-1 --no-report")).toMatchObject(ends(0, /known .*licence/));
  renameSync(join(path, "poller.mjs"), join(path, "main.mjs"));
  edit("poller.yaml", "poller.mjs", "main.mjs");
  edit("main.mjs", '/check")', '/check").catch(() => {})');
  expect(run("corpus --fixed-by catch")).toMatchObject(ends(0, /1 fixed; all as expected/));
  edit("main.mjs", '/check").catch(() => {})', '/v2/check")');
  expect(run("corpus")).toMatchObject(ends(3, /nearest call is "poller -> licence GET \/v2\/check"/));
  edit(kept, "/check", "/v2/check");
  expect(run("corpus --no-report")).toMatchObject(ends(1, /uncaught error/));
});

it(
  "the README's commands give a table for a Compose file with a port, a store and a worker",
  { timeout: 600_000 },
  () => {
    const connect =
      'import { Redis } from "ioredis";\nconst redis = new Redis(process.env.REDIS_URL, OPTIONS).on("error", () => {});\n';
    const { path, node, read } = createFolder({
      "package.json": '{ "name": "shop", "type": "module", "dependencies": { "ioredis": "*" } }',
      "api.js": `${connect.replace("OPTIONS", "{}")}import { createServer } from "node:http";
      createServer((_, response) => response.end("ok")).listen(3000);`,
      "worker.js": `${connect.replace("OPTIONS", "{ commandTimeout: 1000 }")}setInterval(() => redis.incr("ticks").catch(() => {}), 2000);`,
      "compose.yaml": `services:
  redis: { image: "redis:7" }
  api: { build: ., command: node api.js, ports: ["3000:3000"], restart: always, environment: { REDIS_URL: "redis://redis" } }
  worker: { build: ., command: node worker.js, restart: always, environment: { REDIS_URL: "redis://redis" } }
`,
    });
    installCopy(path);
    symlinkSync(resolve("node_modules/ioredis"), join(path, "node_modules/ioredis"));
    const commands = commandsOf(snippetsOf("README.md").find(({ text }) => text.includes("faultline init"))!);
    expect(commands.map(({ args }) => node("node_modules/faultline/dist/cli/start.js", ...args))).toMatchObject([
      ends(0, /api answers GET/),
      ends(0, /redis is unreachable for .* survived[^]*api is killed .* survived[^]*worker is killed .* survived/),
    ]);
    expect(read(`scenarios/${readdirSync(join(path, "scenarios"))[0]}`)).toContain("worker is paused:");
  },
);

it("a kept case waits for no call of a bystander, and inherits the steps of its workload", () => {
  const { path, run, read, edit } = createFolder({ ...POLLER, "api.mjs": SHOP["api.mjs"].replace("tax", "bank") });
  edit(
    "poller.yaml",
    "duration: 15s",
    `  - { name: api, run: ./api.mjs }
workload: [{ kind: http, target: "http://api", rate: 1/s, steps: [{ request: GET /price, expect: 200 }] }]
faults: [{ kind: partition, shape: isolate, node: licence, at: { after: api -> bank GET /rate, nth: 4 }, for: 5s }]
duration: 15s`,
  );
  expect(run("shrink poller.yaml --seed 1 --keep --runs 3 --measure-for 0s")).toMatchObject(ends(0, /extends/));
  const kept = read(join("scenarios/corpus", readdirSync(join(path, "scenarios/corpus"))[0]!));
  expect(kept).toMatch(/kind: partition.*after: poller -> licence GET/);
  expect(kept).not.toMatch(/bank|price/);
});
