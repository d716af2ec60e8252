// The locks of other libraries, which are recognised from their calls.
import { describe, expect, it } from "vitest";
import { explainRun } from "../../src/examine/explain-run.ts";
import { createCatalog } from "../../src/catalog/catalog.ts";
import { checkScenario } from "../../src/lab/scenario/validate.ts";
import { checkAtAllSeeds } from "../../src/search/findings/corpus.ts";
import { nameExercisedRule } from "../../src/search/findings/spare-time.ts";
import {
  createCounter,
  createPausedHolder,
  createWaiters,
  createWorkers,
  PAUSE_HOLDER,
  run,
} from "./other-locks/scenarios.ts";

describe.each([
  ["RedisLock", "redis"],
  ["redlock", "redis"],
  ["redis-semaphore", "redis"],
  ["PostgresLock", "postgres"],
  ["advisory", "postgres"],
])("a 503 for a busy %s", (lock, store) => {
  const pause = (node: string) =>
    run(createWaiters(lock, { store, faults: [{ kind: "pause", node, at: "600ms", for: "5s" }] }));

  it("is tolerated while its holder is paused", async () => {
    const { result, failed } = await run(createPausedHolder(lock, store));
    expect(result.faults[0]?.groups).toEqual([["rival"]]);
    expect(JSON.stringify(result.story)).toContain("503");
    expect(failed).toEqual([]);
    expect(result.outcome).toBe("holds");
  });

  it("is not tolerated while another client of its server is paused", async () => {
    expect((await pause("bystander")).failed).toEqual(["clients-succeed"]);
  });

  it("is explained by the holder's grant and the waiter's first and last attempt", async () => {
    const { result } = await explainRun(await run(createWaiters(lock, { store })));
    const { columns, rows } = result.explanation!;
    const steps = rows.filter(({ text }) => text.includes("the lock"));
    expect(
      steps.map(({ column, text }) => `${columns[column]?.node} ${text.replace("mutex:", "")}`).slice(0, 3),
    ).toEqual([
      "rival gets the lock export",
      "front finds the lock export busy",
      expect.stringMatching(/^front finds the lock export busy, \d+ times by now$/),
    ]);
    expect(steps[2]).toMatchObject({
      isBad: true,
      answer: expect.stringMatching(/^rival has held it since .* s, from \S+:\d+$/),
    });
    expect(steps[2]?.place?.file).toMatch(/other-locks/);
  });
});

it.each(["redlock", "redis-semaphore", "adapter"])("a paused holder of %s may finish its step", async (lock) => {
  const { result, warnings } = await run(createWorkers(lock, { faults: [PAUSE_HOLDER] }));
  expect(result.outcome).toBe("holds");
  expect(warnings).toEqual([]);
});

it.each([
  ["RedisLock", ["no-stale-token"]],
  ["adapter", ["no-stale-token"]],
  ["redlock", ["no-stale-token"]],
  ["redis-semaphore", ["no-stale-token"]],
])("a paused holder of %s that ignores its signal is reported", async (lock, rules) => {
  const { result, failed, warnings } = await run(
    createWorkers(lock, { faults: [PAUSE_HOLDER], env: { IGNORES_SIGNAL: "1" } }),
  );
  expect(failed).toEqual(rules);
  expect([...warnings, ...result.verdicts.flatMap(({ violation }) => violation?.message ?? [])]).toEqual([
    expect.stringMatching(/^w\d still sent POST \/pages .*although it had lost the lock "(mutex:)?export"/),
  ]);
});

it.each([
  ["", []],
  ["1", ["fencing-grows"]],
])("tokens that a flush repeats matter only if writes carry them: %j", async (SENDS_TOKEN, rules) => {
  // Tokens come from the server's clock, so a flush repeats them only if that clock goes back.
  const flush = { kind: "redis-flush", at: "1s" };
  expect((await run(createWorkers("RedisLock", { faults: [flush], env: { SENDS_TOKEN } }))).failed).toEqual([]);
  const faults = [flush, { kind: "step", node: "store", by: "-1h", at: "1s" }];
  expect((await run(createWorkers("RedisLock", { faults, env: { SENDS_TOKEN } }))).failed).toEqual(rules);
});

it.each(["RedisLock", "redlock", "redis-semaphore"])(
  "an update that a paused holder of %s loses has the same steps",
  async (lock) => {
    const { result } = await explainRun(await run(createCounter(lock)));
    const { lede, rows } = result.explanation!;
    expect(lede.join(" ")).toMatch(/The lock that \{A\} took .*expired before its write, and \{B\} took it/);
    const steps = rows.filter(({ type, number }) => type === "call" && number !== undefined);
    expect(steps.map(({ column, text }) => `${"AB"[column]} ${text.replace("mutex:", "")}`)).toEqual([
      "A gets the lock export",
      "A GET total",
      "B gets the lock export",
      "B GET total",
      "B SET total 1",
      "A SET total 1",
    ]);
  },
);

it("fails a node that deletes the key of its successor", async () => {
  const faults = [{ ...PAUSE_HOLDER, for: "2500ms" }];
  const { failed, result } = await run({
    ...createWorkers("plain-del", { faults, env: { TTL_MS: "3000" } }),
    duration: "12s",
  });
  expect(failed).toEqual(["lock-ownership"]);
  const { violation } = result.verdicts.find(({ checker }) => checker === "lock-ownership")!;
  expect(violation?.message).toMatch(/^w\d deleted the key "export" .* that w\d had held/);
});

it("fails a release on another connection, which the server refuses", async () => {
  const { result } = await run(createWorkers("advisory-by-pool", { store: "postgres" }));
  const { violation } = result.verdicts.find(({ checker }) => checker === "lock-ownership")!;
  expect(violation?.message).toMatch(/got the lock "export" .* on another connection/);
});

describe("a fixed case of writes after the loss of a lock", () => {
  function check(TTL_MS: string, losesLock?: boolean) {
    const found = {
      seed: "1",
      version: "0.8.0",
      fingerprint: "no-stale-token:sent",
      exercises: "no-stale-token",
      fixedBy: "care",
      losesLock,
    };
    return checkAtAllSeeds(
      checkScenario(
        { ...createWorkers("RedisLock", { faults: [PAUSE_HOLDER], env: { TTL_MS } }), found },
        createCatalog(),
      ).loaded!,
    );
  }

  it("is saved with that loss", async () => {
    const finished = await run(createWorkers("RedisLock", { faults: [PAUSE_HOLDER], env: { IGNORES_SIGNAL: "1" } }));
    expect(nameExercisedRule(finished, "no-stale-token:sent")).toEqual({
      exercises: "no-stale-token",
      losesLock: true,
    });
  });

  it("passes only while its fault outlasts the lock", async () => {
    expect((await check("1000", true)).verdict.isAsKept).toBe(true);
    expect((await check("9000", true)).verdict).toMatchObject({
      isAsKept: false,
      observed: expect.stringContaining("no holder lost"),
    });
    expect((await check("9000", false)).verdict.isAsKept).toBe(true);
  });

  it("is inconclusive without a loss also if an earlier release has saved it", async () => {
    expect((await check("9000")).verdict).toMatchObject({
      isStale: true,
      observed: expect.stringContaining("no holder lost"),
    });
  });
});
