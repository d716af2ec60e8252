import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { faultlineWarm } from "../../e2e/in-process.ts";
import { hasChromium, launchChromium } from "../../e2e/chromium.ts";
import type { MetricSummary } from "../../../src/search/sweep/rows.ts";
import { parseSweep } from "../../../src/search/sweep/result.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-matrix-"));
afterAll(() => rmSync(folder, { recursive: true }));

const run = (line: string) => faultlineWarm(folder, line.split(" "));
const read = (path: string) => readFileSync(join(folder, path), "utf8");
const write = (path: string, text: string) => writeFileSync(join(folder, path), text);
const readRows = (name: string) => parseSweep(read(`reports/sweep-${name}/sweep.json`), name).rows!;

const BASE = `nodes: [{ program: ha-node, count: 3 }]
faults: [{ id: cut, kind: partition, shape: isolate, node: leader, at: 2500ms, for: 2500ms }]
expect: [{ some-of: not cut.leader, state: { writable: "yes" }, within: 900ms, after: cut.start }]
duration: 5s
`;
const VALUES = '{ "nodes[0].config.electionTimeout": [200ms, 1s] }';

describe("a matrix of two election timeouts", () => {
  const SWEEP = "sweep timeout.yaml --seeds 1..3 --workers 1";
  let swept: Awaited<ReturnType<typeof run>>;
  beforeAll(async () => {
    write("timeout.yaml", `${BASE}matrix: ${VALUES}\n`);
    swept = await run(SWEEP);
  });

  it("has the same rows on the console, in JSON and in CSV", () => {
    expect(swept.code).toBe(1);
    const rows = readRows("timeout");
    expect(rows.map(({ variant, passed, failed }) => `${variant} ${passed} ${failed}`)).toEqual([
      "electionTimeout=200ms 3 0",
      "electionTimeout=1s 0 3",
    ]);
    const { median, p95, worst } = rows[1]!.metrics.failover as Required<MetricSummary>;
    const seconds = [median, p95, worst].map(({ value }) => `${(value / 1e6).toFixed(3)} s`);
    expect(swept.stdout.replace(/ +/g, " ")).toContain(`✗ 1s 0 3 ${seconds.join(" ")} ${worst.seed} `);
    expect(swept.stdout).toContain("with   electionTimeout=1s (3 runs)");
    const figures = [median, p95, worst].map(({ value }) => value / 1_000);
    expect(read("reports/sweep-timeout/matrix.csv")).toContain(`,1s,3,0,3,0,${figures.join()},${worst.seed},0,0,`);
  });

  it.runIf(hasChromium)("gives the command of a point's run, which has that value", async () => {
    const browser = await launchChromium();
    try {
      const page = await browser.newPage();
      await page.goto(pathToFileURL(join(folder, "reports/sweep-timeout/index.html")).href);
      await page.locator("figure").first().locator(".point.bad").last().click({ force: true });
      const [, time] = /: (\S+ s), failed/.exec(await page.locator(".run b").innerText())!;
      const [, command] = /faultline (.*)/.exec(await page.locator(".run code").innerText())!;
      expect(command).toContain("--variant electionTimeout=1s");
      const { stdout } = await run(`${command} --reporter verbose --verify --no-report`);
      expect(stdout).toMatch(new RegExp(`failover +${time}`));
      expect(stdout).toContain("the same in a second process");

      // On a phone, the arrow keys lead to a median of the same variant, and the text keeps its size.
      await page.setViewportSize({ width: 390, height: 844 });
      await page.locator(".plot:visible [tabindex='0']").first().focus();
      await page.keyboard.press("End");
      expect(await page.locator(".run b").innerText()).toMatch(/^Median, seed/);
      expect(await page.locator(".run code").innerText()).toContain("--variant electionTimeout=1s");
      expect((await page.locator(".tick:visible").first().boundingBox())!.height).toBeGreaterThan(11);
    } finally {
      await browser.close();
    }
  });

  it("merges its shards to the same bytes", async () => {
    for (const shard of ["1/2", "2/2"]) await run(`${SWEEP} --shard ${shard}`);
    const shards = "reports/sweep-timeout-shard-2-of-2 reports/sweep-timeout-shard-1-of-2";
    await run(`merge ${shards} --out merged.json --output-file.csv=merged.csv`);
    expect(read("merged.json")).toBe(read("reports/sweep-timeout/sweep.json"));
    expect(read("merged.csv")).toBe(read("reports/sweep-timeout/matrix.csv"));
  });

  it("suggests a variant or a metric for a typo", async () => {
    expect((await run("run timeout.yaml --variant electionTimeout=20ms")).stderr).toContain(
      'Did you mean "electionTimeout=200ms"?',
    );
    expect((await run(`${SWEEP} --metrics failovr`)).stderr).toContain('Did you mean "failover"?');
  });
});

it.each([
  ["count: 0, ", ""],
  ["", " --plans written"],
])("names the value of plan.vary that failed, without random faults (%s%s)", async (count, flag) => {
  write("vary.yaml", `${BASE}plan: { ${count}vary: ${VALUES} }\n`);
  const { code, stdout } = await run(`sweep vary.yaml --seeds 1..4 --workers 1 --no-report${flag}`);
  expect(code).toBe(1);
  expect(stdout).toMatch(/✓ 200ms +[1-3] +0 .*\n +✗ 1s +0 +[1-3] /);
  expect(stdout).toMatch(/with {3}electionTimeout 1s \(\d runs?\)\n/);
});

it("compares a variable of a service, and says which one nothing reads", async () => {
  const matrix = "{ nodes.w.env.LOCK_TTL_MS: [500, 1500], nodes.w.env.FAVOURITE_COLOUR: [red, blue] }";
  const faults = "[{ kind: crash, node: leader, at: 2s }]";
  const base = resolve("examples/billing/billing.yaml");
  write("ttl.yaml", `extends: ${base}\nfaults: ${faults}\nchecks: [single-primary]\nduration: 5s\nmatrix: ${matrix}\n`);
  const { stdout, stderr } = await run("sweep ttl.yaml --seeds 1 --workers 1");
  expect(stdout, stderr).toContain("FAVOURITE_COLOUR changed nothing in any run.");
  expect(stdout).not.toContain("LOCK_TTL_MS changed nothing");
  for (const { settings, metrics } of readRows("ttl")) {
    // The lock was renewed up to half of its time before the crash, and the next worker asks at least that often.
    const lifetimes = metrics.handover!.worst!.value / 1_000 / Number(settings[0]!.value);
    expect(lifetimes).toBeGreaterThan(0.5);
    expect(lifetimes).toBeLessThan(1.5);
    expect(metrics["leader-changes"]!.worst!.value).toBe(1);
  }
  expect(read("reports/sweep-ttl/index.html")).toContain('<table class="heat">');
});
