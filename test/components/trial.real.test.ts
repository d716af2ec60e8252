// The services of `trial`: the built-in rules must pass the correct ones, and a default search must find their misuses.
import { describe, expect, it } from "vitest";
import { runScenario } from "../../src/runner/run-scenario.ts";
import { faultline, testFolder } from "../e2e/run-cli.ts";
import { hasServer } from "../packs/threaded/installed.ts";
import { PLAN } from "./services.ts";
import { createScenario, SERVICES } from "./trial/services.mjs";

const folder = testFolder();
const LONG = { tags: "release", timeout: 1_800_000 };

/** The rule that fails for each misuse. The search finds no stale write for the two that are missing here. */
const RULES: Readonly<Record<string, string>> = {
  "checks-lock-once": "no-stale-token",
  "sql-without-token-check": "no-stale-token",
  "no-release-after-error": "work-resumes",
  "works-when-lock-unavailable": "no-stale-token",
  "retries-in-background": "no-stale-token",
  "timer-outlives-leadership": "no-stale-token",
  "caches-leadership": "no-stale-token",
  "highest-token-expires": "no-stale-token",
  "loop-ends-at-error": "work-resumes",
  "closes-election-on-error": "work-resumes",
  "fallback-bypasses-breaker": "breaker-open-zero",
  "retries-outside-breaker": "breaker-open-zero",
  "releases-before-writes-end": "no-stale-token",
};

async function expectNoAlarm(service: string, plans: number) {
  for (let seed = 1; seed <= plans; seed++) {
    const { result } = await runScenario({ ...createScenario(service), plan: PLAN }, { seed, keepTrace: false });
    const failed = result.verdicts.flatMap(({ violation }) => violation?.message ?? []);
    expect({ seed, outcome: result.outcome, failed }).toEqual({ seed, outcome: "holds", failed: [] });
  }
}

describe.runIf(hasServer("redis-server")).each(Object.entries(SERVICES))("%s", (service, { misuses }) => {
  it("passes a random plan", () => expectNoAlarm(service, 1));
  it("passes 100 random plans", LONG, () => expectNoAlarm(service, 100));

  it.each(misuses.filter((misuse) => misuse in RULES))("fails a default search with %s", LONG, (misuse) => {
    const file = folder.write(`${misuse}.json`, JSON.stringify(createScenario(service, misuse)));
    const { code, stdout } = faultline(folder.path, ["explore", file, "--bail", "--shrink-for", "1s"]);
    expect(code, stdout).toBe(1);
    expect(stdout).toContain(`${RULES[misuse]}  failed`);
  });
});
