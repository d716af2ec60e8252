// After generated cuts and loss, simulated connections recover about as fast as those of Linux. `record.mjs` renews Linux's times.
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { drawPatterns, type Outage } from "./patterns.ts";
import { simulate, type Styles } from "./simulate.ts";

const linux: { patterns: { outages: Outage[]; styles: Styles }[] } = JSON.parse(
  readFileSync(new URL("linux.json", import.meta.url), "utf8"),
);

it("has the times of Linux for the patterns that are drawn", () => {
  expect(linux.patterns.map(({ outages }) => outages)).toEqual(drawPatterns());
});

it.for(linux.patterns)("recovers within a factor of two of Linux, or 0.3 s, after pattern %#", async (pattern) => {
  const realMs = pattern.styles.all.recoveryMs;
  const { recoveryMs } = (await simulate(pattern.outages)).all;
  expect(recoveryMs).toBeGreaterThanOrEqual(Math.min(realMs / 2, realMs - 300));
  expect(recoveryMs).toBeLessThanOrEqual(Math.max(realMs * 2, realMs + 300));
});
