import { createWarner } from "../../../ports/defaults/warn.ts";

/** A program may lock each of its orders once, so only the latest keys are kept. */
const KEYS_MAX = 1_000;

/** The last token that one client got for each key, to warn of a database that has lost grants. */
export class TokenHistory {
  readonly #tokens = new Map<string, bigint>();
  readonly #warn = createWarner();

  /** Call it before a request is sent, since answers may overtake each other. @returns A function that takes the granted token. */
  expectGrant(key: string): (fencing: bigint) => void {
    const earlier = this.#tokens.get(key);
    return (fencing) => {
      this.#remember(key, fencing);
      if (earlier === undefined || fencing > earlier) return;
      const message =
        `PostgresLock got the token ${fencing} for "${key}" after ${earlier}, so two holders may have the same token. ` +
        "The database has lost grants, as in an asynchronous failover, and its clock is behind that of the former server. " +
        "Correct its clock, or raise the tokens; docs/components/postgres.md has the statement.";
      this.#warn(new Error(message));
    };
  }

  #remember(key: string, fencing: bigint): void {
    this.#tokens.delete(key);
    this.#tokens.set(key, fencing);
    if (this.#tokens.size <= KEYS_MAX) return;
    const [oldest = key] = this.#tokens.keys();
    this.#tokens.delete(oldest);
  }
}
