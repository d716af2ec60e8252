import type { RedisPort } from "../../ports/redis.ts";
import { isCrossSlot, keyBeside } from "../lock/lock-keys.ts";

/** Data that a lease's store keeps beside the lease. Calls settle within the time limit of the store's client. */
export interface LeaseNotes {
  /** Rejects without an answer. */
  read(): Promise<{ readonly record: string | undefined; readonly clusterId: string | undefined }>;
  /** Writes the record if the token owns the lease. @returns true if it does. Rejects without an answer. */
  publish(token: string, record: string): Promise<boolean>;
  /** Names the cluster if it has no name. @returns the valid name. Rejects without an answer. */
  name(clusterId: string): Promise<string>;
}

/**
 * Writes `ARGV[2]` to `KEYS[2]` if the lock `KEYS[1]` is the token's, `ARGV[1]`. Gives 1, or 0 when it is not: a former holder
 * that did not notice overwrites nothing.
 */
export const PUBLISH = `
if redis.call("GET", KEYS[1]) == ARGV[1] then
  redis.call("SET", KEYS[2], ARGV[2])
  return 1
end
return 0
`;

/** Does nothing. A Redis Cluster refuses it for keys of several slots, and other servers run it. */
const ONE_SLOT = "return 1";

/**
 * Stores the {@link LeaseNotes} of the last primary in the Redis that has the lease's lock, as two keys that never
 * expire.
 *
 * The record is written by a script that also reads the lock, so a Redis Cluster needs both in one slot. For unusual
 * keys and prefixes the record has another name there ({@link keyBeside}). The cluster's name is only used alone, and
 * has the same key everywhere.
 */
export class RedisLeaseNotes implements LeaseNotes {
  readonly #redis: RedisPort;
  readonly #lock: string;
  readonly #clusterId: string;
  /** `undefined` while it depends on the server, which was not asked yet. */
  #record: string | undefined;

  /** @param key Of the lock. */
  constructor(redis: RedisPort, key: string) {
    this.#redis = redis;
    this.#lock = key;
    this.#clusterId = keyBeside("cluster-id", key);
    const { plain, inSlot } = this.#recordKeys;
    if (plain === inSlot) this.#record = plain;
  }

  async read(): Promise<{ readonly record: string | undefined; readonly clusterId: string | undefined }> {
    const key = this.#record ?? (await this.#findRecord());
    const [record, clusterId] = await Promise.all([this.#redis.get(key), this.#redis.get(this.#clusterId)]);
    return { record, clusterId };
  }
  async publish(token: string, record: string): Promise<boolean> {
    const key = this.#record ?? (await this.#findRecord());
    return (await this.#redis.eval(PUBLISH, [this.#lock, key], [token, record])) === 1;
  }
  async name(clusterId: string): Promise<string> {
    await this.#redis.set(this.#clusterId, clusterId, { onlyIfAbsent: true });
    return (await this.#redis.get(this.#clusterId)) ?? clusterId;
  }

  get #recordKeys(): { readonly plain: string; readonly inSlot: string } {
    const { keyPrefix = "" } = this.#redis;
    return { plain: keyBeside("primary", this.#lock), inSlot: keyBeside("primary", this.#lock, keyPrefix) };
  }

  async #findRecord(): Promise<string> {
    const { plain, inSlot } = this.#recordKeys;
    try {
      await this.#redis.eval(ONE_SLOT, [this.#lock, plain], []);
      return (this.#record = plain);
    } catch (error) {
      if (!isCrossSlot(error)) throw error;
      return (this.#record = inSlot);
    }
  }
}
