import { defineConfig } from "vitest/config";

// The limit is real time. vitest's default of 5 s is too short for a cluster on a busy machine.
export default defineConfig({ test: { testTimeout: 120_000 } });
