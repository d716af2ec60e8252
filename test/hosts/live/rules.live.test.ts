// Each rule that opts in to live runs catches a bug on real processes, and passes its fix. `opt-in.slow.test.ts` checks that none lacks a case.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { requireLiveSupport } from "./support.ts";

it("every rule that is checked live catches its bug", { timeout: 2_400_000, retry: 0 }, async (context) => {
  await requireLiveSupport(context);
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(import.meta.dirname, "try-rules.mjs")], {
    encoding: "utf8",
  });
  expect(stdout, stderr).toContain("✓ election-safety");
  expect(stdout).not.toContain("✗");
  expect(status).toBe(0);
});
