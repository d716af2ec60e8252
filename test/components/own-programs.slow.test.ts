// Programs on ports that use the components in ways that no built-in program does.
import { describe, expect, it } from "vitest";
import { defineProgram, defineScenario, every, rpc, runScenario } from "../../src/index.ts";
import { haNode } from "../../src/programs/ha-node/ha-node.ts";
import {
  CircuitBreaker,
  decodeStamp,
  encodeStamp,
  FencingGuard,
  HlcClock,
  LockElection,
  RaftNode,
  RedisLock,
  SplitBrainDetector,
  WriteFence,
} from "../../src/components/index.ts";
import { redisOf } from "../../src/programs/redis/client.ts";
import type { Verdict } from "../../src/results/verdict.ts";
import { storedConfig } from "../lab/checkers/run-facts.ts";

interface Api {
  append(epoch: number): Promise<boolean>;
  get(): Promise<number>;
}

const REDIS = { name: "redis", program: "redis" };

async function run(scenario: object, seed = 1) {
  const { result } = await runScenario(defineScenario({ name: "own", ...scenario } as never), { seed });
  const names = (isListed: (verdict: Verdict) => unknown) =>
    result.verdicts.filter(isListed).map(({ checker }) => checker);
  return {
    result,
    failed: names(({ violation }) => violation),
    checked: names(({ judged }) => judged > 0),
    story: JSON.stringify(result.story),
    of: (rule: string) => result.verdicts.find(({ checker }) => checker === rule),
  };
}

describe("a fence behind an election by a lock", () => {
  const ledger = defineProgram("ledger", (env) => {
    const guard = new FencingGuard({ ...env, highest: 0 });
    rpc<Pick<Api, "append">>(env).serve({ append: async (epoch) => guard.admit(epoch) });
  });
  const scenario = (keepsEpoch: boolean) => {
    const worker = defineProgram("worker", async (env) => {
      const lock = new RedisLock({ ...env, redis: redisOf(env, "redis") });
      const election = new LockElection({ ...env, lock, key: "job", ttlMs: 1000 });
      const fence = new WriteFence(env);
      await new SplitBrainDetector({ election }).watch(fence, env);
      const service = rpc<Api>(env);
      let epoch: number | undefined;
      every(env.timers, { name: "write", periodMs: 100 }, () => {
        epoch = fence.pass() ?? (keepsEpoch ? epoch : undefined);
        if (epoch !== undefined) service.call("ledger", "append", epoch).catch(() => {});
      });
    });
    return {
      nodes: [{ program: worker, name: "w", count: 2 }, { program: ledger, name: "ledger" }, REDIS],
      faults: [{ kind: "partition", shape: "split", groups: [["leader"], ["redis"]], at: "1s", for: "4s" }],
      duration: "8s",
    };
  };

  it("passes, and the story tells the change of leader", async () => {
    const { result, checked, story } = await run(scenario(false));
    expect(result.outcome).toBe("holds");
    expect(checked).toEqual(
      expect.arrayContaining(["single-primary", "detector-truth", "lock-mutex", "no-stale-token"]),
    );
    expect(story).toMatch(/detector fires.*fences itself.*becomes leader, with fencing token @\d\.\d{3}s/);
  });

  it("fails if the worker goes on with its old epoch", async () => {
    expect((await run(scenario(true))).failed).toEqual(["no-stale-token"]);
  });

  it("is not judged by a rule that the scenario skips", async () => {
    const { result, of } = await run({ ...scenario(true), skipChecks: ["no-stale-token"] });
    expect([result.outcome, of("no-stale-token")]).toEqual(["holds", undefined]);
  });
});

it("two fences that are open in one epoch fail single-primary", async () => {
  const worker = defineProgram("worker", async (env) => {
    const fence = new WriteFence(env);
    await fence.open();
    await fence.restoreWriteAccess(1);
  });
  expect((await run({ nodes: [{ program: worker, count: 2 }], duration: "2s" })).failed).toEqual(["single-primary"]);
});

it("a guard that forgets its highest token at a restart fails no-stale-token", async () => {
  const store = defineProgram(
    "store",
    (env) => void new FencingGuard({ ...env, highest: 0 }).admit(env.incarnation === 1 ? 7 : 6),
  );
  const faults = [{ kind: "crash", node: "n1", at: "1s", for: "1s" }];
  expect((await run({ nodes: [{ program: store }], faults, duration: "3s" })).failed).toEqual(["no-stale-token"]);
});

it.each([150, 1000, 2500])(
  "a Raft group with an election timeout of %d ms passes random plans",
  async (electionTimeoutMs) => {
    const member = defineProgram("member", async (env) => {
      const raft = new RaftNode({
        ...env,
        send: (to, message) => env.transport.send(to, message),
        config: { electionTimeoutMs, heartbeatMs: electionTimeoutMs / 10 },
        apply: () => ({ result: "done", hasEffect: true }),
      });
      await raft.open();
      env.transport.subscribe((from, message) => raft.receive(from, message));
    });
    const plan = { kinds: ["partition", "flap", "skew", "pause", "crash"], window: ["1s", "10s"] };
    for (const seed of [1, 2, 3]) {
      const { result, checked } = await run({ nodes: [{ program: member, count: 3 }], plan, duration: "45s" }, seed);
      expect([result.outcome, checked]).toEqual(["holds", expect.arrayContaining(["election-safety"])]);
    }
  },
);

it.each([
  { election: "raft" },
  { election: "raft", durability: "async", electionTimeoutMs: 500 },
  { election: "lease", durability: "async", leaseStore: "redis", leaseTtlMs: 2000 },
])("ha-node under another name, without its declaration, gets the same verdicts with %j", async (config) => {
  const scenario = (node: object) => ({
    nodes: [{ ...node, count: 3 }, REDIS],
    workload: [{ kind: "kv", rate: "10/s" }],
    faults: [{ kind: "partition", shape: "isolate", node: "leader", at: "2s", for: "3s" }],
    // Only the declaration exempts an asynchronous database from this rule.
    skipChecks: "durability" in config ? ["linearizable"] : [],
    duration: "12s",
  });
  const mine = defineProgram("mine", (env) => haNode.start(env, storedConfig("ha-node", config) as never));
  const written = Object.entries(config).map(([key, value]) =>
    key.endsWith("Ms") ? [key.slice(0, -2), `${value}ms`] : [key, value],
  );
  const own = await run(scenario({ program: mine }));
  const builtIn = await run(scenario({ program: "ha-node", config: Object.fromEntries(written) as object }));
  const listJudged = ({ result }: typeof own) =>
    result.verdicts
      .filter(({ judged }) => judged > 0)
      .map(({ checker, verdict, unchecked, warnings }) => ({ checker, verdict, unchecked, warnings }));
  expect(own.result.outcome).toBe("holds");
  expect(own.checked).toContain("single-primary");
  expect(listJudged(own)).toEqual(listJudged(builtIn));
});

it("the story tells the changes of each breaker by its name", async () => {
  const api = defineProgram("api", (env) => rpc<Pick<Api, "get">>(env).serve({ get: async () => 1 }));
  const app = defineProgram("app", (env) => {
    for (const name of ["api", "api", "other"]) {
      const breaker = new CircuitBreaker({
        ...env,
        name,
        failureThreshold: 2,
        recoveryTimeoutMs: 1000,
        callTimeoutMs: 100,
      });
      const call: () => Promise<unknown> = name === "api" ? () => client.call("api", "get") : async () => 1;
      every(env.timers, { name, periodMs: 200 }, () => void breaker.call(call).catch(() => {}));
    }
    const client = rpc<Api>(env, { timeoutMs: 150 });
  });
  const { result, story } = await run({
    nodes: [
      { program: app, name: "app" },
      { program: api, name: "api" },
    ],
    faults: [{ kind: "partition", shape: "isolate", node: "api", at: "1s", for: "2s" }],
    duration: "6s",
  });
  expect(result.outcome).toBe("holds");
  expect(story).toMatch(/breaker for api opens/);
  expect(story).not.toMatch(/breaker for other/);
});

describe("a wall clock that jumps a day ahead", () => {
  const scenario = (options: { maxForwardJumpMs?: number }) => {
    const peer = defineProgram("peer", async (env) => {
      const hlc = await HlcClock.open({ ...env, nodeId: `till-${env.id}`, ...options });
      const hears = (value: string) => () => env.observer.state("hears", value);
      env.transport.subscribe(
        (_, message) =>
          void hlc.receiveWhenDurable(decodeStamp(message["hlc"] as string)).then(hears("yes"), hears("no")),
      );
      every(env.timers, { name: "send", periodMs: 500 }, async () => {
        const stamp = encodeStamp(await hlc.nowWhenDurable());
        for (const to of env.peers) env.transport.send(to, { type: "app.tick", hlc: stamp });
      });
    });
    return {
      nodes: [{ program: peer, count: 2 }],
      faults: [{ kind: "skew", node: "n1", offset: "24h", at: "2s", for: "1s" }],
      checks: ["hlc-causal", "hlc-drift", "hlc-encoding", { never: { hears: "no" } }],
      duration: "10s",
    };
  };

  it("makes the peer reject the stamps of a clock without a limit, which the story tells", async () => {
    const { failed, story } = await run(scenario({ maxForwardJumpMs: Infinity }));
    expect([failed.length, story]).toEqual([1, expect.stringMatching(/reject|refus/)]);
  });

  it.each([{}, { maxForwardJumpMs: 400 }])("has no effect with the options %j", async (options) => {
    expect((await run(scenario(options))).result.outcome).toBe("holds");
  });
});

it("an aborted wait for a lock ends at once, and holds nothing later", async () => {
  const seen: unknown[] = [];
  const app = defineProgram("app", async (env) => {
    const lock = new RedisLock({ ...env, redis: redisOf(env, "redis") });
    await lock.acquire("job", { ttlMs: 3000, autoExtend: false });
    const shutdown = new AbortController();
    const start = env.clock.monotonic();
    env.timers.create("shutdown", () => shutdown.abort("stopping")).arm(500);
    lock
      .acquire("job", { waitMs: 10_000, signal: shutdown.signal })
      .catch((reason: unknown) => seen.push(reason, env.clock.monotonic() - start));
    env.timers.create("later", () => void lock.acquire("job").then(({ outcome }) => seen.push(outcome))).arm(5000);
  });
  await run({ nodes: [{ program: app }, REDIS], duration: "6s" });
  expect(seen).toEqual(["stopping", 500, "granted"]);
});
