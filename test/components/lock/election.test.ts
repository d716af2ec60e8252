// An election with its fence, on the ports of simulated machines.
import { describe, expect, it } from "vitest";
import { defineProgram, defineScenario, runScenario } from "../../../src/index.ts";
import { EpochBook, LockElection, RedisLock, SplitBrainDetector, WriteFence } from "../../../src/components/index.ts";
import type { LockPort } from "../../../src/components/index.ts";
import type { NodeEnv } from "../../../src/ports/node.ts";
import { redisOf } from "../../../src/programs/redis/client.ts";

const sleep = (env: NodeEnv, ms: number) => new Promise<void>((done) => env.timers.create("sleep", done).arm(ms));

/** Runs a body on w1 and w2. Only w2 starts its election late, so w1 wins first. */
async function run(
  body: (worker: ReturnType<typeof createWorker>) => unknown,
  faults: object[] = [],
  duration = "10s",
) {
  const log: string[] = [];
  const book = new EpochBook();
  const program = defineProgram("w", async (env) => {
    if (env.id === "w2") await sleep(env, 200);
    await body(createWorker(env, book, (text) => log.push(`${env.id} ${text}`)));
  });
  const nodes = [
    { name: "w", program, count: 2 },
    { name: "redis", program: "redis" },
  ];
  const { result } = await runScenario(defineScenario({ name: "election", nodes, faults, duration } as never), {
    seed: 1,
  });
  const failed = result.verdicts.flatMap(({ violation }) => violation?.message ?? []);
  return { log, failed, unchecked: result.verdicts.flatMap(({ unchecked = [] }) => unchecked) };
}

function createWorker(env: NodeEnv, book: EpochBook, say: (text: string) => void) {
  const { timers, observer, clock, disk } = env;
  const redis = redisOf(env, "redis");
  // Otherwise a restarted old primary would grant nothing while these tests reach it.
  const lock = new RedisLock({ ...env, redis, assumeDurable: true, epochOf: (id) => book.epochOf(id) });
  const onError = (error: Error) => say(error.message.split(":")[0] ?? "");
  const elect = (own: LockPort = lock) =>
    new LockElection({ timers, observer, lock: own, key: "k", ttlMs: 1_000, id: env.id, onError });
  const watch = (election: LockElection) => {
    const fence: WriteFence = new WriteFence({ disk, observer, onChange: () => fence.openEpoch > 0 && say("writes") });
    const onEvent = ({ state }: { state: string }) => say(state);
    return new SplitBrainDetector({ election }).watch(fence, { clock, timers, observer, onEvent, onError });
  };
  return { env, redis, lock, say, elect, watch, isFirst: env.id === "w1", sleep: (ms: number) => sleep(env, ms) };
}

describe("a LockElection", () => {
  it("tells each candidate who leads", async () => {
    const { log } = await run(async ({ elect, say, sleep }) => {
      const election = elect();
      await sleep(500);
      say(
        JSON.stringify(await election.findLeader(), (_, value: unknown) =>
          typeof value === "bigint" ? `${value}` : value,
        ),
      );
    });
    expect(log).toEqual(['w1 {"id":"w1","epoch":"4294967297"}', 'w2 {"id":"w1","epoch":"4294967297"}']);
  });

  it("hands over although a listener throws, and reports that error", async () => {
    const { log } = await run(
      async ({ elect, say, sleep, isFirst }) => {
        const election = elect();
        await sleep(500);
        election.onChange(() => {
          throw new Error("metrics");
        });
        election.onChange(() => say(election.isLeaderElected() ? "leads" : "follows"));
        if (isFirst) election.demoteFromLeader();
      },
      [],
      "3s",
    );
    expect(log).toEqual(["w1 metrics", "w1 follows", "w2 metrics", "w2 leads"]);
  });

  it.each([
    ["hangs", "LOCK_TIMEOUT", () => new Promise<never>(() => {})],
    ["rejects", "broken", () => Promise.reject(new Error("broken"))],
  ])("goes on after a lock of another library %s once", async (_, reason, fail) => {
    const { log } = await run(async ({ elect, lock, say, sleep, isFirst }) => {
      if (!isFirst) return;
      let calls = 0;
      const election = elect({ acquire: (...args) => (calls++ === 0 ? fail() : lock.acquire(...args)) });
      await sleep(6_000);
      say(`leads: ${election.isLeaderElected()}, last error: ${String(election.lastError)}`);
    });
    expect(log).toEqual([`w1 ${reason}`, "w1 leads: true, last error: undefined"]);
  });

  it("leaves no lock behind when it is closed during a request", async () => {
    const { log } = await run(async ({ elect, redis, say, sleep, isFirst }) => {
      if (!isFirst) return;
      const election = elect();
      await sleep(1);
      await election.close();
      say(`granted: ${await redis.get("fence:{k}")}, held: ${await redis.get("k")}`);
    });
    expect(log).toEqual(["w1 granted: 4294967297, held: undefined"]);
  });

  it("refuses an old primary once it has met the successor, and leads again afterwards", async () => {
    const faults = [
      { kind: "redis-failover", at: "1s", for: "2s" },
      { kind: "kill", node: "w2", at: "1s" },
      { kind: "redis-old-primary", client: "w1", at: "6s", for: "2s" },
    ];
    const { log, failed } = await run(({ elect, watch }) => watch(elect()), faults, "12s");
    const told = log.filter((line, i) => /writes|LOCK_OLD/.test(line) && line !== log[i - 1]);
    expect(told).toEqual(["w1 writes", "w1 writes", "w1 LOCK_OLD_SERVER", "w1 writes"]);
    expect(failed).toEqual([]);
  });

  it("leads above the epoch of a restarted old primary once that is a replica, although its client is gone", async () => {
    const faults = [
      { kind: "redis-failover", at: "1s", for: "1s" },
      { kind: "redis-old-primary", client: "w2", restarted: true, at: "5s", for: "2s" },
    ];
    const { log, failed } = await run(async ({ lock, say, sleep, isFirst }) => {
      for (const waitMs of isFirst ? [0, 4_000, 2_000, 2_000] : [5_300]) {
        await sleep(waitMs);
        await lock.using("k", { waitMs: 500 }, (token) => say(`epoch ${token >> 32n}`));
      }
    }, faults);
    expect(log).toEqual(["w1 epoch 1", "w1 epoch 2", "w2 epoch 3", "w1 epoch 2", "w1 epoch 4"]);
    expect(failed).toEqual([]);
  });

  it("replaces a sitting leader whose epoch a restarted old primary has overtaken, once that client asks again", async () => {
    const faults = [
      { kind: "redis-failover", at: "1s", for: "1s" },
      { kind: "redis-old-primary", client: "w2", restarted: true, at: "5s", for: "2s" },
    ];
    const { log, failed } = await run(async ({ elect, lock, say, sleep, isFirst }) => {
      if (isFirst) {
        const election = elect();
        election.onChange(() => election.isLeaderElected() && say(`leads in ${election.epoch >> 32n}`));
      } else {
        await sleep(5_300);
        await lock.using("k", {}, (token) => say(`works in ${token >> 32n}`));
        await sleep(2_000);
        await lock.acquire("k");
      }
    }, faults);
    expect([...new Set(log.filter((line) => line.includes(" in ")))]).toEqual([
      "w1 leads in 1",
      "w1 leads in 2",
      "w2 works in 3",
      "w1 leads in 4",
    ]);
    expect(failed).toEqual([]);
  });

  it("keeps an overtaken leader whom no client tells, until its application demotes it", async () => {
    const faults = [
      { kind: "redis-failover", at: "1s", for: "1s" },
      { kind: "redis-old-primary", client: "w2", restarted: true, at: "5s", for: "2s" },
    ];
    const { log } = await run(
      async ({ elect, lock, say, sleep, isFirst }) => {
        if (!isFirst) {
          await sleep(5_300);
          await lock.using("k", {}, (token) => say(`works in ${token >> 32n}`));
          return;
        }
        const election = elect();
        await sleep(10_000);
        say(`leads in ${election.epoch >> 32n}`);
        election.demoteFromLeader();
        await sleep(2_000);
        say(`leads in ${election.epoch >> 32n}`);
      },
      faults,
      "13s",
    );
    expect(log.filter((line) => line.includes(" in "))).toEqual(["w2 works in 3", "w1 leads in 2", "w1 leads in 4"]);
  });

  it("asks again soon while its client is still connecting, and then keeps to retryMs", async () => {
    const { log } = await run(async ({ env, say, isFirst }) => {
      if (!isFirst) return undefined;
      const acquire: LockPort["acquire"] = async () => {
        const nowMs = env.clock.monotonic();
        say(String(nowMs));
        return nowMs === 150 ? { outcome: "busy" } : { outcome: "unavailable", error: new Error("no connection") };
      };
      return new LockElection({ ...env, lock: { acquire }, key: "k", ttlMs: 16_000, onError: () => {} });
    });
    expect(log).toEqual(["w1 0", "w1 50", "w1 150", "w1 4150", "w1 8150"]);
  });

  it("is listed as not checked where only an old primary knows its grants", async () => {
    const faults = [{ kind: "redis-old-primary", client: "w1", at: "1s", for: "5s" }];
    const { unchecked } = await run(async ({ elect, watch, sleep, isFirst }) => {
      if (!isFirst) return;
      const first = elect();
      await sleep(3_000);
      await first.close();
      await watch(elect());
    }, faults);
    expect(unchecked).toContain('how long w1 counts on the lock "k" that an old primary may have extended');
    expect(unchecked).toContain("some holders against their grants, because an old primary records none");
  });
});

describe("a watch", () => {
  it("raises no alarm when its election is closed, and the other node takes over", async () => {
    const { log, failed } = await run(async ({ elect, watch, sleep, isFirst }) => {
      const election = elect();
      await watch(election);
      await sleep(1_000);
      if (isFirst) await election.close();
    });
    expect(log).toEqual(["w1 writes", "w2 writes"]);
    expect(failed).toEqual([]);
  });

  it("gives up a leadership whose marker hangs, and reports that once", async () => {
    const faults = [
      { kind: "disk-stuck", node: "w2", at: "1s" },
      { kind: "kill", node: "w1", at: "1s", for: "2s" },
    ];
    const { log } = await run(({ elect, watch }) => watch(elect()), faults);
    expect(log).toEqual(["w1 writes", "w2 FENCE_TIMEOUT", "w1 writes"]);
  });

  it("gets a leader in the end where every disk is slower than its limit", async () => {
    const faults = [{ kind: "disk-slow", node: "w", syncBy: "1500ms", at: "0s" }];
    const { log } = await run(({ elect, watch }) => watch(elect()), faults, "30s");
    expect(log.at(-1)).toMatch(/writes$/);
  });

  it("rejects if its disk hangs at the start, and its node keeps no leadership", async () => {
    const body: Parameters<typeof run>[0] = ({ elect, watch, say }) =>
      watch(elect()).catch((error: unknown) => say((error as { code: string }).code));
    const { log } = await run(body, [{ kind: "disk-stuck", node: "w1", at: "0s" }], "65s");
    expect(log.toSorted()).toEqual(["w1 FENCE_TIMEOUT", "w2 writes"]);
  });

  it("reports a read-only directory at the start, and its node leads once that can be written", async () => {
    const faults = [
      { kind: "disk-read-only", node: "w1", at: "0s", for: "3s" },
      { kind: "kill", node: "w2", at: "4s" },
    ];
    const { log } = await run(({ elect, watch }) => watch(elect()), faults, "10s");
    expect(log.filter((line) => line !== "w1 DISK_READ_ONLY")).toEqual([
      "w1 FENCE_DIRECTORY",
      "w2 writes",
      "w1 writes",
    ]);
  });

  it("starts on a full disk, which may recover", async () => {
    const faults = [{ kind: "disk-full", node: "w", at: "0s", for: "2s" }];
    const { log } = await run(({ elect, watch }) => watch(elect()), faults);
    expect(log[0]).toBe("w1 DISK_FULL");
    expect(log.at(-1)).toMatch(/writes$/);
  });
});
