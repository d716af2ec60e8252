import { expect } from "vitest";
import type { WarningKind } from "../../../src/results/warning-kinds.ts";

export const FOLDER = import.meta.dirname;

/** A part of each kind's text. The scenario `KIND.yaml` gives it, except that only a test can have a `script`. */
export const TEXTS: Readonly<Record<WarningKind, string>> = {
  rule: "tolerated because the disk of api was full",
  "nothing-checked": "Nothing was checked",
  "unknown-host": "A program looked up the host",
  "dropped-traffic": "reached nobody",
  "restart-loop": "api keeps restarting",
  "fault-not-started": "No call started the fault",
  script: "unheard-of",
  setup: "api was never ready",
  "not-simulated": "A program tried to start",
  program: "stub has no route",
  "endless-work": "The cluster never became idle",
  "split-brain": "both acknowledged writes",
  coverage: "of its 50 rounds",
};

/** The tests of `declare.mjs`: one for each kind, and one more for the fault of a script. */
export const TEST_COUNT = Object.keys(TEXTS).length + 1;

/** Runs the tests of `declare.mjs` with a runner, with and without `FAULTLINE_STRICT`. */
export function expectEveryKind(
  run: (env: Record<string, string>) => string,
  summaries: { readonly passed: string; readonly failed: string },
): void {
  for (const [strict, summary] of [
    ["0", summaries.passed],
    ["1", summaries.failed],
  ] as const) {
    const output = run({ FAULTLINE_STRICT: strict, FAULTLINE_REPORT: "false" });
    expect(output).toContain(summary);
    for (const text of [...Object.values(TEXTS), "never started, because it found no target"])
      expect(output).toContain(text);
  }
}
