// The examples of the five components pass on real processes, for a user without privileges.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { requireLiveSupport, ROOT } from "./support.ts";
import { longCount } from "../../long-count.ts";

const RUNS = longCount({ release: 2, full: 10 });

describe(`${RUNS} live runs without root`, () => {
  for (const path of ["scenarios/examples/five-components.yaml", "examples/billing/billing.yaml"])
    it(`of ${path} pass`, { timeout: 900_000, retry: 0 }, async (context) => {
      await requireLiveSupport(context);
      const args = [join(ROOT, "bench/live-runs.mjs"), path, String(RUNS)];
      const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: ROOT, encoding: "utf8" });
      if (stdout.includes("cannot read")) context.skip(stdout);
      expect(stdout, stderr).toContain(`${RUNS} of ${RUNS} runs passed`);
    });
});
