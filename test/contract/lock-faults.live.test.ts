import { Cluster, Redis, type RedisOptions } from "ioredis";
import { spawnSync } from "node:child_process";
import { setTimeout as wait } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import type { Acquisition, HeldLock } from "../../src/components/lock/lock-port.ts";
import { RedisLock } from "../../src/components/lock/redis-lock.ts";
import { IoRedisClient, LOCK_REDIS_OPTIONS } from "../../src/live/ioredis-client.ts";
import { SystemClock } from "../../src/ports/defaults/system-clock.ts";
import { SystemRandom } from "../../src/ports/defaults/system-random.ts";
import { SystemTimers } from "../../src/ports/defaults/system-timers.ts";
import { silentObserver } from "../../src/ports/observer.ts";
import { FaultyLink, type LinkFault } from "./faulty-link.ts";
import { RedisServer } from "./redis-server.ts";

const TTL_MS = 1_500;
const TIMEOUT_MS = 300;
/** A key that nobody holds may outlive its TTL by so much. */
const DELAY_MS = 1_000;
/** Faults last longer than anybody waits, so that what comes through afterwards is late. */
const FAULT_MS = DELAY_MS + 2 * TIMEOUT_MS;

const STEPS = ["acquire", "extend", "release"] as const;
const CLIENTS = {
  defaults: {},
  "no queue": { enableOfflineQueue: false, connectTimeout: 2_000 },
  recommended: LOCK_REDIS_OPTIONS,
} satisfies Record<string, RedisOptions>;

type ServerFault = "SIGSTOP" | "REPLICAOF";

interface Case {
  readonly server: RedisServer;
  readonly isCluster: boolean;
  readonly client: keyof typeof CLIENTS;
  readonly step: (typeof STEPS)[number];
  readonly fault: LinkFault | ServerFault;
  readonly at: "request" | "answer";
}

const LAST = `
local time = redis.call("TIME")
return {redis.call("GET", KEYS[1]), time[1] * 1000 + math.floor(time[2] / 1000) + redis.call("PTTL", KEYS[1])}`;

/** Who believes to hold the lock, and when: by the wall clock of this machine, which is the server's. */
class Holder {
  fromMs = 0;
  untilMs = 0;
  #lock: HeldLock | undefined;

  constructor(lock: HeldLock | undefined) {
    this.#lock = lock;
    this.#believe();
  }

  async do(step: Case["step"], acquire: () => Promise<Acquisition>): Promise<void> {
    if (step === "release") this.untilMs = Date.now();
    if (step === "release") await this.#lock?.release();
    else if (step === "extend") await this.#lock?.extend();
    else {
      const got = await acquire();
      this.fromMs = Date.now();
      if (got.outcome === "granted") this.#lock = got.lock;
    }
    if (step !== "release") this.#believe();
  }

  #believe(): void {
    const nowMs = Date.now();
    const leftMs = this.#lock?.leftMs() ?? 0;
    this.untilMs = leftMs > 0 ? nowMs + leftMs : Math.min(this.untilMs, nowMs);
  }
}

/** What went wrong in one case: a key, a holder whose connection breaks at a step, and another one who wants the lock. */
async function problemsOf({ server, isCluster, client, step, fault, at }: Case): Promise<string[]> {
  const name = [isCluster ? "cluster" : "server", client, step, fault, at].join(", ");
  const key = name.replaceAll(" ", "-");
  const link = await FaultyLink.to(server.port);
  const timers = new SystemTimers();
  const ports = { clock: new SystemClock(), timers, random: new SystemRandom(), observer: silentObserver };
  const operator = new Redis({ port: server.port, host: "127.0.0.1" });
  const direct = new Redis({ port: server.port, host: "127.0.0.1", ...LOCK_REDIS_OPTIONS });
  const broken = isCluster
    ? new Cluster([{ host: "127.0.0.1", port: link.port }], {
        natMap: { [`127.0.0.1:${String(server.port)}`]: { host: "127.0.0.1", port: link.port } },
        enableOfflineQueue: client === "defaults",
        redisOptions: CLIENTS[client],
      })
    : new Redis({ port: link.port, host: "127.0.0.1", ...CLIENTS[client] });
  const clients = [operator, direct, broken];
  for (const one of clients) one.on("error", () => undefined);
  const lockOf = (redis: Redis | Cluster): RedisLock =>
    new RedisLock({ ...ports, redis: new IoRedisClient(redis, { timeoutMs: TIMEOUT_MS }) });
  const take = async (lock: RedisLock, of: string): Promise<HeldLock> => {
    for (;;) {
      const got = await lock.acquire(of, { ttlMs: TTL_MS, waitMs: 60_000, autoExtend: false });
      if (got.outcome === "granted") return got.lock;
    }
  };
  const problems: string[] = [];
  try {
    await Promise.all(clients.map((one) => new Promise((resolve) => one.once("ready", resolve))));
    const mine = lockOf(broken);
    const others = lockOf(direct);
    // From here on both know the server's time, and the server the scripts.
    for (const lock of [mine, others]) await (await take(lock, `{${key}}:first`)).release();
    const seen = async (): Promise<[token: string | null, untilMs: number]> =>
      (await operator.eval(LAST, 1, key)) as [string | null, number];
    const holder = new Holder(step === "acquire" ? undefined : await take(mine, key));
    // A replica of itself never gets anything from its primary, and keeps what it has.
    const struck =
      fault === "SIGSTOP"
        ? link.at(at, () => server.signal("SIGSTOP"))
        : fault === "REPLICAOF"
          ? link.at(at, () => server.ask("REPLICAOF", "127.0.0.1", String(link.port)))
          : link.breakAt(at, fault);
    const asked = holder.do(step, () => mine.acquire(key, { ttlMs: TTL_MS, autoExtend: false }));
    await struck;
    const next = take(others, key).then(async (taken) => {
      const [token, untilMs] = await seen();
      const times = { fromMs: token === taken.token ? untilMs - TTL_MS : Infinity, untilMs: Date.now() };
      await taken.release();
      return times;
    });
    await asked;
    const freeMs = Math.max(Date.now(), holder.untilMs);
    await wait(FAULT_MS);
    if (fault === "SIGSTOP") server.signal("SIGCONT");
    else if (fault === "REPLICAOF") await server.ask("REPLICAOF", "NO", "ONE");
    else link.heal();
    const other = await next;
    if (other.fromMs < holder.untilMs - 1 && holder.fromMs < other.untilMs)
      problems.push(`${name}: two holders for ${String(holder.untilMs - other.fromMs)} ms`);
    // Whatever the client still sends is through when this is.
    while (!(await broken.ping().then(Boolean, () => false))) await wait(10);
    const [token, untilMs] = await seen();
    if (token !== null && untilMs > freeMs + TTL_MS + DELAY_MS)
      problems.push(`${name}: the key of nobody lasts ${String(untilMs - freeMs)} ms`);
  } finally {
    for (const one of clients) one.disconnect();
    link.close();
    timers.close();
  }
  return problems;
}

const CLIENT_NAMES = Object.keys(CLIENTS) as (keyof typeof CLIENTS)[];
const LINK_FAULTS: readonly LinkFault[] = ["reset", "half open", "black hole", "slow", "cut"];

/** All at once: each has a key and a way to the server of its own. */
async function breakLinks(server: RedisServer, isCluster: boolean): Promise<string[]> {
  const cases = CLIENT_NAMES.flatMap((client) =>
    STEPS.flatMap((step) =>
      LINK_FAULTS.flatMap((fault) =>
        (["request", "answer"] as const).map((at) => ({ server, isCluster, client, step, fault, at })),
      ),
    ),
  );
  return (await Promise.all(cases.map(problemsOf))).flat();
}

const isThere = spawnSync("redis-server", ["--version"]).status === 0;

/** One holder at a time, and no key of nobody beyond its TTL and the lock delay. */
describe.skipIf(!isThere)("the lock over a connection that breaks at each step", () => {
  it.each([
    ["a server", () => RedisServer.start(), false],
    ["a cluster", () => RedisServer.startCluster(), true],
  ] as const)(
    "keeps its word when the way to %s is reset, half open, a black hole or slow",
    async (_, start, isCluster) => {
      const server = await start();
      try {
        expect(await breakLinks(server, isCluster)).toEqual([]);
      } finally {
        await server.stop();
      }
    },
  );

  it.each(["SIGSTOP", "REPLICAOF"] as const)("keeps its word when the server gets %s", async (fault) => {
    const problems = CLIENT_NAMES.flatMap((client) =>
      STEPS.map(async (step) => {
        const server = await RedisServer.start();
        try {
          return await problemsOf({ server, isCluster: false, client, step, fault, at: "request" });
        } finally {
          await server.stop();
        }
      }),
    );
    expect((await Promise.all(problems)).flat()).toEqual([]);
  });
});
