// A setup file for Vitest. It gives each test and each file its CPU seconds as `meta.cpu`, which reporter.mjs writes down.
import { afterAll, beforeEach } from "vitest";
import { readCpuSeconds } from "./cpu-seconds.mjs";

const atFileStart = readCpuSeconds();

beforeEach(({ task, onTestFinished }) => {
  const atTestStart = readCpuSeconds();
  onTestFinished(() => void (task.meta.cpu = readCpuSeconds() - atTestStart));
});

// oxlint-disable-next-line no-empty-pattern -- Vitest reads the names of fixtures from this pattern.
afterAll(({}, file) => void (file.meta.cpu = readCpuSeconds() - atFileStart));
