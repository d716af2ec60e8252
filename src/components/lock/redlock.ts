import { addPorts, ALL_PORTS, type Ports } from "../../ports/defaults/ports.ts";
import { toRedisPort, type RedisClient } from "../../ports/defaults/redis-clients.ts";
import type { Clock } from "../../ports/clock.ts";
import { FaultlineError } from "../../ports/errors.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import type { Asked, Granter } from "./granter.ts";
import { LockClient, type LockClientPorts } from "./lock-client.ts";
import type { AcquireOptions, Acquisition, LockedResult, UsingWork, LockPort } from "./lock-port.ts";
import { ASSUMPTIONS, checkAssumptions, type RedisAssumptions } from "./redis-assumptions.ts";
import { evictionError, LockServer, youngServerError } from "./lock-server.ts";

export interface RedlockOptions extends LockClientPorts, RedisAssumptions {
  /** An odd number of independent servers, usually 5. */
  readonly servers: readonly RedisClient[];
  /** Time limit of one command, as for a {@link RedisLock}. Default 1,000. */
  readonly timeoutMs?: number;
}

/**
 * The Redlock algorithm: a majority of Redis servers grants the lock.
 *
 * @remarks For comparison only. Its `fencing` is the largest number of the granting servers, each of which takes it from its own clock.
 * Another majority may give a smaller one, so a resource that compares the number can reject the rightful holder or accept the late write
 * of a paused one. Its safety depends on clocks alone. Use a {@link RedisLock}, or a `RaftLock`.
 * @see redis.io, Distributed Locks with Redis; Kleppmann 2016, How to do distributed locking.
 */
export class Redlock implements LockPort {
  readonly #client: LockClient;

  constructor(given: RedlockOptions) {
    const options = addPorts(given, ALL_PORTS);
    const check = new OptionChecks("Redlock");
    check.known(given, ["servers", "timeoutMs", "retryMs", ...ASSUMPTIONS]);
    checkAssumptions(check, options);
    if (!Array.isArray(options.servers) || options.servers.length === 0)
      throw check.invalid("servers", "a list of clients, usually five", options.servers);
    this.#client = new LockClient(options, new MajorityGranter(options));
  }

  acquire(key: string, options?: AcquireOptions): Promise<Acquisition> {
    return this.#client.acquire(key, options);
  }
  /** Runs `work` under the lock, and always releases it. */
  using<Value>(key: string, options: AcquireOptions, work: UsingWork<Value>): Promise<LockedResult<Value>> {
    return this.#client.using(key, options, work);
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
    const replies = await this.#all((server) => server.grant(key, { token, ttlMs }));
    const numbers = replies.flatMap(({ word, values }) => (word === "granted" ? [BigInt(values[0] ?? "")] : []));
    if (numbers.length >= this.#majority) {
      const fencing = numbers.reduce((a, b) => (a > b ? a : b));
      return { outcome: "granted", fencing, askedAtMs };
    }
    const evicting = replies.find(({ word }) => word === "evicts");
    if (evicting !== undefined)
      return {
        outcome: "unavailable",
        error: evictionError(evicting.values[1] ?? ""),
        mayBeGranted: numbers.length > 0,
      };
    // The servers that only wait for their age would complete a majority.
    const waitsMs = replies.flatMap(({ word, values }) => (word === "young" ? [Number(values[0])] : []));
    const waitMs = waitsMs.sort((a, b) => a - b)[this.#majority - numbers.length - 1];
    if (waitMs !== undefined)
      return { outcome: "unavailable", error: youngServerError(key, waitMs), mayBeGranted: numbers.length > 0 };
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
