// Where a rule cannot check a user's service, its verdict says so.
import { describe, expect, it } from "vitest";
import { defineProgram, defineScenario, runScenario } from "../../src/index.ts";
import { RedisLock } from "../../src/components/index.ts";
import { redisOf } from "../../src/programs/redis/client.ts";
import { createService } from "./services.ts";

async function findVerdict(scenario: object, rule: string) {
  const { result } = await runScenario(defineScenario(scenario as never), { seed: 1, keepTrace: false });
  return result.verdicts.find(({ checker }) => checker === rule);
}

describe("Raft over HTTP that never elects a leader", () => {
  const service = createService("raft-http", { misuse: "ignores-messages" });
  const crashing = (node: string) => ({
    ...service,
    nodes: [...service.nodes, { name: "stranger", program: defineProgram("idle", () => {}) }],
    faults: [{ kind: "crash", node, at: "1s" }],
  });

  it("fails while a stranger is down for good", async () => {
    expect((await findVerdict(crashing("stranger"), "leader-exists"))?.violation).toBeDefined();
  });

  it("fails while a member is down for good, if the others need not wait for it", async () => {
    const scenario = crashing("w1");
    const nodes = scenario.nodes.map((node) =>
      "env" in node ? { ...node, env: { ...node.env, IS_FOUNDER: "1" } } : node,
    );
    expect((await findVerdict({ ...scenario, nodes }, "leader-exists"))?.violation).toBeDefined();
  });
});

it("leader-exists says that connections had no time to recover", async () => {
  const scenario = { ...createService("raft-http"), faults: [{ kind: "crash", node: "w1", at: "5s", for: "6s" }] };
  expect((await findVerdict(scenario, "leader-exists"))?.unchecked).toEqual([
    expect.stringContaining("its time limit after 11.0"),
  ]);
});

it.each([
  ["its log", { appendonly: "yes", appendfsync: "always" }, "crash"],
  ["the snapshot of its defaults", {}, "stop"],
])("lock-ownership names a lock that Redis has loaded from %s", async (_, config, kind) => {
  const app = defineProgram("app", async (env) => {
    await new RedisLock({ ...env, redis: redisOf(env, "redis") }).acquire("job", { ttlMs: 3000 });
  });
  const scenario = {
    name: "reloaded",
    nodes: [
      { name: "app", program: app },
      { name: "redis", program: "redis", config },
    ],
    faults: [{ kind, node: "redis", at: "200ms", for: "100ms" }],
    duration: "5s",
  };
  expect((await findVerdict(scenario, "lock-ownership"))?.unchecked).toEqual([
    'how long app counts on the lock "job" that survived a restart of redis',
  ]);
});
