import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { HlcClock } from "../../src/components/hlc/hlc-clock.ts";
import { LockClient } from "../../src/components/lock/lock-client.ts";
import type { Granter } from "../../src/components/lock/granter.ts";

const clock = { wall: () => Date.now() + 0.5, monotonic: () => performance.now() };

it("an HlcClock restarts at once on a clock that gives fractions", async () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-hlc-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "bound");
  const before = await HlcClock.open({ path, clock });
  const first = before.now();
  before.close();
  const after = await HlcClock.open({ path, clock });
  const second = await after.nowWhenDurable();
  after.close();
  expect(second.ms).toBeGreaterThan(first.ms);
  expect(Number.isInteger(second.ms)).toBe(true);
});

it("a lock waits on a clock that gives fractions", async () => {
  const busy: Granter = {
    acquire: () => Promise.resolve({ outcome: "busy" }),
    extend: () => Promise.resolve(false),
    release: () => Promise.resolve(false),
  };
  expect(await new LockClient({ clock, retryMs: 50 }, busy).acquire("job", { waitMs: 20 })).toEqual({
    outcome: "busy",
  });
});
