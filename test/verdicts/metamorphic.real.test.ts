// Changes that are irrelevant to a bug leave the verdicts as they are. The runs need module hooks, so they have a process of their own.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import fc from "fast-check";
import { expect, it } from "vitest";

const RELEASE_RUNS = 2_000;
const RELEASE_TIMEOUT_MS = 1_800_000;

/** The script's output names each wrong verdict, with the flags that repeat it. */
function expectRightVerdicts(...flags: string[]): void {
  const script = join(import.meta.dirname, "metamorphic/run.mjs");
  const seed = `--seed=${fc.readConfigureGlobal().seed ?? 1}`;
  const { stdout, stderr } = spawnSync(process.execPath, [script, seed, ...flags], { encoding: "utf8" });
  expect(stdout + stderr).toMatch(/^[1-9]\d+ combinations, \d+ verdicts, 0 wrong$/m);
}

it("keeps the verdicts of each pair under one combination of changes", { retry: 0 }, () => {
  expectRightVerdicts();
});

it("keeps them under many combinations", { tags: "release", retry: 0, timeout: RELEASE_TIMEOUT_MS }, () => {
  expectRightVerdicts(`--runs=${RELEASE_RUNS}`);
});
