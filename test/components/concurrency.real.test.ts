// Metamorphic: how a service runs its jobs must not change the verdict on their locks.
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { runScenario, type ScenarioInput } from "../../src/index.ts";
import { linkServicePackages } from "../services/packages.mjs";

const CHANGES = {
  "more jobs at once": { JOBS: "12" },
  "a smaller pool": { POOL: "1" },
  "an unrelated timer that writes": { TIMER: "yes" },
  "writes that do not name their job": { ANONYMOUS: "yes" },
};
const folder = mkdtempSync(join(tmpdir(), "faultline-concurrency-"));
const run = join(folder, "jobs.mjs");

beforeAll(() => {
  copyFileSync(join(import.meta.dirname, "services/pooled-jobs.mjs"), run);
  linkServicePackages(folder, join(import.meta.dirname, "../.."));
}, 120_000);
afterAll(() => rmSync(folder, { recursive: true }));

async function judge(env: object) {
  const nodes = [
    { name: "redis", program: "redis" },
    { name: "store", program: "http-stub", config: { routes: { "POST /rows": { status: 204 } } } },
    { name: "w", run, env },
  ];
  const faults = [{ kind: "pause", node: "w", at: "250ms", for: "1s" }];
  const scenario = { name: "jobs", nodes, faults, checks: ["no-stale-token"], duration: "3s" };
  const { result } = await runScenario(scenario as ScenarioInput, { seed: 1 });
  const { verdict, violation, warnings } = result.verdicts.find(({ checker }) => checker === "no-stale-token")!;
  return violation?.headline ?? warnings?.join() ?? verdict;
}

it.each<[string, object]>([
  ["no change", {}],
  ...Object.entries(CHANGES),
  ["all those changes", Object.assign({}, ...Object.values(CHANGES))],
  ...["p-limit", "p-limit-3", "p-queue"].map((LIMITER): [string, object] => [LIMITER, { LIMITER, JOBS: "4" }]),
])("fails late writes and passes their fix with %s", async (_, env) => {
  expect(await judge({ ...env, BUG: "yes" })).toMatch(/^w kept writing after it had lost the lock "job:10[01]\d"/);
  expect(await judge(env)).toBe("holds");
});
