// Lets PostgresLock and SqlFencingGuard use a database or a transaction of Drizzle.
import { sql } from "drizzle-orm";
import type { NodePgDatabase } from "drizzle-orm/node-postgres";
import type { SqlClient } from "faultline/components/lock";

export function fromDrizzle(db: Pick<NodePgDatabase, "execute">): SqlClient {
  return async (text, values) => {
    const parts = text.split(/\$\d+/);
    return (await db.execute(sql(Object.assign(parts, { raw: parts }), ...values))).rows;
  };
}
