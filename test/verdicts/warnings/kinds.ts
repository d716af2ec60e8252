import { expect } from "vitest";
import type { WarningKind } from "../../../src/results/warning-kinds.ts";

export const FOLDER = import.meta.dirname;

/** A run with one of these does not pass. Only stored results have the last. */
type NeverPassing = "fault-not-started" | "split-brain";

/** A part of each kind's text. The scenario `KIND.yaml` gives it, except that only a test can have a `script`. */
export const TEXTS: Readonly<Record<Exclude<WarningKind, NeverPassing>, string>> = {
  rule: "tolerated because the disk of api was full",
  "nothing-checked": "Nothing was checked",
  "unknown-host": "A program looked up the host",
  "dropped-traffic": "reached nobody",
  "restart-loop": "api keeps restarting",
  script: "began after the default end of the workloads",
  setup: "api was never ready",
  "not-simulated": "A program tried to start",
  program: "stub has no route",
  "endless-work": "The cluster never became idle",
  coverage: "of its 4 rounds",
};

/** The tests of `declare.mjs`: one for each kind. */
export const TEST_COUNT = Object.keys(TEXTS).length;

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
    for (const text of Object.values(TEXTS)) expect(output).toContain(text);
  }
}
