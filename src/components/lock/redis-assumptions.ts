import type { OptionChecks } from "../../ports/option-checks.ts";

/** What a user can say about a Redis, where a lock would otherwise refuse it. */
export interface RedisAssumptions {
  /**
   * True to use a server that may evict keys, such as a shared cache. Two clients can then hold the lock at once. Default false: such a
   * server makes the lock `unavailable` with `LOCK_EVICTION`.
   */
  readonly allowEviction?: boolean | undefined;
  /**
   * True if you know that the server has `maxmemory-policy noeviction`, where it forbids the lock to read that by `INFO`. A policy that
   * can be read still counts. Default false: such a server makes the lock `unavailable` with `LOCK_EVICTION`.
   */
  readonly assumeNoEviction?: boolean | undefined;
  /**
   * True if the server cannot have lost a grant, as in a test that has just started it. Leave it out in production. Default false: until
   * the server has run for one TTL, a free key is `unavailable` with `LOCK_SERVER_YOUNG`.
   */
  readonly assumeFirstStart?: boolean | undefined;
  /**
   * True if you know that the server has `appendonly yes` and `appendfsync always`, and is never restored from a backup. After a restart
   * it then grants a key that it has seen before without that wait. Default false.
   */
  readonly assumeDurable?: boolean | undefined;
}

export const ASSUMPTIONS = ["allowEviction", "assumeNoEviction", "assumeFirstStart", "assumeDurable"] as const;

/** @throws {FaultlineError} `OPTION_INVALID` */
export function checkAssumptions(check: OptionChecks, options: RedisAssumptions): void {
  for (const name of ASSUMPTIONS) check.type(name, options[name], "boolean");
}
