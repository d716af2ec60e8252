import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario } from "../../../src/index.ts";
import { explainRun } from "../../../src/examine/explain-run.ts";

const CUT = { kind: "partition", shape: "isolate", node: "n1", at: "2s", for: "10s" };
const SKEW = { kind: "skew", node: "n1", offset: "-8s", at: "2.2s", for: "10s" };

function run(faults: object[], env = {}) {
  const file = join(import.meta.dirname, "lease-member.mjs");
  const nodes = [{ name: "n", count: 2, run: file, env: { ID: "{id}", LEASE_MS: "600", ...env } }];
  return runScenario({ name: "lease", nodes, faults, duration: "15s" } as never, { seed: 1, keepTrace: true });
}

it("fails two open fences without any write, and proves the part of the skew", async () => {
  const bystander = { kind: "skew", node: "n2", offset: "+1s", at: "1s", for: "10s" };
  const { result } = await explainRun(await run([CUT, SKEW, bystander]));
  const { headline, steps, context = [], code } = result.clusterExplanation ?? expect.unreachable();
  expect(result.exitCode).toBe(1);
  expect(headline).toMatch(/^n1 and n2 both led with open fences for 7\.[56]\d* s$/);
  expect(steps.flatMap(({ marks }) => marks).flatMap((mark) => (mark.type === "fault" ? mark.kind : []))).toEqual([
    "partition",
    "skew",
  ]);
  expect(context.map(({ text }) => text)).toEqual([expect.stringContaining("clock of n2")]);
  expect(code).toContainEqual(
    expect.objectContaining({
      role: "n1 reads Date.now(), which is 8 s behind",
      code: expect.stringContaining("isQuorumReached"),
    }),
  );
});

it.for([
  ["the lease ends in time", [CUT], {}],
  ["the old leader is paused", [CUT, { kind: "pause", node: "n1", at: "2.1s", for: "5s" }], {}],
  ["the fence has a condition that refuses writes", [CUT, SKEW], { GATE: "own" }],
] as const)("passes if %s", async ([, faults, env]) => {
  const { result } = await run([...faults], env);
  expect(result.verdicts.find(({ checker }) => checker === "single-primary")).toMatchObject({ verdict: "holds" });
  expect(result.warnings ?? []).toEqual([]);
});

it("passes an overlap within one poll, and fails one of four", async () => {
  const brief = (await run([CUT], { LEASE_MS: "1080" })).result;
  expect(brief.metrics?.["two-writers"]?.value).toBeGreaterThan(0);
  expect(brief.exitCode).toBe(0);
  expect((await run([CUT], { LEASE_MS: "1450" })).result.exitCode).toBe(1);
});
