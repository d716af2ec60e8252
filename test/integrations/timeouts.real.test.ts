import { spawnSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { installCopy } from "../docs/installed-copy.ts";
import { testFolder } from "../e2e/run-cli.ts";

const folder = testFolder();

beforeAll(() => {
  installCopy(folder.path);
  symlinkSync(resolve("node_modules/vitest"), join(folder.path, "node_modules/vitest"));
});

it("adds the simulated time and the remedy to a timeout of vitest", () => {
  folder.write(
    "slow.test.mjs",
    `import { simulate } from "faultline/vitest";
     import { test } from "vitest";
     const scenario = { nodes: [{ program: "ha-node", count: 3 }] };
     test("loads the simulator", { timeout: 120_000 }, () => simulate(scenario, (sim) => sim.sleep("1s")));
     test("never ends", { timeout: 3_000 }, () => simulate(scenario, async (sim) => {
       await sim.sleep("250ms");
       await new Promise(() => {});
     }));`,
  );
  const options = { cwd: folder.path, encoding: "utf8", env: { NO_COLOR: "1" } } as const;
  const { stderr } = spawnSync(process.execPath, [resolve("node_modules/vitest/vitest.mjs"), "run"], options);
  expect(stderr).toContain("Test timed out in 3000ms");
  expect(stderr).toMatch(/The simulation of seed 1 had reached 0\.25\d s of simulated time\./);
  expect(stderr).toContain("Raise testTimeout");
});
