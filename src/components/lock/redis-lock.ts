import { addPorts, ALL_PORTS } from "../../ports/defaults/ports.ts";
import { toRedisPort, type RedisClient } from "../../ports/defaults/redis-clients.ts";
import { createWarner } from "../../ports/defaults/warn.ts";
import { Listeners } from "../../ports/listeners.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import { LockClient, readHolder, type LockClientPorts } from "./lock-client.ts";
import { acquireOptions, type LockHolder, type TransferableLock } from "./lock-port.ts";
import { ASSUMPTIONS, checkAssumptions, type RedisAssumptions } from "./redis-assumptions.ts";
import { LockServer } from "./lock-server.ts";
import { OvertakenGrants } from "./overtaken-grants.ts";
import { RedisGranter } from "./redis-granter.ts";
import { ServerEpochs, type EpochOf } from "./server-epochs.ts";

export interface RedisLockOptions extends LockClientPorts, RedisAssumptions {
  /** A client of ioredis or node-redis, or a `RedisPort`. */
  readonly redis: RedisClient;
  /** Time limit of one command of an ioredis or node-redis client, ms. Keep it below a third of the TTL. Default 1,000. */
  readonly timeoutMs?: number;
  /**
   * Gives the epoch of a server's life, 1…2^31 − 2. All clients of the lock must agree on it: each id has one epoch,
   * and a new id has a larger one than all before ({@link EpochBook}). It is called for each life, and a rejection
   * prevents the grant. Without it, fencing tokens come from the server's clock, and grow unless that goes back while the server loses its data.
   */
  readonly epochOf?: EpochOf;
  /**
   * False if each client has a book of epochs of its own, as tills with separate buffers do. The lock then saves the new epoch with
   * which it keeps a token unique when the option `above` of a request lies in a later epoch. Default true.
   */
  readonly sharesEpochs?: boolean;
  /**
   * Time for which one attempt waits for `epochOf`, ms. It asks again beside a call that takes over 2 s, and a later answer serves the next
   * attempt. Default 30,000.
   */
  readonly epochTimeoutMs?: number;
  /**
   * Replicas that must confirm each grant and extension within half of `timeoutMs`, by Redis's `WAIT`. It needs a client
   * with one connection, which it blocks meanwhile. Default 0.
   */
  readonly replicas?: number;
  /** Receives `LOCK_EVICTION` if the server may evict keys, whether or not that is allowed. Default: a warning of the process. */
  readonly onWarning?: (warning: Error) => void;
}

/**
 * A distributed lock on one Redis server. Each grant has a fencing token that is larger than all before.
 *
 * The holder counts its time from the moment of its request, and subtracts 1 % and 2 ms for the difference between two clocks. So it
 * gives the lock up before the server does, even if they cannot reach each other. While the server is unreachable, no lock is granted.
 *
 * A token is at least the server's time in microseconds, so the tokens keep growing after a restart, a flush or a promotion of the server.
 * With {@link RedisLockOptions.epochOf} they need no clock, and a server is refused while another has answered this client in a later epoch.
 *
 * After a restart, the server grants no free key for one TTL, so that a former holder has stopped.
 *
 * @remarks A Redis that forgets a grant in a flush or a failover can still let two hold a lock at once, and so can an old primary whose client has never met the
 * successor. Then the fencing token alone protects the resource. The server's user needs the
 * permissions in docs/components/lock.md.
 * @see redis.io, Distributed Locks with Redis; Kleppmann 2016 (fencing); node-redlock #296 (time spent acquiring), etcd #11456.
 *   Checked by `packs/component-rules/lock/rules/lock-mutex.ts`, `lock-ownership.ts`, `fencing-grows.ts` and `lock-progress.ts`.
 * @example
 * const got = await lock.using("sync:pos-1", { ttlMs: 30_000 }, (fencing, signal) =>
 *   send({ ...batch, fencing: fencing.toString() }, { signal }),
 * );
 */
export class RedisLock extends LockClient implements TransferableLock {
  readonly #server: LockServer;

  /** @throws {FaultlineError} `REDIS_CLIENT` if `redis` is no such client, and `OPTION_INVALID` for another option. */
  constructor(given: RedisLockOptions) {
    const options = addPorts(given, ALL_PORTS);
    const { timers, observer, epochOf, epochTimeoutMs = 30_000, replicas = 0, onWarning = createWarner() } = options;
    const check = new OptionChecks("RedisLock");
    check.known(given, [
      "redis",
      "timeoutMs",
      "retryMs",
      "epochOf",
      "sharesEpochs",
      "epochTimeoutMs",
      "replicas",
      "onWarning",
      ...ASSUMPTIONS,
    ]);
    check.type("epochOf", epochOf, "function");
    check.type("sharesEpochs", options.sharesEpochs, "boolean");
    check.delayMs("epochTimeoutMs", epochTimeoutMs);
    check.integer("replicas", replicas, { min: 0 });
    checkAssumptions(check, options);
    check.type("onWarning", onWarning, "function");
    const redis = toRedisPort(options.redis, options);
    if (replicas > 0 && redis.wait === undefined)
      throw check.invalid("replicas", "0 for a cluster, a pool or a port without wait()", replicas);
    const listeners = new Listeners(observer);
    const server = new LockServer(options, redis);
    const granter = new RedisGranter({
      server,
      overtaken: new OvertakenGrants(redis),
      clock: options.clock,
      host: redis.host,
      epochs: epochOf && new ServerEpochs({ epochOf, timers, limitMs: epochTimeoutMs }),
      sharesEpochs: options.sharesEpochs ?? true,
      onEviction: (warning) => {
        observer.point("lock.eviction", { policy: String(warning.facts["policy"]) });
        listeners.call("onWarning", () => onWarning(warning));
      },
    });
    super(options, granter);
    this.#server = server;
  }

  async findHolder(key: string): Promise<LockHolder | undefined> {
    acquireOptions(key, {});
    const found = await this.#server.findHolder(key);
    return found && { holder: readHolder(found.token), fencing: found.fencing };
  }
}
