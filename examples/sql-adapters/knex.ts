// Lets PostgresLock and SqlFencingGuard use an instance or a transaction of Knex.
import type { Knex } from "knex";
import type { SqlClient } from "faultline/components/lock";

/** @param timeoutMs  Knex drops a connection that is silent for so long. 0 for no limit. */
export function fromKnex(db: Knex, timeoutMs = 0): SqlClient {
  return async (text, values) => {
    const statement = db.raw<{ rows: object[] }>(text.replace(/\$\d+/g, "?"), values);
    return (await statement.timeout(timeoutMs)).rows;
  };
}
