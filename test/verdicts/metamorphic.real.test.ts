// Changes that are irrelevant to a bug leave the verdicts as they are. The runs need module hooks, so they have a process of their own.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { longCount } from "../long-count.ts";

const RELEASE_RUNS = longCount({ release: 150, full: 2_000 });
/** A bound on hangs. The same seed gives the same result, so nothing is repeated. */
const OPTIONS = { retry: 0, timeout: 3_600_000 };

/** The script's output names each wrong verdict, with the flags that repeat it. */
function runScript(...flags: string[]): string {
  const script = join(import.meta.dirname, "metamorphic/run.mjs");
  const { stdout, stderr } = spawnSync(process.execPath, [script, ...flags], { encoding: "utf8" });
  return stdout + stderr;
}

function expectRightVerdicts(...flags: string[]): void {
  const seed = `--seed=${fc.readConfigureGlobal().seed ?? 1}`;
  expect(runScript(seed, ...flags)).toMatch(/^[1-9]\d+ combinations, \d+ verdicts, 0 wrong$/m);
}

it("keeps the verdicts of every second pair under one combination of changes", OPTIONS, () => {
  expectRightVerdicts("--shard=1/2");
});

it.each([
  ["no-lost-receipt", 6088, { victim: 0, lastsMs: 150 }, {}],
  ["receipt-order", 8155, { victim: 3, lastsMs: 700 }, { nodeNames: true, slowServer: true, timeouts: 2 }],
  ["write-gate", 1539, { victim: 2, lastsMs: 150 }, { slowServer: true, timeouts: 5 }],
])("keeps those of %s after a suspension, which delays a node's timers", OPTIONS, (pair, seed, fault, others) => {
  const changes = JSON.stringify({ earlierFault: { kind: "suspend", ...fault }, ...others });
  expect(runScript(pair, `--seed=${seed}`, `--changes=${changes}`)).toContain("2 verdicts, 0 wrong");
});

it("does not take the connections of a standby that has taken over for a leak", OPTIONS, () => {
  const changes = JSON.stringify({ timeouts: 2, secondLock: true });
  expect(runScript("no-stale-token/resource", "--seed=5964", `--changes=${changes}`)).toContain("2 verdicts, 0 wrong");
});

it.each([
  ["a program of a pack", { unrelatedFault: { kind: "disk-torn-write" } }, "2 verdicts, 0 wrong"],
  ["a program given as code, which forbids a further run", { unrelatedNode: "ports" }, "got inconclusive"],
])("never passes errors that outlast an earlier fault, beside %s", OPTIONS, (_, others, expected) => {
  const changes = JSON.stringify({ earlierFault: { kind: "idle-drop", victim: 4, lastsMs: 700 }, ...others });
  expect(runScript("clients-succeed", "--seed=5170", `--changes=${changes}`)).toContain(expected);
});

it("keeps those of the other pairs", OPTIONS, () => {
  expectRightVerdicts("--shard=2/2");
});

it("keeps them under many combinations", OPTIONS, () => {
  expectRightVerdicts(`--runs=${RELEASE_RUNS}`);
});
