// The rules for locks and breakers, in services whose tasks overlap. Each shape has a mistake and its fix.
import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario, type ScenarioInput } from "../../src/index.ts";

const PROGRAM = join(import.meta.dirname, "services/tasks.mjs");
const PAUSE = [{ kind: "pause", node: "w", at: "500ms", for: "1s" }];
const ERRORS = [{ kind: "stub-errors", status: 503, at: "700ms", for: "1s" }];

/** The failures and warnings of the two rules. */
async function judge(shape: string, { faults, hasBug }: { faults: object[]; hasBug: boolean }) {
  const BUG = hasBug ? "yes" : "";
  const hasLedger = shape === "ignored-refusal" || shape === "await-after-admit";
  const nodes = [
    { name: "redis", program: "redis" },
    { name: "store", program: "http-stub", config: { routes: { "POST /rows": { status: 204 } } } },
    ...(hasLedger ? [{ name: "ledger", run: PROGRAM, env: { SHAPE: "ledger", BUG } }] : []),
    { name: "w", run: PROGRAM, env: { SHAPE: shape, BUG } },
  ];
  const checks = [shape === "counts-503" ? "breaker-open-zero" : "no-stale-token"];
  const { result } = await runScenario({ name: shape, nodes, faults, checks, duration: "4s" } as ScenarioInput, {
    seed: 1,
  });
  return result.verdicts.flatMap(({ violation, warnings = [] }) =>
    violation === undefined
      ? warnings.map((text) => `warning: ${text}`)
      : `failure: ${violation.headline ?? violation.message}`,
  );
}

it.each([
  ["overlapping", PAUSE, /^failure: w kept writing after it had lost the lock "job:[12]"/],
  ["returned", PAUSE, /^failure: w kept writing after it had lost the lock "job:[12]"/],
  ["busy", PAUSE, /^failure: w kept writing after it had lost the lock "job:[12]"/],
  ["greeting", PAUSE, /^failure: w kept writing after it had lost the lock "job"/],
  ["names", PAUSE, /^failure: w kept writing after it had lost the lock "job"/],
  ["batch", PAUSE, /^warning: w still sent RPUSH rows \(\S*tasks.mjs:\d+.* sent together/],
  ["late-retry", ERRORS, /^warning: w still sent POST .* released the lock "job:3".* take the lock again/],
  ["unawaited", [], /^warning: w sent SET last \(\S*tasks.mjs:\d+.* after it had released the lock "job"/],
  ["unawaited-pair", [], /^failure: w released the lock "job" before its work had ended/],
  ["two-names", [], /^failure: Two tasks updated the same data under different locks/],
  ["two-names-text", [], /^failure: Two tasks updated the same data under different locks/],
  ["early-read", [], /^failure: w wrote what it had read before it got the lock "job"/],
  ["counts-503", ERRORS, /^warning: the breaker "store" of w counted 4 failed calls as successes.*tasks.mjs:\d+/],
  ["ignored-refusal", [], /^warning: ledger answered 204 .* its guard had refused that token/],
  ["await-after-admit", [], /^warning: ledger answered 204 .* await nothing between admit\(\) and the write/],
])("reports the mistake in %s, and passes its fix", async (shape, faults, finding) => {
  expect((await judge(shape, { faults, hasBug: true }))[0]).toMatch(finding);
  expect(await judge(shape, { faults, hasBug: false })).toEqual([]);
});

it("warns of a mistake in the baseline, if the first fault comes before it", async () => {
  const faults = [{ kind: "pause", node: "w", at: "1ms", for: "10ms" }];
  expect(await judge("unawaited", { faults, hasBug: true })).toEqual([
    expect.stringMatching(/^warning: in the run without faults, w sent SET last/),
  ]);
});

it("passes jobs that share a cache, a list and an atomic counter", async () => {
  expect(await judge("shared-cache", { faults: [], hasBug: false })).toEqual([]);
});

it("fails more late writes from a shared queue than one for each job", async () => {
  expect(await judge("full-queue", { faults: PAUSE, hasBug: true })).toEqual([
    expect.stringMatching(/^failure: w kept writing/),
  ]);
});

it.each(["queue", "full-queue"])(
  "says that it cannot judge the writes of a %s, but only after a loss",
  async (shape) => {
    expect(await judge(shape, { faults: [], hasBug: true })).toEqual([]);
    const findings = await judge(shape, { faults: PAUSE, hasBug: false });
    expect(findings).not.toEqual([]);
    for (const text of findings)
      expect(text).toMatch(/^warning: .* is not known, because that code works for several tasks/);
  },
);
