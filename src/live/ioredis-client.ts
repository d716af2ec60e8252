import { IoRedisAdapter, type IoRedisLike } from "../ports/defaults/redis-clients.ts";
import type { RedisClientOptions } from "../ports/defaults/redis-commands.ts";
import { wrongPackage } from "./wrong-package.ts";

export { LOCK_REDIS_OPTIONS, type IoRedisLike } from "../ports/defaults/redis-clients.ts";

export type IoRedisClientOptions = RedisClientOptions;

/**
 * A `RedisPort` over the caller's ioredis client. A lock also accepts the client itself.
 *
 * @remarks A command that timed out here may still wait in ioredis and run much later, or be sent again on the next connection; the lock
 * allows for that. Give the client an `error` listener, and `LOCK_REDIS_OPTIONS`, so that an absence is known at once and ends soon.
 * @throws {FaultlineError} `PACKAGE_VERSION` for a client of another package, or of an old one.
 * @example
 * const redis = new IoRedisClient(new Redis({ host: "10.0.0.7", ...LOCK_REDIS_OPTIONS }));
 */
export class IoRedisClient extends IoRedisAdapter {
  constructor(client: IoRedisLike, options: IoRedisClientOptions = {}) {
    if (typeof (client as Partial<IoRedisLike>).call !== "function")
      throw wrongPackage({ name: "ioredis", from: "5.0.0", by: "IoRedisClient", lacks: "call()" });
    super(client, options);
  }
}
