import { getHeapStatistics } from "node:v8";
import { expect, it } from "vitest";
import { collectBuffers } from "../../../src/lab/run/memory-guard.ts";

const MB = 1_024 * 1_024;

it("frees the large buffers of an earlier run", () => {
  collectBuffers();
  const buffers = [Buffer.allocUnsafeSlow(400 * MB)];
  const before = getHeapStatistics().external_memory;
  buffers.pop();
  collectBuffers();
  expect(before - getHeapStatistics().external_memory).toBeGreaterThan(390 * MB);
});
