import type { Observer } from "../../ports/observer.ts";
import type { Change, Database, Entry, KeyEnd } from "./data/database.ts";

export interface Grant {
  readonly token: string;
  /** Decimal text. */
  readonly fencing: string;
  readonly ttlMs: number;
  /** The requesting node. */
  readonly by: string;
}

/**
 * The server's record of its locks: all events of a key that the lock script granted, whatever caused them. Points
 * `lock.grant`, `lock.extend`, `lock.release`, `lock.expire`, `lock.forget` (dist/reference/records.md).
 */
export class LockLedger {
  readonly #observer: Observer;
  #by = "";
  #named: readonly string[] = [];

  constructor(observer: Observer) {
    this.#observer = observer;
  }

  /** Attributes the following events to this node and the tokens that it named. */
  actor(by: string, named: readonly string[]): void {
    this.#by = by;
    this.#named = named;
  }

  /** An answer to a script makes its caller a holder, whatever the script did. Repeated ones are recorded once. */
  granted(db: Database<Grant>, key: string, grant: Grant): void {
    const entry = db.find(key);
    if (entry?.mark?.token === grant.token && entry.mark.fencing === grant.fencing) return;
    if (entry?.value === grant.token) db.mark(key, grant);
    this.#observer.point("lock.grant", { key, ...grant });
  }

  timed(key: string, { mark }: Entry<Grant>, ttlMs: number): void {
    if (mark === undefined) return;
    const { token } = mark;
    this.#observer.point("lock.extend", { key, token, given: this.#given(token), ttlMs, by: this.#by });
  }

  ended(key: string, { mark }: Entry<Grant>, how: KeyEnd): void {
    if (mark === undefined) return;
    const { token, fencing } = mark;
    if (how === "expire") this.#observer.point("lock.expire", { key, token, fencing });
    else if (how === "flush") this.#observer.point("lock.forget", { key, token, fencing, what: "grant", leftMs: 0 });
    else this.#observer.point("lock.release", { key, token, given: this.#given(token), by: this.#by });
  }

  /** Records the loss of a key's last writes. @param wallMs  Current time of the expiry clock. */
  lost({ key, before, after }: Change<Grant>, wallMs: number): void {
    const forget = (grant: Grant, what: "grant" | "extension" | "release", leftMs: number): void =>
      this.#observer.point("lock.forget", { key, token: grant.token, fencing: grant.fencing, what, leftMs });
    const old = before?.mark;
    const standing = after?.mark;
    if (old !== undefined && old !== standing) forget(old, "grant", 0);
    if (after === undefined || standing === undefined) return;
    forget(standing, old === standing ? "extension" : "release", after.until - wallMs);
  }

  /** The token that was named, as far as it matters for the holder's. */
  #given(token: string): string {
    return this.#named.includes(token) ? token : (this.#named[0] ?? "");
  }
}
