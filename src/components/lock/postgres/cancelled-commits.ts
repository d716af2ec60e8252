import { FaultlineError } from "../../../ports/errors.ts";
import type { Query } from "../sql/sql-client.ts";

export interface Notice {
  /** The function of the server that sent it. Unlike the message, it is never translated. */
  readonly routine?: string | undefined;
}

/**
 * Turns a commit that the synchronous standby has not confirmed into an error. If anybody cancels that wait, PostgreSQL sends a warning
 * and then reports success, although a failover would undo the commit.
 */
export class CancelledCommits {
  #count = 0;

  readonly onNotice = ({ routine }: Notice): void => {
    if (routine === "SyncRepWaitForLSN") this.#count++;
  };

  /** A query that rejects if such a warning arrives while it runs. */
  watch(query: Query): Query {
    return async (text, values) => {
      const countBefore = this.#count;
      const rows = await query(text, values);
      if (this.#count === countBefore) return rows;
      throw new FaultlineError(
        "POSTGRES_UNAVAILABLE",
        "the wait for the synchronous standby was cancelled, so the lock does not count on its commit. Check that standby.",
      );
    };
  }
}
