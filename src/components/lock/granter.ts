export type Asked =
  | {
      readonly outcome: "granted";
      /** Larger than that of every earlier grant of the key, as far as the granter can know. */
      readonly fencing: bigint;
      /** When the asking that was granted began, ms of this node's monotonic clock: the grant's time counts from there. */
      readonly askedAtMs: number;
    }
  | {
      readonly outcome: "busy";
      /** Differs for each grant of the key, so that a waiter sees the lock change hands. */
      readonly grant?: string;
    }
  | {
      readonly outcome: "unavailable";
      readonly error: Error;
      /** True if it may have been granted, now or later. */
      readonly mayBeGranted: boolean;
    };

/** Grants locks to tokens for {@link LockClient}. Every call ends within the granter's time limit. */
export interface Granter {
  /** What keeps the locks, for the event `lock.config`. Default `custom`, without a server. */
  readonly description?: { readonly kind: string; readonly server?: string | undefined };
  /**
   * Asks for the lock; a token that has it already is granted it again, with the same number. Never rejects.
   *
   * @param above The number is to be larger than this one too, where the granter can choose it.
   */
  acquire(key: string, token: string, ttlMs: number, above: bigint): Promise<Asked>;
  /**
   * Asks who has a lock, at less cost than a request for it. A waiter that polls quickly asks for the lock only once this finds it free.
   *
   * @returns the `grant` that `acquire` would name, or `undefined` for a free lock. Rejects without an answer.
   */
  findGrant?(key: string): Promise<string | undefined>;
  /** Asks for the lock of the token `from`, which is not its any more when that is granted. Never rejects. Not every granter can. */
  takeOver?(key: string, tokens: { readonly from: string; readonly to: string }, ttlMs: number): Promise<Asked>;
  /**
   * Restarts the time of a grant. Rejects without an answer.
   *
   * @param fencing  The number of the grant. A granter may end one whose number has been overtaken, by rejecting with a `LockLostError`.
   * @returns false if it is not this token's, or no longer.
   */
  extend(key: string, token: string, ttlMs: number, fencing?: bigint): Promise<boolean>;
  /** Ends a grant. @returns false if the lock does not belong to this token. Rejects without an answer. */
  release(key: string, token: string): Promise<boolean>;
}
