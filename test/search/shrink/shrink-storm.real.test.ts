// Every command tells the shrunk run of a failed storm. Any restart shows the bug of this store, so no test depends on a seed's faults.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { parse } from "yaml";
import type { RunResult } from "../../../src/results/result.ts";
import { CLI, createFolder } from "../../suite/folder.ts";

const STORE = `import { appendFileSync, existsSync } from "node:fs";
import { createServer } from "node:http";
console.log("restarted", existsSync("started"));
appendFileSync("started", "x", { flush: true });
createServer((_, response) => response.end()).listen(80);
`;
const BASE = `nodes: [{ name: db, run: ./db.mjs, restart: always, observe: { restarted: "restarted (true|false)" } }]
workload: [{ kind: http, target: "http://db", rate: 2/s, until: 20s, steps: [{ request: GET / }] }]
checks: [{ never: { restarted: "true" } }]
`;
const pause = (second: number): string => `  - { kind: pause, node: db, at: ${second}s, for: 300ms }\n`;

function createStore() {
  return createFolder({
    "db.mjs": STORE,
    "plan.yaml": `${BASE}plan: { kinds: [kill, pause], count: 12 }\n`,
    "table.yaml": `${BASE}incidents: { only: [storms] }\n`,
    "written.yaml": `${BASE}faults:\n${pause(2)}  - { kind: kill, node: db, at: 5s, for: 1s }\n${pause(9)}`,
  });
}
type Store = ReturnType<typeof createStore>;

/** Runs a command, and calls `act` once it has printed a failure. */
async function runUntilVerdict({ path, env }: Store, line: string, act: (pid: number) => void) {
  const child = spawn(process.execPath, [CLI, ...line.split(" ")], { cwd: path, env });
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    if (!stderr.includes("✗") && text.includes("✗")) act(child.pid!);
    stderr += text;
  });
  const [code] = (await once(child, "close")) as [number];
  return { code, stdout, stderr };
}

it("tells the same shrunk run in a sweep, in a run of its seed, and in a replay of its file", async () => {
  const { runWarm, read } = createStore();
  const swept = await runWarm("sweep plan.yaml --seeds 1..5 --bail --no-report");
  const [, seed = ""] = /^✗ plan › seed (\d+) {2}never restarted=true failed$/m.exec(swept.text) ?? [];
  const [shrunk = "none"] = /Shrunk from \d+ faults to 1\./.exec(swept.stdout) ?? [];
  expect(seed, swept.text).not.toBe("");

  const run = await runWarm(`run plan.yaml --seed ${seed}`);
  expect(run.code).toBe(1);
  expect(run.stdout).toContain(shrunk);
  expect(run.stdout).toContain(`replay faultline run reports/plan-storm-${seed}.yaml --seed ${seed}`);
  const { account, faults, digest } = JSON.parse(read(`reports/plan-${seed}/result.json`)) as RunResult;
  expect(faults).toMatchObject([{ kind: "kill" }]);
  expect(account).toMatchObject({ neededFaults: [faults[0]!.id], shrinking: { faults: 1, isFinished: true } });
  for (const { text } of account!.steps) expect(swept.stdout).toContain(text);
  expect(JSON.parse(read("reports/last-run.json")).runs).toMatchObject([{ path: "plan.yaml", seed }]);

  const again = await runWarm(`run reports/plan-storm-${seed}.yaml --no-report`);
  expect(again.stdout).toContain(shrunk);
  expect(again.stdout).toContain(`digest ${digest}`);
});

it("keeps written faults, and marks the one that is needed", async () => {
  const { runWarm, read } = createStore();
  const { stdout } = await runWarm("run written.yaml");
  const { account, faults } = JSON.parse(read("reports/written-1/result.json")) as RunResult;
  expect(stdout).not.toContain("Shrunk");
  expect(faults.map(({ startedAt, isNeeded }) => [startedAt / 1e6, isNeeded])).toEqual([
    [2, false],
    [5, true],
    [9, false],
  ]);
  expect(account?.neededFaults).toEqual(["kill"]);
});

it("prints the table and the seed of a failed storm whose files cannot be written", async () => {
  const store = createStore();
  const { code, stdout } = await runUntilVerdict(store, "run table.yaml --reports out/reports", () => {
    rmSync(join(store.path, "out"), { recursive: true });
    store.write("out", "a file in place of the folder");
  });
  expect(stdout).toMatch(/Shrunk from \d+ faults? to 1\.|Shrinking kept its 1 fault/);
  expect(stdout).toContain("The shrunk scenario could not be written (ENOTDIR)");
  expect(stdout).toMatch(/replay faultline run table\.yaml --seed incident\.storms\.\d/);
  expect(code).not.toBe(0);
});

it("names no cause after Ctrl-C, and prints a command that finishes the shrinking", async () => {
  const store = createStore();
  const interrupt = (pid: number): boolean => process.kill(pid, "SIGINT");
  const { code, stdout } = await runUntilVerdict(store, "run plan.yaml --seed 1", interrupt);
  expect(code, stdout).toBe(1);
  const [, command = "", file = ""] =
    /so none is named as a cause\. To go on: faultline (shrink (\S+) .*)/.exec(stdout) ?? [];
  expect(existsSync(join(store.path, file)), stdout).toBe(true);
  expect(parse(store.read(file)).found).toMatchObject({ unfinished: true });
  expect((JSON.parse(store.read("reports/plan-1/result.json")) as RunResult).account?.neededFaults).toEqual([]);

  await store.runWarm(`${command} --out small.yaml`);
  const { faults, found } = parse(store.read("small.yaml"));
  expect(found.needs).toEqual([faults[0].id]);
  expect(found.unfinished).toBeUndefined();
});

it("fails a test with a plan with the story of its shrunk run", () => {
  const { write, node } = createStore();
  const entry = pathToFileURL(resolve("dist/integrations/node-test/index.js"));
  write(
    "db.test.mjs",
    `import { simTest } from "${entry.href}";\nsimTest("db", { scenario: "plan.yaml", seeds: "1..5" });\n`,
  );
  const { code, text } = node("--test", "db.test.mjs");
  expect(code).toBe(1);
  expect(text).toMatch(/✗ plan › seed \d[^]*Shrunk from \d+ faults to 1\.[^]*shrunk .*reports\/plan-storm-\d\.yaml/);
});
