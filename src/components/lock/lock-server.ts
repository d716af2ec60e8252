import type { Clock } from "../../ports/clock.ts";
import { assert, FaultlineError } from "../../ports/errors.ts";
import type { RedisPort, RedisReply } from "../../ports/redis.ts";
import type { Timers } from "../../ports/timers.ts";
import { fenceKey, isCrossSlot, isKeyForbidden, keyInSlot, LIFE_KEY, SINCE_KEY, slotOf } from "./lock-keys.ts";
import {
  EXTEND,
  FIND_HOLDER,
  GRANT,
  listGrantArguments,
  RELEASE,
  UNKNOWN_POLICY,
  type GrantRequest,
} from "./lock-scripts.ts";
import type { RedisAssumptions } from "./redis-assumptions.ts";

const CLUSTER_KEYS_MAX = 1_000;
/** Default time limit of a client for an answer, ms. */
const TIMEOUT_MS = 1_000;
/** Times a request is sent whose moment the server found to be over: its clock was not known, or was set meanwhile. */
const TRIES_MAX = 3;
/** Pauses before a release that failed is tried again, ms: each is four times the last one. */
const RELEASE_MS_MIN = 100;
const RELEASE_MS_MAX = 1_600;
/** The answers that name the server's policy of eviction. */
const WORDS_WITH_POLICY = ["late", "server", "evicted", "evicts"];

/** Answer of a script that grants or extends a lock. */
export interface LockReply {
  readonly word: string;
  readonly values: readonly string[];
  /** When this try was sent, ms of our monotonic clock. */
  readonly askedAtMs: number;
}

/** A life as the server names it. */
export interface NamedLife {
  readonly id: string;
  readonly replid: string;
  /** The replication id of the primary that this one replaced in a failover, if any. */
  readonly predecessor: string;
}

export interface LockServerOptions extends RedisAssumptions {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Replicas that must have a grant or an extension before it counts. Default 0. */
  readonly replicas?: number;
}

/**
 * One Redis server as the lock uses it.
 *
 * A request is void once its sender has stopped waiting, wherever it was delayed: in the queue of a reconnecting
 * client, in a buffer of the system, or at a stopped server. So an abandoned request grants nothing. Each answer
 * contains the server's time, read after the request was sent. The computed latest moment is therefore never too
 * early.
 *
 * A flush is seen by a key that names the life of the data, or else by the server's statistics. One Redis has the key `fence:life`. On a
 * cluster, a script can read only keys of the lock's slot, and a key in each slot costs an epoch for each slot. So a cluster is judged
 * by its statistics until they are reset. A user whose permissions cover no such key has only the statistics.
 */
export class LockServer {
  /** The policy by which the server has said that it evicts keys; `""` for none, or if the user has vouched for an unknown one. */
  eviction = "";
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #redis: RedisPort;
  readonly #replicas: number;
  readonly #assumptions: RedisAssumptions;
  /** On a cluster, the search for the name of a key in a lock's slot can take some 10 ms. */
  readonly #fenceKeys = new Map<string, string>();
  readonly #lifeKeys = new Map<string, string>();
  readonly #sinceKeys = new Map<string, string>();
  /** The server's clock less ours, ms: at most so much. */
  #aheadMs: number | undefined;
  #isCluster: boolean;
  #areStatisticsReset = false;
  #isLifeKeyForbidden = false;
  #isUptimeHidden = false;

  constructor(options: LockServerOptions, redis: RedisPort) {
    const { clock, timers, replicas = 0, allowEviction, assumeNoEviction, assumeFirstStart, assumeDurable } = options;
    this.#clock = clock;
    this.#timers = timers;
    this.#redis = redis;
    this.#replicas = replicas;
    this.#assumptions = { allowEviction, assumeNoEviction, assumeFirstStart, assumeDurable };
    this.#isCluster = redis.isCluster === true;
  }

  /** True once the server has turned out to be a Redis Cluster, whose primaries each have a part of the keys. */
  get isCluster(): boolean {
    return this.#isCluster;
  }

  /** Locks of one slot are on the same primary. Without a cluster, all have the slot 0. */
  findSlot(key: string): number {
    return this.#isCluster ? slotOf((this.#redis.keyPrefix ?? "") + key) : 0;
  }

  /** Rejects with `RedisError`, with `LOCK_REPLICAS`, or with `LOCK_REPLY` for an answer that is not the script's. */
  async grant(key: string, wanted: GrantRequest): Promise<LockReply> {
    const request = { ...wanted, ...this.#assumptions };
    const reply = await this.#inOneSlot(() =>
      request.life === undefined ? this.#grantWithoutEpochs(key, request) : this.#grantInLife(key, request),
    );
    if (reply.word === "granted" && this.#replicas > 0) await this.#awaitReplicas(key);
    return reply;
  }

  /** The token that holds a lock, for one plain command. Rejects with `RedisError`. */
  findToken(key: string): Promise<string | undefined> {
    return this.#redis.get(key);
  }

  /** The token that holds a lock, and its fencing token. Rejects as {@link grant}. */
  async findHolder(key: string): Promise<{ readonly token: string; readonly fencing: bigint } | undefined> {
    const ask = (): Promise<LockReply> => this.#ask(FIND_HOLDER, [key, this.#fenceKey(key)], []);
    const { word, values } = await this.#inOneSlot(ask);
    const [fencing = "", token = ""] = values;
    return word === "held" ? { token, fencing: BigInt(fencing) } : undefined;
  }

  /**
   * Starts a grant's time again. Rejects as {@link grant}, or with `LOCK_LATE`.
   *
   * @param onLife  Is told the life in which it was extended. Not for a cluster.
   * @returns false when the lock is not this token's.
   */
  async extend(key: string, token: string, ttlMs: number, onLife?: (life: NamedLife) => void): Promise<boolean> {
    const keys = onLife === undefined || this.#isLifeKeyForbidden ? [key] : [key, LIFE_KEY];
    const args = [token, String(ttlMs)];
    const { word, values } = await this.#ask(EXTEND, keys, onLife === undefined ? args : [...args, "life"]);
    if (word === "late") throw lateError(key);
    if (word === "extended" && this.#replicas > 0) await this.#awaitReplicas(key);
    const [id, replid = "", predecessor = ""] = values;
    if (id !== undefined) onLife?.({ id, replid, predecessor });
    return word === "extended";
  }

  /** Makes the server begin a new life, which all its clients then meet. It does nothing where no single key names the life. */
  endLife(): void {
    if (!this.#isCluster && !this.#isLifeKeyForbidden) this.#redis.del(LIFE_KEY).catch(() => undefined);
  }

  /**
   * Ends a grant, whenever this arrives. @returns false when the lock is not this token's. When it rejects it is tried again for a moment:
   * a connection that broke is soon replaced, and others need not wait for the end of the lock's time.
   */
  async release(key: string, token: string): Promise<boolean> {
    try {
      return await this.#release(key, token);
    } catch (error) {
      this.#releaseIn(RELEASE_MS_MIN, key, token);
      throw error;
    }
  }

  /** With some clients, release 0.7 ignored the prefix. The tokens go on from the fence that it left. */
  async #grantWithoutEpochs(key: string, request: GrantRequest): Promise<LockReply> {
    const fence = this.#fenceKey(key);
    const oldFence = (this.#redis.keyPrefix ?? "") === "" ? "" : fence;
    const args = listGrantArguments({ ...request, oldFence });
    if (!this.#isUptimeHidden) {
      const reply = await this.#ask(GRANT, [key, fence], args);
      if (reply.word !== "ageless") return reply;
      this.#isUptimeHidden = true;
    }
    return await this.#ask(GRANT, [key, fence, this.#findServerKey(SINCE_KEY, key, this.#sinceKeys)], args);
  }

  async #grantInLife(key: string, request: GrantRequest): Promise<LockReply> {
    const fence = this.#fenceKey(key);
    const ask = (...keys: string[]): Promise<LockReply> => this.#ask(GRANT, keys, listGrantArguments(request));
    if (this.#isLifeKeyForbidden) return await ask(key, fence);
    const hasLifeKey = this.findSlot(LIFE_KEY) === this.findSlot(key);
    if (!hasLifeKey && !this.#areStatisticsReset) {
      const reply = await ask(key, fence);
      if (reply.word !== "server" || reply.values[4] !== "reset") return reply;
      this.#areStatisticsReset = true;
    }
    try {
      return await ask(key, fence, this.#findServerKey(LIFE_KEY, key, this.#lifeKeys));
    } catch (error) {
      if (!isKeyForbidden(error)) throw error;
      // If one of the lock's own keys is forbidden, this is refused too.
      const reply = await ask(key, fence);
      this.#isLifeKeyForbidden = true;
      return reply;
    }
  }

  #releaseIn(delayMs: number, key: string, token: string): void {
    if (delayMs > RELEASE_MS_MAX) return;
    const again = (): void => void this.#release(key, token).catch(() => this.#releaseIn(delayMs * 4, key, token));
    this.#timers.create("lock release", again).arm(delayMs);
  }

  async #release(key: string, token: string): Promise<boolean> {
    return Number(await this.#redis.eval(RELEASE, [key], [token])) === 1;
  }

  async #ask(script: string, keys: readonly string[], args: readonly string[]): Promise<LockReply> {
    const { timeoutMs = TIMEOUT_MS } = this.#redis;
    for (let tries = 1; ; tries++) {
      const askedAtMs = this.#clock.monotonic();
      const untilMs = this.#aheadMs === undefined ? 0 : askedAtMs + this.#aheadMs + timeoutMs;
      const [nowMs, word, ...values] = wordsOf(await this.#redis.eval(script, keys, [...args, String(untilMs)]));
      this.#aheadMs = nowMs - askedAtMs;
      if (WORDS_WITH_POLICY.includes(word)) this.#notePolicy(values[1] ?? this.eviction);
      if (word !== "late" || tries === TRIES_MAX) return { word, values, askedAtMs };
    }
  }

  #notePolicy(policy: string): void {
    this.eviction = policy === UNKNOWN_POLICY && this.#assumptions.assumeNoEviction === true ? "" : policy;
  }

  /** Asks again with the keys for a cluster, if the server turns out to be one and its client has not said so. */
  async #inOneSlot(ask: () => Promise<LockReply>): Promise<LockReply> {
    const wasCluster = this.#isCluster;
    try {
      return await ask();
    } catch (error) {
      if (wasCluster || !isCrossSlot(error)) throw error;
      this.#isCluster = true;
      return await ask();
    }
  }

  /** `WAIT` blocks its connection, so it gets only half of the time that the commands behind it have. */
  async #awaitReplicas(key: string): Promise<void> {
    const { timeoutMs = TIMEOUT_MS } = this.#redis;
    const needed = this.#replicas;
    assert(this.#redis.wait !== undefined, "a lock with replicas has a client that can wait for them");
    const confirmed = await this.#redis.wait(needed, Math.ceil(timeoutMs / 2));
    if (confirmed >= needed) return;
    const message = `${confirmed} of ${needed} replicas confirmed the lock "${key}" in time. Check the replicas of this Redis.`;
    throw new FaultlineError("LOCK_REPLICAS", message, { key, confirmed, needed });
  }

  #fenceKey(key: string): string {
    return this.#isCluster ? this.#nameBeside(key, this.#fenceKeys, fenceKey) : fenceKey(key);
  }

  /** A key of the whole server, or its stand-in in the slot of a lock. Behind a prefix with a hash tag, all keys have one slot. */
  #findServerKey(name: string, key: string, known: Map<string, string>): string {
    if (this.findSlot(name) === this.findSlot(key)) return name;
    return this.#nameBeside(key, known, (_, prefix) => keyInSlot(name, key, prefix));
  }

  #nameBeside(key: string, known: Map<string, string>, find: (key: string, prefix: string) => string): string {
    const name = known.get(key) ?? find(key, this.#redis.keyPrefix ?? "");
    if (known.size >= CLUSTER_KEYS_MAX) known.clear();
    known.set(key, name);
    return name;
  }
}

/** The server's clock ran away from what it had just said, more than once: nothing was granted. */
export function lateError(key: string): FaultlineError {
  return new FaultlineError("LOCK_LATE", `the server got the request for the lock "${key}" too late.`, { key });
}

/** @param waitMs  Time after which every grant that the server may have lost has ended. */
export function youngServerError(key: string, waitMs: number): FaultlineError {
  return new FaultlineError(
    "LOCK_SERVER_YOUNG",
    `Redis may have restarted within the TTL of the lock "${key}", and may have lost a grant whose holder is still at work. ` +
      `It grants the lock in ${Math.ceil(waitMs / 1_000)} s. For a server that a test has just started, set assumeFirstStart.`,
    { key, waitMs },
  );
}

export function evictionError(policy: string): FaultlineError {
  if (policy === UNKNOWN_POLICY)
    return new FaultlineError(
      "LOCK_EVICTION",
      "Redis does not let the lock read its maxmemory-policy, so it may drop a held lock. Give the user of the lock +info. " +
        "Where scripts may not call INFO, as on Redis Cloud and Redis Enterprise, set the policy to noeviction, and set assumeNoEviction.",
      { policy },
    );
  const loss = policy.startsWith("allkeys") ? "a held lock or its last fencing token" : "a held lock";
  return new FaultlineError(
    "LOCK_EVICTION",
    `Redis has maxmemory-policy ${policy}, so it may drop ${loss}. Set the policy to noeviction, or give the locks a Redis of their own. ` +
      "If two holders at a time do no harm, set allowEviction.",
    { policy },
  );
}

/** A client may be set to give numbers as texts. */
function wordsOf(reply: RedisReply): [nowMs: number, word: string, ...values: string[]] {
  if (Array.isArray(reply)) {
    const [now, word, ...values] = reply as readonly RedisReply[];
    const nowMs = Number(now);
    if (Number.isSafeInteger(nowMs) && typeof word === "string" && values.every((value) => typeof value === "string"))
      return [nowMs, word, ...values];
  }
  throw new FaultlineError("LOCK_REPLY", `the lock's script gave ${JSON.stringify(reply)}.`);
}
