// What a table leaves out to save time, and what it must still find.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { watchSimulations } from "../../src/lab/run/simulations.ts";
import { planSuite } from "../../src/suite/plan-suite.ts";
import { createLocalJobs } from "../../src/suite/suite-jobs.ts";
import { SuiteRun } from "../../src/suite/suite-run.ts";
import type { SuiteResult } from "../../src/suite/suite.ts";
import type { RunResult } from "../../src/results/result.ts";
import { createFolder, POLLER, SHOP } from "./folder.ts";

const SLOW = { timeout: 120_000 };
const BANK = '{ name: bank, program: http-stub, config: { routes: { GET /*: { body: "1" } } } }';
const call = 'fetch("http://bank/rates", { signal: AbortSignal.timeout(500) }).then((answer) => answer.text())';
const createWorker = (code: string, keys: string) =>
  createFolder({ "w.mjs": code, "w.yaml": `nodes: [{ name: w, run: ./w.mjs, restart: always }, ${BANK}]\n${keys}\n` });
const runJson = (folder: ReturnType<typeof createFolder>, line: string) =>
  JSON.parse(folder.run(`${line} --json`).stdout) as RunResult & { suite: SuiteResult };

it("ends a row at its first failure, writes one timeline for it, and still compares the table", SLOW, () => {
  const folder = createFolder(POLLER);
  folder.edit("poller.yaml", "timings: 1", "timings: 3");
  const { code, stdout } = folder.run("run poller.yaml --workers 2");
  expect(code).toBe(1);
  expect(stdout).toMatch(/connections to licence are reset +failed {2}.*row\.\w{5}\.1\n/);
  expect(JSON.parse(folder.read("reports/suite-poller/suite.json")).rows).toContainEqual(
    expect.objectContaining({ name: "connections to licence are reset", failedAt: 1, ran: 1 }),
  );
  expect(stdout).toMatch(
    /1 more row failed in the same way.*\n.*--seed incident.connections-to-licence-go-silent.1 --open/,
  );
  expect(stdout).toContain("To accept these results");
  expect(folder.read("reports/suite-poller/index.html")).toMatch(
    /The same failure is in <a href="[^"]*licence-are-reset/,
  );

  folder.write("before.json", folder.read("reports/suite-poller/suite.json"));
  expect(folder.run("diff before.json reports/suite-poller/suite.json").code).toBe(0);
  folder.edit("poller.mjs", 'get("http://licence/check")', 'get("http://licence/check").catch(() => {})');
  folder.run("run poller.yaml --reports fixed");
  expect(folder.run("diff fixed/suite-poller/suite.json before.json")).toMatchObject({ code: 1 });
  expect(readdirSync(join(folder.path, "fixed")).filter((name) => name.includes("incident"))).toEqual([]);
});

it("replays a row without planning its table, until a program or its data changes", SLOW, () => {
  const folder = createFolder({ ...POLLER, "period.txt": "2000" });
  const period = 'Number(process.getBuiltinModule("fs").readFileSync(`${import.meta.dirname}/period.txt`, "utf8"))';
  folder.edit("poller.mjs", 'check"), 2000', `check"), ${period}`);
  const replay = () => {
    const { text } = folder.run(
      "run poller.yaml --seed incident.connections-to-licence-are-reset.1 --reporter verbose",
    );
    const [, digest] = /digest (\w+)/.exec(text) ?? [];
    return { digest, hasFailed: text.includes("exit 1"), hasPlanned: text.includes("first baseline, seed survey") };
  };
  const planned = replay();
  expect(planned).toMatchObject({ hasFailed: true, hasPlanned: true });
  folder.run("run poller.yaml -t licence.are.reset --no-report");
  expect(replay()).toEqual({ ...planned, hasPlanned: false });

  folder.write("period.txt", "1500");
  expect(replay()).toMatchObject({ hasFailed: true, hasPlanned: true });
  folder.write("period.txt", "2000");
  folder.write("poller.mjs", `${folder.read("poller.mjs")}\n// changed`);
  expect(replay()).toEqual(planned);
});

it("keeps the verdict of a row that is interrupted while it looks for the lines of its failure", SLOW, async () => {
  const [loaded] = await loadFile(join(createFolder(POLLER).path, "poller.yaml"));
  const interruption = new AbortController();
  const doJob = createLocalJobs(loaded!, interruption.signal);
  const plan = await planSuite(loaded!, { hasIncidents: true });
  const suite = new SuiteRun(loaded!, plan, { doJob, output: undefined, isUpdate: false });
  const row = suite.all.find(({ planned }) => planned.name === "connections to licence are reset")!;
  onTestFinished(
    watchSimulations({
      onProgress({ purpose }) {
        if (purpose === "trace of tasks") interruption.abort(130);
      },
    }),
  );
  expect(await row.runNext()).toBe(false);
  expect(row.judge()).toMatchObject({ verdict: "failed", exitCode: 1 });
});

it.each([
  ["a crash", 'throw new Error("stale retry")', "no-uncaught-exception"],
  ["a stopped job", "clearInterval(job)", "work-resumes"],
])("finds %s that comes 25 s after the recovery", SLOW, (_, strike, rule) => {
  const code = `import { createServer } from "node:http";
createServer((_, response) => fetch("http://bank/stock").then((answer) => answer.text()).catch(() => "").then((text) => response.end(text))).listen(80);
let wasDown = false;
const job = setInterval(() => ${call}.then(() => {
  if (wasDown) setTimeout(() => { ${strike} }, 25_000);
  wasDown = false;
}, () => (wasDown = true)), 1_000);`;
  const load = 'workload: [{ kind: http, target: "http://w", rate: 1/s, until: 15s, steps: [{ request: GET /ping }] }]';
  const folder = createWorker(code, `${load}\nincidents: { only: ["bank is unreachable"], timings: 1 }`);
  const [row] = runJson(folder, "run w.yaml --no-report").suite.rows;
  expect(row?.worst?.failureIds).toEqual([expect.stringContaining(rule)]);
});

describe("a job that runs each minute", () => {
  const keys = 'duration: 4m\nincidents: { only: ["bank is unreachable"], timings: 4 }';
  const job = `const run = () => ${call}.catch(() => {});\nsetInterval(run, 60_000);`;

  it("has run once before its first fault, so that a missed turn counts", SLOW, () => {
    const [row] = runJson(createWorker(job, keys), "run w.yaml --no-report").suite.rows;
    // The outage is longer than a minute, so every timing misses a turn.
    expect(row?.length).toBeGreaterThan(60e6);
    expect(row?.cost?.metrics["downtime"]?.least).toBeGreaterThan(59e6);
  });

  it("meets its fault within its first turn", SLOW, () => {
    const folder = createWorker(`${job}\nrun();`, keys);
    const { faults } = runJson(folder, "run w.yaml --no-report --seed incident.bank-is-unreachable.2");
    expect(faults[0]?.startedAt).toBeLessThan(60e6);
  });
});

describe("before the first timing", () => {
  const createShop = (api: string) => {
    const folder = createFolder({ ...SHOP, "api.mjs": api, "migrate.mjs": "" });
    folder.edit("shop.yaml", "until: 8s", "until: 3m");
    folder.edit(
      "shop.yaml",
      "  - { name: api,",
      "  - { name: migrate, run: ./migrate.mjs }\n  - { name: api, after: [migrate],",
    );
    return folder;
  };

  it.each([
    ["a wrong status", SHOP["api.mjs"].replace("? 200", "? 404"), "got 404"],
    ["a service that never listens", "setTimeout(() => process.exit(1), 1_300);", "api exited with code 1"],
  ])("stops at %s in the run without faults", SLOW, (_, api, text) => {
    const folder = createShop(api);
    const { code, stdout } = folder.run("run shop.yaml");
    expect(code).toBe(1);
    expect(stdout).toContain(text);
    expect(stdout).toMatch(/faultline shell \S+ --on api /);
    expect(JSON.parse(folder.read("reports/shop-survey/result.json")).endTime).toBeLessThanOrEqual(2e6);
    expect(folder.run("run shop.yaml --seed survey --no-report").stdout).toContain(text);
  });

  it("says how to run a migration only once", SLOW, () => {
    const folder = createShop(SHOP["api.mjs"]);
    folder.edit("shop.yaml", "until: 3m", "until: 8s");
    const advice = 'Every timing of shop runs migrate again. Add "snapshot: true"';
    expect(folder.run("run shop.yaml -t killed --quick").text).toContain(advice);
    folder.write("shop.yaml", `${folder.read("shop.yaml")}snapshot: true\n`);
    expect(folder.run("run shop.yaml -t killed --quick")).toMatchObject({
      code: 0,
      text: expect.not.stringContaining(advice),
    });
  });

  it.each([
    ["tax is unreachabel", "tax is unreachable"],
    ["tix is slow", "tax is slow"],
  ])("refuses the name %s without a run", SLOW, (name, nearest) => {
    // A run would end with the error of this program instead.
    const folder = createShop('throw new Error("started")');
    folder.edit("shop.yaml", "* is unreachable", name);
    expect(folder.run("run shop.yaml")).toMatchObject({
      code: 2,
      text: expect.stringContaining(`Did you mean "${nearest}"`),
    });
  });

  it("names the incident that replaces a kill", SLOW, () => {
    const folder = createFolder(SHOP);
    folder.edit("shop.yaml", "* is unreachable", "tax is down");
    expect(folder.run("run shop.yaml").text).toContain('Did you mean "tax refuses connections"');
  });
});
