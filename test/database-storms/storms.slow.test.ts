import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";

it("finds the second cluster of 0.13.0 by storms, and nothing in today's database", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [join(import.meta.dirname, "run.mjs"), "12"]);
  expect(stdout).toMatch(/^With the bug: seed \d+ → one-cluster/m);
  expect(stdout).toContain("Without it: nothing in 12 storms");
});
