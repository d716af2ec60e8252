// Locks of one name in several clusters.
import { describe, expect, it } from "vitest";
import { defineProgram, defineScenario, every, runScenario } from "../../src/index.ts";
import { RedisLock } from "../../src/components/index.ts";
import { redisOf } from "../../src/programs/index.ts";

interface Worker {
  readonly cluster?: string;
  /** The server of each lock that it takes again and again. */
  readonly locks: Readonly<Record<string, string>>;
  readonly startMs?: number;
  /** It goes on under the lock without a grant, as a broken adapter would. */
  readonly isPretending?: boolean;
}

async function run(workers: readonly Worker[]) {
  const nodes = workers.map(({ cluster, locks, startMs = 1, isPretending = false }, i) => {
    const program = defineProgram(`worker${i}`, (env) => {
      const begin = (): void => {
        for (const [key, server] of Object.entries(locks)) {
          const lock = new RedisLock({ ...env, redis: redisOf(env, server) });
          if (isPretending) env.observer.state(`lock>${key}`, "held");
          else
            every(env.timers, { name: key, periodMs: 500 }, () => void lock.acquire(key, { ttlMs: 400, waitMs: 90 }));
        }
      };
      env.timers.create("begin", begin).arm(startMs);
    });
    return { program, name: `w${"abcd"[i]}`, ...(cluster !== undefined && { cluster }) };
  });
  const servers = ["east", "west", "both"].map((name) => ({ program: "redis", name }));
  const { result } = await runScenario(
    defineScenario({ name: "locks", nodes: [...servers, ...nodes], duration: "8s" }),
    {
      seed: 1,
    },
  );
  expect(result.verdicts.find(({ checker }) => checker === "lock-mutex")?.judged).toBeGreaterThan(0);
  return result.verdicts.filter(({ verdict }) => verdict === "violated").map(({ checker }) => checker);
}

describe("clusters with different names", () => {
  it("may use one key on servers of their own", async () => {
    const east = { cluster: "eu", locks: { job: "east" } };
    const west = { cluster: "us", locks: { job: "west" } };
    expect(await run([east, east, west, west])).toEqual([]);
  });

  it("may share a second lock beside that, also if one of them begins late", async () => {
    const east = { cluster: "eu", locks: { job: "east", report: "both" } };
    const west = { cluster: "us", locks: { job: "west", report: "both" }, startMs: 1_200 };
    expect(await run([east, east, west, west])).toEqual([]);
  });

  it("exclude each other on a server that they share", async () => {
    const holder = { cluster: "eu", locks: { job: "both" } };
    const intruder = { cluster: "us", locks: { job: "both" }, startMs: 1_200, isPretending: true };
    expect(await run([holder, intruder])).toContain("lock-mutex");
  });
});

describe("two servers for one key are a mistake", () => {
  it("within a cluster", async () => {
    const workers = ["east", "west"].map((job) => ({ cluster: "eu", locks: { job } }));
    expect(await run([...workers, { cluster: "us", locks: { job: "both" } }])).toContain("lock-mutex");
  });

  it("within a cluster, also if another cluster was the first on one of them", async () => {
    const workers = ["east", "west"].map((job) => ({ cluster: "eu", locks: { job }, startMs: 600 }));
    expect(await run([...workers, { cluster: "us", locks: { report: "west" } }])).toContain("lock-mutex");
  });

  it("for two programs whose clusters have no names", async () => {
    expect(await run([{ locks: { job: "east" } }, { locks: { job: "west" } }])).toContain("lock-mutex");
  });
});
