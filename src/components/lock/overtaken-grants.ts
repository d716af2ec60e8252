import type { RedisPort } from "../../ports/redis.ts";
import { noticeKey } from "./lock-keys.ts";
import { epochOfToken } from "./server-epochs.ts";

/** A client remembers its last fencing token for this many keys, the most recently granted. */
const KEYS_MAX = 1_000;
/** A notice must last until the holder has extended its grant twice. */
const NOTICE_MS = 86_400_000;

interface Grant {
  readonly key: string;
  readonly token: string;
  readonly fencing: bigint;
}

/**
 * Tells a holder that another server has granted its lock with a larger fencing token.
 *
 * A leads in epoch 2. An old primary restarts, grants the same lock to B in epoch 3, and becomes a replica, which begins epoch 4. The
 * resource now refuses A's token, but A could extend its grant for ever. A sees that it has missed epoch 3, which proves nothing: a
 * backup or a gap in the book looks the same. Only B knows. So when B finds the lock busy with a smaller token than its own last one, it
 * leaves a notice for A.
 */
export class OvertakenGrants {
  readonly #redis: RedisPort;
  readonly #lastTokens = new Map<string, bigint>();

  constructor(redis: RedisPort) {
    this.#redis = redis;
  }

  noteOwnGrant(key: string, fencing: bigint): void {
    this.#lastTokens.delete(key);
    this.#lastTokens.set(key, fencing);
    if (this.#lastTokens.size <= KEYS_MAX) return;
    const [oldest = ""] = this.#lastTokens.keys();
    this.#lastTokens.delete(oldest);
  }

  /** Leaves a notice if this client has had a larger token than the holder. If that fails, its next attempt does it again. */
  noteHolder({ key, token, fencing }: Grant): void {
    const own = this.#lastTokens.get(key) ?? 0n;
    if (token === "" || own <= fencing) return;
    this.#redis.set(noticeKey(key, token), String(own), { ttlMs: NOTICE_MS }).catch(() => undefined);
  }

  /**
   * True if a notice names a token from an epoch between that of the grant and the server's present one. Any other is from another book of
   * epochs, or larger than a new grant would be. Never rejects.
   */
  async isOvertaken({ key, token, fencing }: Grant, presentEpoch: number): Promise<boolean> {
    const ownEpoch = epochOfToken(fencing);
    if (presentEpoch <= ownEpoch + 1) return false;
    try {
      const otherEpoch = epochOfToken(BigInt((await this.#redis.get(noticeKey(key, token))) ?? 0));
      return ownEpoch < otherEpoch && otherEpoch < presentEpoch;
    } catch {
      return false;
    }
  }
}
