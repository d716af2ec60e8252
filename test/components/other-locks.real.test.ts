// The locks of other libraries, which are recognised from their calls.
import { describe, expect, it } from "vitest";
import { createWaiters, createWorkers, PAUSE_HOLDER, run } from "./other-locks/scenarios.ts";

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
    const { result, failed } = await pause("holder(*export)");
    expect(result.faults[0]?.groups).toEqual([["rival"]]);
    expect(JSON.stringify(result.story)).toContain("503");
    expect(failed).toEqual([]);
  });

  it("is not tolerated while another client of its server is paused", async () => {
    expect((await pause("bystander")).failed).toEqual(["clients-succeed"]);
  });
});

it.each(["redlock", "redis-semaphore", "adapter"])("a paused holder of %s may finish its step", async (lock) => {
  const { result, warnings } = await run(createWorkers(lock, { faults: [PAUSE_HOLDER] }));
  expect(result.outcome).toBe("holds");
  expect(warnings).toEqual([]);
});

it("warns of a node that deletes the key of its successor", async () => {
  const faults = [{ ...PAUSE_HOLDER, for: "2500ms" }];
  const { failed, warnings } = await run({
    ...createWorkers("plain-del", { faults, env: { TTL_MS: "3000" } }),
    duration: "12s",
  });
  expect(failed).toEqual([]);
  expect(warnings).toContainEqual(expect.stringMatching(/^w\d deleted the key "export" .* that w\d had held/));
});

it("fails a release on another connection, which the server refuses", async () => {
  const { result } = await run(createWorkers("advisory-by-pool", { store: "postgres" }));
  const { violation } = result.verdicts.find(({ checker }) => checker === "lock-ownership")!;
  expect(violation?.message).toMatch(/got the lock "export" .* on another connection/);
});
