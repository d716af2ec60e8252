import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { runScenario } from "../../src/examine/examine.ts";

const OUTAGE = { kind: "partition", shape: "isolate", node: "redis", at: "2s", for: "3s" };

async function run(fault: object, MISUSE = "") {
  const worker = { name: "w", run: join(import.meta.dirname, "services/libraries.mjs"), count: 2, env: { MISUSE } };
  const nodes = [worker, { name: "redis", program: "redis" }];
  const { result } = await runScenario(
    { name: "libraries", nodes, faults: [fault as never], duration: "10s" },
    { seed: 1 },
  );
  return { ...result, failed: result.verdicts.filter(({ violation }) => violation) };
}

describe("the example adapters", () => {
  it("let opossum, cockatiel and redlock pass the rules in an outage", async () => {
    const { outcome, verdicts, story } = await run(OUTAGE);
    expect(outcome).toBe("holds");
    const checked = verdicts.filter(({ judged }) => judged > 0).map(({ checker }) => checker);
    expect(checked).toEqual(expect.arrayContaining(["breaker-open-zero", "breaker-exact", "lock-mutex"]));
    expect(JSON.stringify(story)).toMatch(/breaker for opossum opens/);
    expect(JSON.stringify(story)).toMatch(/breaker for cockatiel opens/);
  });

  it.each([
    ["retries-in-fallback", "breaker-open-zero", "opossum"],
    ["breaker-per-call", "breaker-exact", "cockatiel"],
  ])("show the misuse %s to %s", async (misuse, checker, name) => {
    const { failed } = await run(OUTAGE, misuse);
    expect(failed).toMatchObject([{ checker, violation: { message: expect.stringContaining(name) } }]);
  });

  it("let a paused holder of redlock finish its step beside the next one", async () => {
    const { failed, outcome, verdicts } = await run({ kind: "pause", node: "w1", at: "200ms", for: "3s" });
    expect(failed).toEqual([]);
    expect(outcome).toBe("holds");
    expect(verdicts.flatMap(({ unchecked = [] }) => unchecked).join()).toContain('a paused holder of "job"');
  });
});

it("an adapter's event that no rule can read gives a warning that names the node, the event and the form", async () => {
  const run = join(import.meta.dirname, "services", "wrong-adapter.mjs");
  const scenario = { name: "wrong", nodes: [{ name: "app", run }], duration: "1s" };
  const { result } = await runScenario(scenario, { seed: 1 });
  const text: unknown = expect.stringMatching(/value: 'acquired'.*Expected value to be "held", "waiting" or "free"/);
  expect(result.warnings).toContainEqual({ kind: "setup", nodes: ["app"], text });
});
