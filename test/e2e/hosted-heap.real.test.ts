import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";

// Each run alone makes several megabytes. The limit is for the growth after the first quarter of the runs.
function expectNoGrowth([file, runs, growthMbMax]: [string, string, number]) {
  const script = join(import.meta.dirname, "hosted/heap.mjs");
  // A job of V8's background compiler can keep a finished run alive for a moment.
  const flags = ["--expose-gc", "--no-concurrent-recompilation"];
  const printed = execFileSync(process.execPath, [...flags, script, file, runs], { encoding: "utf8" });
  const { heaps, digests } = JSON.parse(printed) as { heaps: number[]; digests: number };
  expect(digests).toBe(1);
  expect(heaps).toHaveLength(4);
  expect(Math.max(...heaps) - (heaps[0] ?? 0)).toBeLessThan(growthMbMax);
}

it.for<[string, string, number]>([
  ["./open-stream.js", "16", 8],
  ["./service.js", "200", 2],
])("keeps nothing of %s after %s runs in one process", expectNoGrowth);
