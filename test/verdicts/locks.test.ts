// Two holders of a lock, with the real component and the simulated Redis.
import { describe, expect, it } from "vitest";
import {
  defineProgram,
  defineScenario,
  runScenario,
  type RunResult,
  type ScenarioInput,
  type ScenarioDefinition,
} from "../../src/index.ts";
import { RedisLock } from "../../src/components/index.ts";
import { redisOf } from "../../src/programs/index.ts";

/** Asks for the lock once, and keeps it. */
function defineWorker(name: string, plan: Readonly<Record<string, { server: string; atMs: number }>>) {
  return defineProgram(name, (env) => {
    const { id, clock, timers, random, observer } = env;
    const { server, atMs } = plan[id] as (typeof plan)[string];
    const lock = new RedisLock({
      redis: redisOf(env, server),
      assumeFirstStart: true,
      clock,
      timers,
      random,
      observer,
    });
    timers.create("job", () => void lock.acquire("job", { ttlMs: 30_000, waitMs: 8_000 })).arm(atMs);
  });
}

async function run(
  worker: ReturnType<typeof defineWorker>,
  more: Pick<ScenarioDefinition, "faults" | "checks">,
): Promise<RunResult> {
  const nodes = [
    { program: "redis", name: "r", count: 2 },
    { program: worker, name: "w", count: 2 },
  ];
  return (await runScenario(defineScenario({ ...more, name: "holders", nodes, duration: "15s" }), { seed: "1" }))
    .result;
}

const findMutex = ({ verdicts }: RunResult) => verdicts.find(({ checker }) => checker === "lock-mutex");

describe("a correct lock whose server's clock jumps past a grant", () => {
  const worker = defineWorker("sharing", { w1: { server: "r1", atMs: 0 }, w2: { server: "r1", atMs: 500 } });
  const faults = [{ kind: "step", node: "r1", by: "60s", at: "2s" } as const];

  it("passes with a warning, because no resource has checked the fencing tokens", async () => {
    const result = await run(worker, { faults });
    expect(result.outcome).toBe("holds");
    expect(findMutex(result)?.warnings?.[0]).toMatch(/^w2 holds the lock.*because the clock of r1 jumped at 2.000 s/);
  });

  it("is inconclusive if the scenario names the rule", async () => {
    expect((await run(worker, { faults, checks: ["lock-mutex"] })).outcome).toBe("inconclusive");
  });
});

it.each([
  ["5ms", "violated"],
  ["2s", "holds"],
])("judges holders without a deadline, which overlap for 1 s after a jump of %s, as %s", async (by, verdict) => {
  const worker = defineProgram(`claiming-${by}`, ({ id, timers, observer }) => {
    const fromMs = id === "w1" ? 0 : 1_000;
    timers.create("take", () => observer.state("lock>job", "held", { token: id })).arm(fromMs);
    timers.create("leave", () => observer.state("lock>job", "free")).arm(fromMs + 2_000);
  });
  const result = await run(worker, { faults: [{ kind: "step", node: "r1", by, at: "500ms", optional: true }] });
  expect(findMutex(result)?.verdict).toBe(verdict);
});

describe("two workers that each ask their own server", () => {
  const worker = defineWorker("separate", { w1: { server: "r1", atMs: 10_000 }, w2: { server: "r2", atMs: 11_000 } });

  it.each<NonNullable<ScenarioInput["faults"]>[number]>([
    { kind: "drift", node: "w1", ppm: -20_000, at: "1s", for: "100ms" },
    { kind: "drift", node: "r1", ppm: 20_000, at: "10500ms", for: "100ms" },
    { kind: "step", node: "r1", by: "60s", at: "1s" },
    { kind: "step", node: "r1", by: "5ms", at: "10500ms" },
    { kind: "step", node: "r2", by: "60s", at: "10500ms" },
    { kind: "crash", node: "r1", at: "1s", for: "1s" },
  ])("break the rule despite $kind on $node at $at", async (fault) => {
    expect(findMutex(await run(worker, { faults: [fault] }))?.verdict).toBe("violated");
  });
});

describe("a waiter for a lock that a restart of its server has lost", () => {
  it.each([
    [8_000, "holds"],
    [20_000, "violated"],
  ])("waits for a TTL of %d ms, where the lost grant had 8 s: %s", async (ttlMs, verdict) => {
    const worker = defineProgram(`waiting-${ttlMs}`, (env) => {
      const { id, clock, timers, random, observer } = env;
      const lock = new RedisLock({ redis: redisOf(env, "r1"), clock, timers, random, observer });
      const options = id === "w1" ? { ttlMs: 8_000 } : { ttlMs, waitMs: 30_000 };
      timers.create("job", () => void lock.acquire("job", options)).arm(id === "w1" ? 0 : 400);
    });
    const faults = [
      { kind: "kill", node: "w1", at: "100ms" } as const,
      { kind: "redis-down", node: "r1", at: "200ms", for: "50ms" } as const,
    ];
    const { verdicts } = await run(worker, { faults });
    expect(verdicts.find(({ checker }) => checker === "lock-progress")?.verdict).toBe(verdict);
  });
});
