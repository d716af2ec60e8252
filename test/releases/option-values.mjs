// Which values outside the documented types a release ran with, for each option of the components that checks its options.
// For a release: node test/releases/option-values.mjs CHECKOUT REDIS_PORT > test/releases/VERSION/option-values.json
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath, pathToFileURL } from "node:url";
import { Redis } from "ioredis";

/** Each value under the text that a program would have for it. */
export const VALUES = {
  null: null,
  0: 0,
  "-1": -1,
  200.5: 200.5,
  "2e12": 2e12,
  Infinity,
  NaN,
  '""': "",
  '"0"': "0",
  '"200"': "200",
  '"word"': "word",
  true: true,
  false: false,
  "200n": 200n,
  "[]": [],
  "{}": {},
  "[1,2]": [1, 2],
  'Set("b")': new Set(["b"]),
};

const PORTS = ["clock", "timers", "random", "observer", "disk"];
const WINDOW = { kind: "time", size: 60_000, failurePercent: 50, callsMin: 2 };

/** For each component, its options and a short use that rejects or never ends if the component does not do its job. */
const USES = {
  RedisLock: { options: ["timeoutMs", "retryMs", "epochOf", ...PORTS], use: useRedisLock },
  Redlock: { options: ["timeoutMs", "retryMs", ...PORTS], use: useRedlock },
  acquire: { options: ["ttlMs", "waitMs", "autoExtend", "above", "signal"], use: useAcquire },
  takeOver: { options: ["token"], use: useTakeOver },
  LockElection: { options: ["ttlMs", "retryMs", ...PORTS], use: useElection },
  FencingGuard: { options: ["name", "highest", ...PORTS], use: useGuard },
  DiskEpochBook: { options: ["path", ...PORTS], use: useBook },
  CircuitBreaker: {
    options: [
      "name",
      "isIgnored",
      "window",
      "failureThreshold",
      "successThreshold",
      "halfOpenCallsMax",
      "recoveryTimeoutMs",
      "callTimeoutMs",
      ...PORTS,
    ],
    use: useBreaker,
  },
  window: {
    options: Object.keys(WINDOW),
    use: (world, options) => useBreaker(world, { window: { ...WINDOW, ...options } }),
  },
  HlcClock: {
    options: ["nodeId", "maxOffsetMs", "maxForwardJumpMs", "path", ...PORTS],
    use: ({ parts }, options) => useClock(parts, new parts.HlcClock(options)),
  },
  "HlcClock.open": { options: ["nodeId", "maxOffsetMs", "maxForwardJumpMs", ...PORTS], use: useDurableClock },
  PingFailureDetector: {
    options: [
      "id",
      "peers",
      "kind",
      "heartbeatMs",
      "electionTimeoutMs",
      "heartbeatTimeoutFactor",
      "restMs",
      "tellsWall",
      "turns",
      "claim",
      "onWall",
      "onClaim",
      "caches",
      ...PORTS,
    ],
    use: usePings,
  },
  WriteFence: {
    options: ["name", "id", "directory", "mountPath", "mayWrite", "onChange", ...PORTS.slice(0, -1)],
    use: (world, fence) => useFence(world, { fence }),
  },
  SplitBrainDetector: { options: ["failureDetector"], use: (world, detector) => useFence(world, { detector }) },
  watch: {
    options: ["pollMs", "electionTimeoutMs", "onEvent", ...PORTS],
    use: (world, watch) => useFence(world, { watch }),
  },
};

export async function loadBuild(checkout) {
  // The folders of the entry points differ between releases, and their exports say where they are.
  const { resolve: findEntry } = createRequire(resolve(checkout, "package.json"));
  const load = (entry) => import(pathToFileURL(findEntry(`faultline/${entry}`)).href);
  return { parts: await load("components"), live: await load("live") };
}

/**
 * Uses a component with one value, and resolves once it has done its job.
 *
 * @param place  Such as `RedisLock timeoutMs`.
 */
export async function useWith({ parts, live, redis, signal }, place, text) {
  const [component, option] = place.split(" ");
  const folder = mkdtempSync(join(tmpdir(), "faultline-option-"));
  const disk = await live.FsDisk.open(folder);
  const endings = [];
  try {
    const world = { parts, redis, disk, key: randomUUID(), atEnd: (ending) => endings.push(ending) };
    const aborted = new Promise((_, reject) => signal?.addEventListener("abort", () => reject(signal.reason)));
    await Promise.race([USES[component].use(world, { [option]: VALUES[text] }), aborted]);
  } finally {
    for (const ending of endings) await ending();
    await disk.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** A client whose answers take 3 ms, as on a network. On loopback, a time limit of 1 ms would often pass. */
function toDistant(redis) {
  return { status: "ready", sendCommand() {}, call: (...words) => delay(3).then(() => redis.call(...words)) };
}

async function waitBehindHolder(lock, key) {
  assert.equal((await lock.acquire(key, { ttlMs: 300, autoExtend: false })).outcome, "granted");
  assert.equal((await lock.acquire(key, { waitMs: 400, autoExtend: false })).outcome, "granted");
}

function useRedisLock({ parts, redis, key }, options) {
  return waitBehindHolder(new parts.RedisLock({ redis: toDistant(redis), ...options }), key);
}

function useRedlock({ parts, redis, key }, options) {
  return waitBehindHolder(new parts.Redlock({ servers: [toDistant(redis)], ...options }), key);
}

async function useAcquire({ parts, redis, key }, options) {
  const got = await new parts.RedisLock({ redis }).acquire(key, options);
  assert.equal(await got.lock.release(), "released");
}

async function useTakeOver({ parts, redis, key }, { token }) {
  const lock = new parts.RedisLock({ redis });
  await lock.acquire(key, { autoExtend: false });
  assert.equal((await lock.takeOver(key, token)).outcome, "busy");
}

async function useElection({ parts, redis, key, atEnd }, options) {
  const lock = new parts.RedisLock({ redis });
  await lock.acquire(key, { ttlMs: 300, autoExtend: false });
  const election = new parts.LockElection({ lock, key, retryMs: 10, ...options });
  atEnd(() => election.close());
  await new Promise((resolve) => election.onChange(resolve));
  assert.ok(election.isLeaderElected());
}

function useGuard({ parts }, options) {
  const guard = new parts.FencingGuard(options);
  assert.ok(guard.admit(5_000_000_000_000n));
  assert.ok(!guard.admit(4n));
}

async function useBook({ parts, disk }, options) {
  const book = await parts.DiskEpochBook.open({ disk, ...options });
  assert.equal(await book.epochOf("a"), 1);
}

async function useBreaker({ parts }, options) {
  const breaker = new parts.CircuitBreaker(options);
  assert.equal(await breaker.call(() => "answer"), "answer");
  for (let calls = 0; calls < 30; calls++) await breaker.call(() => Promise.reject(new Error("down"))).catch(String);
  assert.equal(breaker.state, "open");
}

function useClock(parts, clock) {
  const first = clock.now();
  assert.ok(parts.encodeStamp(clock.receive(first)) > parts.encodeStamp(first));
}

async function useDurableClock({ parts, disk, atEnd }, options) {
  const clock = await parts.HlcClock.open({ disk, ...options });
  atEnd(() => clock.close());
  useClock(parts, clock);
}

/** A peer answers each ping. Two rounds show that the timer works. */
async function usePings({ parts, atEnd }, options) {
  let onPing;
  const send = (to, { type, seq }) => type === "detector.ping" && onPing({ to, seq });
  const detector = new parts.PingFailureDetector({ id: "a", peers: ["b"], heartbeatMs: 10, send, ...options });
  atEnd(() => detector.stop());
  for (let round = 0; round < 2; round++) {
    const ping = new Promise((resolve) => (onPing = resolve));
    if (round === 0) detector.start();
    const { to, seq } = await ping;
    detector.receive(to, { type: "detector.ping", seq });
    detector.receive(to, { type: "detector.ack", seq, wall: 1 });
    assert.ok(detector.available(to));
  }
}

/** The election changes without a notice, so only a poll opens the fence. */
async function useFence({ parts, disk, atEnd }, given) {
  let isLeader = false;
  const election = { epoch: 7, isLeaderElected: () => isLeader, isQuorumReached: () => true, demoteFromLeader() {} };
  const fence = new parts.WriteFence({ disk, ...given.fence });
  const detector = new parts.SplitBrainDetector({ election, ...given.detector });
  const stop = await detector.watch(fence, { pollMs: 5, ...given.watch });
  atEnd(stop);
  const restore = fence.restoreWriteAccess.bind(fence);
  const opened = new Promise((resolve) => {
    fence.restoreWriteAccess = (epoch) => restore(epoch).finally(resolve);
  });
  isLeader = true;
  await opened;
  assert.equal(fence.pass(), 7);
  detector.lastHeartbeatFrom("b");
}

/** For each option, the values with which its component works, or `any` for all of them. */
async function listWorkingValues(world) {
  const working = {};
  for (const [component, { options }] of Object.entries(USES))
    for (const option of options) {
      const place = `${component} ${option}`;
      const texts = Object.keys(VALUES);
      const uses = texts.map((text) => useWith({ ...world, signal: AbortSignal.timeout(1_500) }, place, text));
      const results = await Promise.allSettled(uses);
      const good = texts.filter((_, index) => results[index].status === "fulfilled");
      if (good.length > 0) working[place] = good.length === texts.length ? "any" : good.join(" ");
    }
  return working;
}

if (resolve(process.argv[1]) === fileURLToPath(import.meta.url)) {
  // A bad value may throw in a timer. Its use then never ends.
  process.on("uncaughtException", () => undefined);
  const redis = new Redis({ host: "127.0.0.1", port: Number(process.argv[3]) });
  console.log(JSON.stringify(await listWorkingValues({ ...(await loadBuild(process.argv[2])), redis }), undefined, 1));
  process.exit(0);
}
