import { addPorts, ALL_PORTS, type Ports } from "../../defaults/ports.ts";
import { toRedisPort, type RedisClient } from "../../defaults/redis-clients.ts";
import type { Clock } from "../../ports/clock.ts";
import { assert, FaultlineError } from "../../ports/errors.ts";
import { RedisError } from "../../ports/redis.ts";
import type { Asked, Granter } from "./granter.ts";
import { LockClient, type LockClientPorts } from "./lock-client.ts";
import type { AcquireOptions, Acquisition, LockPort, TransferableLock } from "./lock-port.ts";
import { ACQUIRE, ANY_SERVER, NO_SERVER, TAKE_OVER } from "./lock-scripts.ts";
import { lateError, type LockReply, LockServer } from "./lock-server.ts";

export interface RedisLockOptions extends LockClientPorts {
  /** A client of ioredis or node-redis, or a `RedisPort`. */
  readonly redis: RedisClient;
  /** Time limit of one command of an ioredis or node-redis client, ms. Keep it below a third of the TTL. Default 1,000. */
  readonly timeoutMs?: number;
  /**
   * Epoch of a server's life by its replication id, 1…2^31 − 2. All clients of the lock must agree on it: each id has
   * one epoch, and a new id has a larger one than all before ({@link EpochBook}). Called at the first answer of a
   * server. It must settle, and a rejection prevents the grant. Without it, fencing tokens grow only as long as the
   * server remembers them.
   */
  readonly epochOf?: (serverId: string) => Promise<number>;
}

/** Servers that one attempt follows, each of which may be gone before it is asked again. */
const SERVERS_MAX = 3;

/** The fencing tokens of an epoch are larger than this, and not larger than that of the next: `epoch · 2^32`. @param epoch 0…2^31 − 2. */
export function fencingEpoch(epoch: number): bigint {
  assert(Number.isSafeInteger(epoch) && epoch >= 0 && epoch < 2_147_483_647, "an epoch is 0…2^31 − 2", { epoch });
  return BigInt(epoch) << 32n;
}

/** A server's life, and the floor of its fencing tokens. */
interface ServerLife {
  readonly id: string;
  readonly floor: bigint;
}

/** Another server answered than the one that was meant. */
interface OtherServer {
  readonly otherServer: string;
}

/**
 * A lock kept by one Redis, fenced by a number that only grows.
 *
 * A grant is counted from the moment at which it was asked for, less 1 % and 2 ms for the difference of two clocks: the holder stops
 * believing in it before the server lets it go, whether or not the network lets them talk. When Redis cannot be asked, nothing is
 * granted: fail closed, there is no other way to be configured.
 *
 * With {@link RedisLockOptions.epochOf} a grant is bound to one life of the server: its fencing token starts at that life's epoch, and
 * the script grants nothing when another server answers than the one the epoch is for. So a server that comes back without its memory,
 * and a replica that never got the last writes, number above everything that was granted before.
 *
 * @remarks One Redis that forgets (no persistence, a failover that loses the last writes) can still let two hold a lock at once: then the
 * fencing token alone protects what the lock is for. An old primary that goes on beside its successor numbers below it, and is
 * refused where the number is compared. The server must not evict keys (`noeviction`), and its user needs the permissions in docs/components/lock.md.
 * @see redis.io, Distributed Locks with Redis; Kleppmann 2016 (fencing); node-redlock #296 (time spent acquiring), etcd #11456.
 *   Checked by `packs/components/lock/rules/lock-mutex.ts`, `lock-ownership.ts`, `fencing-grows.ts` and `lock-progress.ts`.
 * @example
 * const got = await lock.acquire("sync:pos-1", { ttlMs: 30_000 });
 * if (got.outcome === "granted") {
 *   await send({ ...batch, fencing: got.lock.fencing.toString() }, { signal: got.lock.signal });
 *   await got.lock.release();
 * }
 */
export class RedisLock implements TransferableLock {
  readonly #client: LockClient;

  /** @throws {FaultlineError} `REDIS_CLIENT` if `redis` is no such client. */
  constructor(given: RedisLockOptions) {
    const options = addPorts(given, ALL_PORTS);
    this.#client = new LockClient(options, new RedisGranter(options));
  }

  acquire(key: string, options?: AcquireOptions): Promise<Acquisition> {
    return this.#client.acquire(key, options);
  }
  takeOver(key: string, token: string, options?: AcquireOptions): Promise<Acquisition> {
    return this.#client.takeOver(key, token, options);
  }
}

class RedisGranter implements Granter {
  readonly description;
  readonly #options: RedisLockOptions;
  readonly #server: LockServer;
  /** Lives that were met: one, or one for each primary of a cluster and those after a failover. */
  readonly #lives = new Map<string, ServerLife>();
  /** The one that answered last. */
  #life: ServerLife;

  constructor(options: RedisLockOptions & Ports) {
    const redis = toRedisPort(options.redis, options);
    this.description = { kind: "redis", server: redis.host };
    this.#options = options;
    this.#server = new LockServer(options, redis);
    this.#life = { id: options.epochOf === undefined ? ANY_SERVER : NO_SERVER, floor: 0n };
  }

  /** Asks the server that answers, whichever that is by now. */
  async acquire(key: string, token: string, ttlMs: number, above: bigint): Promise<Asked> {
    const { epochOf } = this.#options;
    for (let servers = 1; ; servers++) {
      const { id, floor: own } = this.#life;
      const floor = above > own ? above : own;
      const asked = await this.#grant(ACQUIRE, key, [token, String(ttlMs), floor.toString(), id]);
      if (!("otherServer" in asked)) return asked;
      if (epochOf === undefined || servers > SERVERS_MAX)
        return unavailable(new FaultlineError("LOCK_SERVER", "the lock's server changed while it was asked."), false);
      try {
        this.#life = await this.#lifeOf(asked.otherServer, epochOf);
      } catch (error) {
        return unavailable(error, false);
      }
    }
  }

  extend(key: string, token: string, ttlMs: number): Promise<boolean> {
    return this.#server.extend(key, token, ttlMs);
  }

  release(key: string, token: string): Promise<boolean> {
    return this.#server.release(key, token);
  }

  async takeOver(key: string, { from, to }: { from: string; to: string }, ttlMs: number): Promise<Asked> {
    const asked = await this.#grant(TAKE_OVER, key, [to, from, String(ttlMs)]);
    assert(!("otherServer" in asked), "only an acquisition names a server");
    return asked;
  }

  async #lifeOf(id: string, epochOf: (serverId: string) => Promise<number>): Promise<ServerLife> {
    const known = this.#lives.get(id);
    if (known !== undefined) return known;
    const life = { id, floor: fencingEpoch(await epochOf(id)) };
    this.#lives.set(id, life);
    return life;
  }

  async #grant(script: string, key: string, args: readonly string[]): Promise<Asked | OtherServer> {
    let reply: LockReply;
    try {
      reply = await this.#server.grant(script, key, args);
    } catch (error) {
      return unavailable(error, !(error instanceof RedisError && error.definite));
    }
    const { word, value = "", askedAtMs } = reply;
    switch (word) {
      case "busy":
        return { outcome: "busy" };
      case "server":
        return { otherServer: value };
      case "granted":
        return { outcome: "granted", fencing: BigInt(value), askedAtMs };
      default:
        return unavailable(lateError(key), false);
    }
  }
}

function unavailable(error: unknown, mayBeGranted: boolean): Asked {
  return { outcome: "unavailable", error: error instanceof Error ? error : new Error(String(error)), mayBeGranted };
}

export interface RedlockOptions extends LockClientPorts {
  /** Servers that know nothing of each other, an odd number; usually 5. */
  readonly servers: readonly RedisClient[];
  /** Time limit of one command, as for a {@link RedisLock}. Default 1,000. */
  readonly timeoutMs?: number;
}

/**
 * The Redlock algorithm: a majority of Redis servers grants the lock.
 *
 * @remarks For comparison only. Its `fencing` is the largest number of the granting servers, each of which counts
 * separately. Another majority may count less, so a resource that compares the number can reject the rightful holder
 * or accept the late write of a paused one. Its safety depends on clocks alone. Use a {@link RedisLock} with
 * `epochOf`, or a `RaftLock`.
 * @see redis.io, Distributed Locks with Redis; Kleppmann 2016, How to do distributed locking.
 */
export class Redlock implements LockPort {
  readonly #client: LockClient;

  constructor(given: RedlockOptions) {
    const options = addPorts(given, ALL_PORTS);
    this.#client = new LockClient(options, new MajorityGranter(options));
  }

  acquire(key: string, options?: AcquireOptions): Promise<Acquisition> {
    return this.#client.acquire(key, options);
  }
}

class MajorityGranter implements Granter {
  readonly description = { kind: "redlock" };
  readonly #clock: Clock;
  readonly #servers: readonly LockServer[];

  constructor(options: RedlockOptions & Ports) {
    this.#clock = options.clock;
    this.#servers = options.servers.map((redis) => new LockServer(options, toRedisPort(redis, options)));
  }

  async acquire(key: string, token: string, ttlMs: number): Promise<Asked> {
    const askedAtMs = this.#clock.monotonic();
    const replies = await this.#all((server) => server.grant(ACQUIRE, key, [token, String(ttlMs), "0", ANY_SERVER]));
    const numbers = replies.flatMap(({ word, value }) => (word === "granted" ? [BigInt(value ?? "")] : []));
    if (numbers.length >= this.#majority) {
      const fencing = numbers.reduce((a, b) => (a > b ? a : b));
      return { outcome: "granted", fencing, askedAtMs };
    }
    // Grants of a minority must be released; locks of other holders need nothing.
    if (numbers.length === 0 && replies.length >= this.#majority) return { outcome: "busy" };
    const error = new FaultlineError(
      "LOCK_MINORITY",
      `${String(numbers.length)} of ${String(this.#servers.length)} servers granted the lock "${key}"; ${String(this.#majority)} are needed.`,
      { key, granted: numbers.length, answered: replies.length },
    );
    return { outcome: "unavailable", error, mayBeGranted: true };
  }

  extend(key: string, token: string, ttlMs: number): Promise<boolean> {
    return this.#doneByMajority((server) => server.extend(key, token, ttlMs));
  }

  release(key: string, token: string): Promise<boolean> {
    return this.#doneByMajority((server) => server.release(key, token));
  }

  /** True if a majority did it. Rejects while missing answers could change the result. */
  async #doneByMajority(ask: (server: LockServer) => Promise<boolean>): Promise<boolean> {
    const replies = await this.#all(ask);
    const done = replies.filter((isDone) => isDone).length;
    const silent = this.#servers.length - replies.length;
    if (done >= this.#majority) return true;
    if (done + silent < this.#majority) return false;
    throw new FaultlineError("LOCK_MINORITY", `${String(silent)} servers did not answer.`, { done, silent });
  }

  /** The answers of those that answered. */
  async #all<T>(ask: (server: LockServer) => Promise<T>): Promise<T[]> {
    const settled = await Promise.allSettled(this.#servers.map(ask));
    return settled.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
  }

  get #majority(): number {
    return Math.floor(this.#servers.length / 2) + 1;
  }
}
