import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import { createSweepPlan } from "../../../src/search/sweep/plan.ts";
import { WorkerPool } from "../../../src/search/sweep/worker-pool.ts";
import { createFolder, SHOP } from "../../suite/folder.ts";

/** Says that it has begun its work, and never ends it. */
const BUSY_WORKER = `process.on("disconnect", () => process.exit(0));
process.on("message", ({ type }) => {
  if (type === "job") process.send({ type: "progress", progress: {} });
  if (type === "unit") process.send({ type: "run", run: { place: 0 } });
});`;

it("neither reports nor repeats the work that is running or waiting when it is closed", async () => {
  const { path } = createFolder({ "worker.mjs": BUSY_WORKER });
  const loaded = toLoadedScenario({ name: "idle", nodes: [{ program: "redis" }], duration: "1s" });
  const plan = createSweepPlan([loaded], { seeds: "1", plans: "written" });
  const onLost = vi.fn<(text: string) => void>();
  const onBegun = vi.fn<() => void>();
  const pool = new WorkerPool({ script: join(path, "worker.mjs"), plan, workers: 2, onLost });
  const batch = pool.run({ from: 0, to: 1 }, onBegun);
  const jobs = [pool.ask({}, "running", onBegun), pool.ask({}, "waiting")];
  await vi.waitFor(() => expect(onBegun).toHaveBeenCalledTimes(2), { timeout: 60_000 });

  await pool.close();

  expect(await Promise.all(jobs)).toEqual([undefined, undefined]);
  expect(await batch).toMatchObject({ from: 0, to: 0 });
  expect(onLost).not.toHaveBeenCalled();
});

it("prints only the error of a scenario with an unknown incident, while another scenario runs", () => {
  const { run } = createFolder({ ...SHOP, "typo.yaml": SHOP["shop.yaml"].replace("* is killed", "api is kiled") });
  const { code, text } = run("run shop.yaml typo.yaml --workers 2 --no-report");
  expect(code).toBe(2);
  expect(text).toMatch(/^typo\.yaml incidents\.only\[1\] SCENARIO_UNKNOWN_INCIDENT/);
  expect(text).not.toContain("worker");
});
