import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { run } from "../../src/cli/sweep.ts";
import type { SweepResult } from "../../src/search/sweep/result.ts";
import { BULLY } from "./programs.ts";
import { faultlineWarm } from "./in-process.ts";
import { faultline, testFolder } from "./run-cli.ts";

const folder = testFolder();
const noise = `at("500ms", partition({ id: "noise", shape: "isolate", node: "n3", for: "300ms" })),`;
folder.write("bully.ts", BULLY.replace("faults: [", `faults: [${noise}`));
const read = (path: string): string => readFileSync(join(folder.path, path), "utf8");
const sweepOf = (path: string): SweepResult => JSON.parse(read(path)) as SweepResult;

describe("faultline sweep", () => {
  it("gives the same bytes in shards as alone", () => {
    const alone = faultline(folder.path, ["sweep", "bully.ts", "--seeds", "1..6", "--workers", "2"]);
    expect(alone.code).toBe(1);
    expect(alone.stdout).toMatch(
      /✗ n\d and n\d lead at once {2}one-leader {2}6 runs, first seed 1, shortest run at seed \d {2}one-leader:/,
    );
    expect(alone.stdout).toContain("replay faultline run bully.ts --seed");
    const parts = ["1/2", "2/2"].map((shard) => {
      faultline(folder.path, ["sweep", "bully.ts", "--seeds", "1..6", "--shard", shard, "--workers", "1"]);
      return `reports/sweep-bully-shard-${shard.replace("/", "-of-")}`;
    });
    const { code, stderr } = faultline(folder.path, ["merge", ...parts, "--out", "whole.json"]);
    expect(stderr).toBe("");
    expect(code).toBe(1);
    expect(read("whole.json")).toBe(read("reports/sweep-bully/sweep.json"));
    expect(readdirSync(join(folder.path, "reports/sweep-bully")).filter((name) => !name.startsWith("bully-"))).toEqual([
      "index.html",
      "sweep.json",
    ]);
  });

  it("shrinks a failure it wrote to one fault, as a file that fails in the same way by itself", async () => {
    const [run] = readdirSync(join(folder.path, "reports/sweep-bully")).filter((name) => name.startsWith("bully-"));
    const args = ["shrink", `reports/sweep-bully/${run ?? ""}`, "--out", "small.ts"];
    const shrunk = await faultlineWarm(folder.path, args);
    expect(shrunk.stdout).toContain("shrunk 2 → 1 fault ");
    expect(shrunk.stdout).toContain("fails in the same way in a new process");
    expect(shrunk.code).toBe(0);
    const again = await faultlineWarm(folder.path, ["replay", "small.ts", "--reports", "again"]);
    expect(again.stdout).toMatch(/one-leader failed[^]*it fails as recorded/);
    expect(again.code).toBe(1);
    folder.write("other.ts", read("small.ts").replace(/(?<=seed"?: )"\d+"/, '"kept"'));
    expect((await faultlineWarm(folder.path, ["run", "other.ts", "--no-report"])).stdout).toContain("seed kept");
  });

  it("tells a stored run that was changed from one that was not", async () => {
    const stored = readdirSync(join(folder.path, "again")).find((name) => name !== ".gitignore") ?? "";
    const result = join(folder.path, "again", stored, "result.json");
    writeFileSync(result, readFileSync(result, "utf8").replace(/"digest": "[0-9a-f]{4}/, '"digest": "beef'));
    const { code, stdout } = await faultlineWarm(folder.path, ["replay", `again/${stored}`, "--no-report"]);
    expect(stdout).toContain("does not match the stored records");
    expect(code).toBe(4);
  });
});

const CALM = `
plan: { kinds: [skew], count: 1 }
sometimes: [{ name: a node led, state: { role: leader } }, { name: a node flew, point: flight }]
`;
folder.write("calm.yaml", `name: calm\nnodes: [{ program: ha-node, count: 3 }]\nduration: 3s\n${CALM}`);

describe("what a sweep asks for and tells", () => {
  const calm = ["sweep", "calm.yaml", "--seeds", "1..2", "--workers", "1", "--reports", "calm"];

  it("fails by what never happened only where it is asked to, and says so by name in every format", async () => {
    const asked = await faultlineWarm(folder.path, [
      ...calm,
      "--require-coverage",
      "--json",
      "--output-file.junit=calm/j.xml",
    ]);
    expect(asked.code).toBe(3);
    expect(asked.stderr).toContain('calm: no run had "a node flew"');
    expect((JSON.parse(asked.stdout) as SweepResult).tallies[0]?.sometimes).toEqual({
      "a node flew": 0,
      "a node led": 2,
    });
    expect(read("calm/j.xml")).toMatch(/name="sometimes a node flew"[^>]*>\s*<failure type="never-happened"/);
    const refused = await faultlineWarm(folder.path, [...calm, "--require-coverage", "--shard", "1/2"]);
    expect([refused.code, refused.stderr]).toEqual([2, expect.stringContaining("faultline merge --require-coverage")]);
  });

  it("sweeps again what failed in the last sweep, here of a shard, and nothing when nothing did", async () => {
    const again = await faultlineWarm(folder.path, ["sweep", "--last-failed", "--reporter", "jsonl", "--workers", "1"]);
    expect(again.code).toBe(1);
    const last = again.stdout.trimEnd().split("\n").at(-1) ?? "{}";
    expect(JSON.parse(last)).toMatchObject({ type: "end", planned: 3, failed: 3, exitCode: 1 });
    await faultlineWarm(folder.path, calm);
    const none = await faultlineWarm(folder.path, ["sweep", "--last-failed", "--reports", "calm"]);
    expect([none.code, none.stderr]).toEqual([0, "Nothing to run: everything passed last time.\n"]);
  });

  it("runs, replays and verifies what a plan draws from the seed", async () => {
    const run = ["run", "calm.yaml", "--seed", "2", "--reports", "drawn"];
    expect((await faultlineWarm(folder.path, [...run, "--verify"])).code).toBe(0);
    const stored = JSON.parse(read("drawn/calm-2/result.json")) as { scenario: { plan?: unknown; faults: unknown[] } };
    expect(stored.scenario.plan).toBeUndefined();
    expect(stored.scenario.faults.length).toBeGreaterThan(0);
    const replay = await faultlineWarm(folder.path, ["replay", "drawn/calm-2", "--no-report"]);
    expect([replay.code, replay.stdout]).toEqual([0, expect.stringContaining("the same run")]);
  });
});

/** Its first worker sends a signal by itself when it judges its nth run: the test could not time that from outside. */
const signalling = (name: string, nth: number, signal: string): string => `
import { appendFileSync, readFileSync } from "node:fs";
import { defineChecker, defineScenario, type Program } from "faultline";
// Who sweeps reads this file too, and runs nothing.
if (process.send !== undefined) appendFileSync("${name}.workers", "x");
const isFirst = process.send !== undefined && readFileSync("${name}.workers", "utf8").length === 1;
let runs = 0;
const watched = defineChecker("watched", { title: "Watched", rule: "Runs are watched.", triggers: [], create(context) {
  context.judged();
  appendFileSync("${name}.runs", "x");
  if (++runs === ${String(nth)} && isFirst) process.kill(${signal});
  return { on() {} };
} });
const slow: Program = { name: "slow", start(env) {
  const t = env.timers.create("t", () => { t.arm(1); }); t.arm(1); return {};
} };
export default defineScenario({ name: "${name}", nodes: [{ program: slow, count: 1 }], checks: [watched], duration: "5s" });
`;

describe("a sweep that is cut short", () => {
  it("writes what was found when it is interrupted, exits 130, and goes on from there", () => {
    folder.write("cut.ts", signalling("cut", 3, `process.ppid, "SIGINT"`));
    const args = ["sweep", "cut.ts", "--seeds", "1..9", "--workers", "1", "--reports", "cut"];
    const { code, stdout } = faultline(folder.path, args);
    expect(code).toBe(130);
    expect(stdout).toMatch(/[2-8] runs, every run passed/);
    const done = sweepOf("cut/sweep-cut/sweep.json").tallies[0]?.runs ?? 0;
    const begun = read("cut.runs").length;
    expect(faultline(folder.path, [...args, "--resume"]).code).toBe(0);
    expect(read("cut.runs").length - begun).toBe(9 - done);
    expect(sweepOf("cut/sweep-cut/sweep.json").tallies[0]?.runs).toBe(9);
    expect(existsSync(join(folder.path, "cut/sweep-cut/journal.jsonl"))).toBe(false);
  });

  it("runs a killed worker's runs again in another, and says so", () => {
    folder.write("killed.ts", signalling("killed", 1, `process.pid, "SIGKILL"`));
    const args = ["sweep", "killed.ts", "--seeds", "1..2", "--workers", "1", "--no-report"];
    const { code, stderr } = faultline(folder.path, args);
    expect(stderr).toMatch(/A worker process exited in killed seed 1 \(SIGKILL\)\. Another one repeats its runs\./);
    expect(code).toBe(0);
    expect(read("killed.workers")).toHaveLength(2);
  });
});

describe("a sweep that cannot begin", () => {
  const flags = {
    paths: ["scenarios/examples/split-2-3.yaml"],
    seeds: "1..3",
    resume: false,
    reporter: "default",
    json: false,
    "require-coverage": false,
    "last-failed": false,
    reports: "package.json/x",
  };

  it.each([
    ["a folder that cannot be made", {}, "REPORTS: Reports cannot be written"],
    ["seeds that are none", { seeds: "5..1" }, "SEEDS: Invalid seeds."],
    ["the short seed of a row", { seeds: "1, row.3fa9c.3" }, "Repeat that run with faultline run --seed row.3fa9c.3"],
    ["the whole seed of a row", { seeds: "incident.redis-is-down.3" }, "stands for one run of a table"],
    ["a shard that is none", { shard: "5/4" }, "SHARD: Invalid shard."],
    ["a scenario that is not there", { paths: ["scenarios/examples/split-2-4.yaml"] }, "SCENARIO_NOT_FOUND"],
  ])("says so for %s", async (_, change, text) => {
    await expect(run({ ...flags, ...change })).rejects.toThrow(text);
  });

  it("says so when the disk is full, and leaves no file behind", async () => {
    const reports = join(folder.path, "full");
    mkdirSync(join(reports, "sweep-split-2-3"), { recursive: true });
    symlinkSync("/dev/full", join(reports, "sweep-split-2-3", "journal.jsonl"));
    await expect(run({ ...flags, reports })).rejects.toThrow(
      /REPORTS_WRITE: .*journal\.jsonl cannot be written \(ENOSPC\)/,
    );
    expect(readdirSync(join(reports, "sweep-split-2-3"))).toEqual(["journal.jsonl"]);
  });
});
