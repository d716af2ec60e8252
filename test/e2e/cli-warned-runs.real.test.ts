import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { replayLine } from "../../src/results/replay-line.ts";
import type { RunResult } from "../../src/results/result.ts";
import { faultlineWarm } from "./in-process.ts";
import { testFolder } from "./run-cli.ts";

const folder = testFolder();

beforeAll(() => {
  folder.write(
    "pack.mjs",
    `import { defineChecker, definePack } from "faultline";
     const wary = defineChecker("wary", {
       title: "Nothing is odd",
       rule: "Nothing is odd.",
       triggers: ["state:process"],
       create: (context) => ({ on: () => context.judged(), end: () => context.warn("n1 looked odd") }),
     });
     definePack({ name: "wary", checkers: [wary] });`,
  );
  folder.write("odd.yaml", "use: [./pack.mjs]\nnodes: [{ program: ha-node, count: 3 }]\nduration: 8s\n");
});

it.each([
  ["explore", []],
  ["sweep", ["--plans", "random"]],
])("%s writes the first run with a warning, with its generated faults", async (verb, flags) => {
  const { code, stdout } = await faultlineWarm(folder.path, [verb, "odd.yaml", "--seeds", "2..3", ...flags]);
  expect(code).toBe(0);
  const run = `reports/${verb}-odd/odd-2`;
  expect(stdout).toContain(`! The run with a warning at seed 2:\n  report ${run}/timeline.html\n`);
  const read = (file: string) => readFileSync(join(folder.path, run, file), "utf8");
  expect(read("../index.html")).toContain('href="odd-2/timeline.html"');
  expect(JSON.parse(read("result.json")).scenario.faults).not.toHaveLength(0);

  const replay = await faultlineWarm(folder.path, ["replay", run, "--no-report"]);
  expect(replay.stdout).toContain("n1 looked odd");
  expect(replay.stdout).toContain("the same run");
  expect(replay.stdout).not.toContain("run odd.yaml");
  expect(read("timeline.html")).toContain(`faultline replay ${run}`);
});

it.each([
  ["random", "replay reports/sweep-wrong/wrong-2"],
  ["scenario", "run wrong.yaml --seed 2"],
])("gives a failed run of --plans %s the command that repeats its faults", async (plans, command) => {
  folder.write("wrong.mjs", 'setTimeout(() => { throw new Error("wrong"); }, 500);');
  folder.write("wrong.yaml", "nodes: [{ run: ./wrong.mjs, count: 2 }]\nduration: 8s\n");
  const { code } = await faultlineWarm(folder.path, ["sweep", "wrong.yaml", "--seeds", "2..2", "--plans", plans]);
  expect(code).toBe(1);
  const result = JSON.parse(readFileSync(join(folder.path, "reports/sweep-wrong/wrong-2/result.json"), "utf8"));
  expect(replayLine(result as RunResult)).toBe(`faultline ${command}`);
  expect((await faultlineWarm(folder.path, [...command.split(" "), "--no-report"])).stdout).toContain(result.digest);
});

it("gives a strict search with warnings no advice about its clients", async () => {
  const { code, stdout } = await faultlineWarm(folder.path, ["explore", "odd.yaml", "--runs", "1", "--strict"]);
  expect(code).toBe(3);
  expect(stdout).toContain("A strict search passes only without warnings.");
  expect(stdout).not.toContain("Let clients retry");
});
